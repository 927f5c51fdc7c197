package io.stanchion.chaos.workload.jetstream;

import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.ClientPlan;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An ordered consumer of the workload, which reads a whole stream.
 *
 * @param name in the history
 * @param channel one of the stream's channels in the history; the drain publishes to it
 */
public record OrderedPlan(String name, String channel, int process) {
    /** One in each client process. */
    public static final List<OrderedPlan> OF_LOG = IntStream.range(0, ClientPlan.PROCESSES)
            .mapToObj(process -> new OrderedPlan(ConsumerPlan.orderedOf(process), Streams.LOG, process))
            .toList();

    public static final List<OrderedPlan> OF_BRIDGE = List.of(
            new OrderedPlan("ordered-channel", BridgePlan.CHANNEL, 0),
            new OrderedPlan("ordered-viewed", BridgePlan.BESIDE_VIEW, 2));

    public String stream() {
        return BridgePlan.streamOf(channel);
    }
}
