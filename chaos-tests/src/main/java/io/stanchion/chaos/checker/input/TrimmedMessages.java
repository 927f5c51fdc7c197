package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What deliveries tell about the messages that a node has trimmed. Without them, the early faults of a long round would leave no evidence. */
public final class TrimmedMessages {
    private final Map<String, NavigableMap<Long, MessageStamp>> byChannel = new HashMap<>();
    private final NodeStore store;

    public TrimmedMessages(History history, NodeStore store) {
        this.store = store;
        history.select(event -> event.action() == Action.DELIVER
                        && event.counter() != Event.NONE
                        && event.sequence() < store.channel(event.channel()).first())
                .forEach(event -> of(event.channel())
                        .put(event.sequence(), new MessageStamp(event.writer(), event.counter(), event.channel())));
    }

    /** Those that were delivered, by sequence. */
    public NavigableMap<Long, MessageStamp> of(String channel) {
        return byChannel.computeIfAbsent(channel, name -> new TreeMap<>());
    }

    /** Whether each trimmed message of the channel was delivered. */
    public boolean areAllKnown(String channel) {
        return of(channel).size() >= store.channel(channel).first() - 1;
    }
}
