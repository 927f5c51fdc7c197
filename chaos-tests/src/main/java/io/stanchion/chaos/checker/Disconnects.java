package io.stanchion.chaos.checker;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** When the connections of clients broke, as far as their library has reported. */
final class Disconnects {
    /** The library reports a disconnect when it notices it, which may be this much later. */
    static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<Owner, NavigableSet<Long>> moments = new HashMap<>();

    /**
     * One connection of a process. The main connection has the name of the process; that of {@code SessionChurn} has
     * its own.
     */
    private record Owner(String process, String client) {}

    private Disconnects() {}

    /** @param actions the events that indicate a disconnect: a lost link, and for some checkers also a new session */
    static Disconnects in(History history, Action... actions) {
        Disconnects disconnects = new Disconnects();
        Set<Action> wanted = Set.of(actions);
        history.select(event -> wanted.contains(event.action()))
                .forEach(event -> disconnects
                        .moments
                        .computeIfAbsent(new Owner(event.process(), event.party()), owner -> new TreeSet<>())
                        .add(event.nanos()));
        return disconnects;
    }

    /** Whether the main connection of a process broke in this time, ends included. */
    boolean any(String process, long from, long to) {
        return any(process, process, from, to);
    }

    /** Whether the connection of this client in a process broke in this time, ends included. */
    boolean any(String process, String client, long from, long to) {
        Long first = moments.getOrDefault(new Owner(process, client), new TreeSet<>())
                .ceiling(from);
        return first != null && first <= to;
    }

    /** When the main connection of a process first broke from this time on. */
    Optional<Long> firstSince(String process, long from) {
        return Optional.ofNullable(moments.getOrDefault(new Owner(process, process), new TreeSet<>())
                .ceiling(from));
    }

    /** The connection with which the operation of an event was done: sessions are opened and closed in their own name. */
    boolean duringOperation(Event invoked, Event ended) {
        String client = invoked.channel().isEmpty() ? invoked.party() : invoked.process();
        return any(invoked.process(), client, invoked.nanos(), ended.nanos());
    }
}
