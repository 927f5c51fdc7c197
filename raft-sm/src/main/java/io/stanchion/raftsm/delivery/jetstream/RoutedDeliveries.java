package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.DeliveryRoute;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.jetstream.RoutedRun;
import io.stanchion.raftsm.delivery.PullMember;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The latest unacknowledged deliveries of a consumer that can reach their client only through other nodes. The log gets them with each report, so
 * that the next leader can ask those nodes what has arrived. A delivery that is not listed waits for its deadline. Owned by the leader's thread.
 */
final class RoutedDeliveries {
    /** For each route, so that the workers of a healthy node do not displace the deliveries to a stalled node. */
    private static final int RUNS_MAX = 32;

    /** A run ends after such a pause, because a node may have forgotten its beginning. */
    private static final long PAUSE_NANOS = 1_000_000_000L;

    // The memory is charged as pending ranges. A route costs as much as two runs, and a range as much as four.
    private static final int ROUTE_COST = 2;
    private static final int RANGE_COST = 4;

    private final PullMember member;
    private final Map<List<String>, Deque<RoutedRun.Builder>> byNodes = new LinkedHashMap<>(0);
    private int chargedRanges;
    private long lastNanos;

    /** The last message that was sent for the first time, on any route. */
    private long lastNew;

    RoutedDeliveries(PullMember member) {
        this.member = member;
    }

    /**
     * Takes each delivery, before the position of the member moves.
     *
     * @param nodes see {@link OutgoingMessage#routeThrough}
     */
    void add(List<String> nodes, long sequence, int deliveries, long consumerSequence, long nowNanos) {
        boolean isNew = sequence > member.position();
        Deque<RoutedRun.Builder> runs = byNodes.get(nodes);
        RoutedRun.Builder run = runs == null || nowNanos - lastNanos >= PAUSE_NANOS ? null : runs.getLast();
        // The filter has skipped the messages between two new ones, unless other members have taken them.
        long previous = isNew && !member.isShared() ? lastNew : sequence - 1;
        if (run != null && run.getLast() == previous && run.getDeliveries() == deliveries) {
            run.setLast(sequence);
        } else if (!nodes.isEmpty() && member.rangeLimits().available() > 1) {
            begin(
                    nodes,
                    RoutedRun.newBuilder()
                            .setFirst(sequence)
                            .setLast(sequence)
                            .setDeliveries(deliveries)
                            .setFirstConsumerSeq(consumerSequence)
                            .setFirstNanos(nowNanos));
        }
        lastNew = isNew ? sequence : lastNew;
        lastNanos = nowNanos;
    }

    private void begin(List<String> nodes, RoutedRun.Builder run) {
        Deque<RoutedRun.Builder> runs = byNodes.computeIfAbsent(nodes, first -> new ArrayDeque<>(1));
        runs.add(run);
        if (runs.size() > RUNS_MAX) {
            runs.remove();
        } else {
            recharge();
        }
    }

    void addTo(JetStreamProgress.Builder report) {
        byNodes.values().forEach(runs -> runs.removeIf(run -> !member.pending().hasAny(run.getFirst(), run.getLast())));
        byNodes.values().removeIf(Deque::isEmpty);
        recharge();
        byNodes.forEach((nodes, runs) -> {
            DeliveryRoute.Builder route = DeliveryRoute.newBuilder().addAllNodes(nodes);
            runs.forEach(route::addRuns);
            report.addRoutes(route);
        });
    }

    private void recharge() {
        int cost = 0;
        for (Deque<RoutedRun.Builder> runs : byNodes.values()) {
            cost += ROUTE_COST + runs.size();
        }
        member.rangeLimits().charge.addRanges(cost / RANGE_COST - chargedRanges);
        chargedRanges = cost / RANGE_COST;
    }
}
