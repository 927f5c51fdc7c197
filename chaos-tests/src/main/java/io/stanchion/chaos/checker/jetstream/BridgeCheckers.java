package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import io.stanchion.chaos.workload.jetstream.OrderedPlan;
import java.util.List;

/** The list of the checkers that only the bridge workload has. The checkers of NATS Streaming also apply to its channels. */
public final class BridgeCheckers {
    private static final List<Checker> ALL = List.of(
            new StreamSequences("bridge-sequences", List.of(BridgePlan.CHANNEL_STREAM, BridgePlan.VIEWED_STREAM)),
            new OrderedConsumers("bridge-order", OrderedPlan.OF_BRIDGE),
            new SharedGroup(),
            new Redeliveries(SharedGroup.NAME, List.of(ConsumerPlan.SHARED)),
            new BridgeProgress());

    private BridgeCheckers() {}

    public static List<Finding> check(CheckerInput input) {
        return ALL.stream().flatMap(checker -> checker.check(input).stream()).toList();
    }
}
