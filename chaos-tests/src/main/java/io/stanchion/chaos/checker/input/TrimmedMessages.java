package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** What deliveries tell about the messages that a node has trimmed. Without them, the early faults of a long round would leave no evidence. */
public final class TrimmedMessages {
    private final Map<String, NavigableMap<Long, MessageStamp>> byChannel = new HashMap<>();
    private final Set<MessageStamp> delivered = new HashSet<>();
    private final NodeStore store;

    public TrimmedMessages(History history, NodeStore store) {
        this.store = store;
        history.select(event -> event.action() == Action.DELIVER
                        && event.counter() != Event.NONE
                        && event.sequence() < store.channel(event.channel()).first())
                .forEach(this::add);
    }

    private void add(Event delivery) {
        MessageStamp stamp = new MessageStamp(delivery.writer(), delivery.counter(), delivery.channel());
        of(delivery.channel()).put(delivery.sequence(), stamp);
        delivered.add(stamp);
    }

    /** Those that were delivered, by sequence. */
    public NavigableMap<Long, MessageStamp> of(String channel) {
        return byChannel.computeIfAbsent(channel, name -> new TreeMap<>());
    }

    /** False if each trimmed message of the channel was delivered, and this message is not among them. */
    public boolean mayContain(MessageStamp stamp) {
        return delivered.contains(stamp)
                || of(stamp.channel()).size() < store.channel(stamp.channel()).first() - 1;
    }
}
