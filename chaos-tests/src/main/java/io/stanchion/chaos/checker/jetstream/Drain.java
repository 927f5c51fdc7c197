package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.BridgePlan;
import java.util.stream.Stream;

/** The phase after the load, in which the clients wait for their consumers. Its own writes need not reach all consumers. */
final class Drain {
    private Drain() {}

    /** In a round that ended early, consumers had no time to catch up. */
    static boolean isOver(CheckerInput input) {
        return !input.stores().isEmpty();
    }

    /** The highest sequence of a stream that was acknowledged before this phase. Every consumer must reach it. */
    static long lastSequenceBefore(CheckerInput input, String stream) {
        return acknowledgedBefore(input, Action.STREAM_PUBLISH)
                .filter(publish ->
                        BridgePlan.streamOf(publish.invoked().channel()).equals(stream))
                .mapToLong(Operation::sequence)
                .max()
                .orElse(0);
    }

    static Stream<Operation> acknowledgedBefore(CheckerInput input, Action... actions) {
        long beginNanos = input.history()
                .select(Action.DRAIN, Phase.INVOKE)
                .mapToLong(Event::nanos)
                .min()
                .orElse(Long.MAX_VALUE);
        return Operation.allOf(input.history(), actions).stream()
                .filter(operation -> operation.isOk() && operation.endNanos() < beginNanos);
    }
}
