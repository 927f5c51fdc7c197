package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request of a client. Without an end, its outcome is unknown. */
record Operation(Event invoked, @Nullable Event ended) {
    private record Id(String process, long number) {}

    /** The requests with these actions, in the order in which they began. */
    static List<Operation> allOf(History history, Action... actions) {
        Set<Action> wanted = Set.of(actions);
        Map<Id, Operation> operations = new LinkedHashMap<>();
        history.select(event -> wanted.contains(event.action()) && event.operation() > 0)
                .forEach(event -> operations.merge(
                        new Id(event.process(), event.operation()),
                        new Operation(event, null),
                        (begun, end) -> new Operation(begun.invoked, event)));
        return List.copyOf(operations.values());
    }

    /** A watch may be far behind, so its event is a read that began with the history. */
    static Operation ofWatch(Event event, History history) {
        return new Operation(event.at(history.beginNanos()), event);
    }

    /** The message or value that an event names, in its stream or under its key. */
    static MessageStamp stampOf(Event event) {
        return new MessageStamp(event.writer(), event.counter(), event.channel());
    }

    MessageStamp stamp() {
        return stampOf(invoked);
    }

    /** The last event of this request. */
    Event last() {
        return ended == null ? invoked : ended;
    }

    boolean isOk() {
        return last().phase() == Phase.OK || last().action() == Action.KV_WATCH;
    }

    boolean isRefused() {
        return last().phase() == Phase.FAIL;
    }

    /** The sequence or revision in the answer; {@link Event#NONE} without one. */
    long sequence() {
        return last().sequence();
    }

    long beginNanos() {
        return invoked.nanos();
    }

    /** A request with an unknown outcome may take effect at any later time. */
    long endNanos() {
        return isOk() || isRefused() ? last().nanos() : Long.MAX_VALUE;
    }

    static List<Event> evidence(Operation... operations) {
        return Stream.of(operations)
                .flatMap(operation -> Stream.of(operation.invoked, operation.last()))
                .distinct()
                .toList();
    }
}
