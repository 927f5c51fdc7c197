package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ClusterTotals;
import io.stanchion.proto.admin.HistoryRequest;
import io.stanchion.proto.admin.HistorySample;
import io.stanchion.proto.admin.LatencyInfo;
import io.stanchion.proto.admin.NodeInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rates, latency, lag and disk use of the cluster during the last hour and day, in a fixed number of samples. Thread-safe. */
final class ClusterHistory {
    static final long STEP_MILLIS = 5_000;
    static final int SAMPLES = 720;

    private final Series hour = new Series(STEP_MILLIS);
    private final Series day = new Series(24 * STEP_MILLIS);

    /** The nodes that have answered the last time, by ID. */
    private Map<String, NodeInfo> previous = Map.of();

    private long previousMillis;

    /** @param totals null if the leader has not answered */
    synchronized void add(long nowMillis, List<NodeInfo> nodes, @Nullable ClusterTotals totals) {
        List<NodeInfo> reached = nodes.stream().filter(NodeInfo::getReached).toList();
        for (Series series : List.of(hour, day)) {
            series.samples.removeIf(sample -> sample.getTimeMillis() >= nowMillis); // the clock was set back
            if (!previous.isEmpty() && nowMillis > previousMillis) {
                reached.forEach(node -> series.open.add(node, previous.get(node.getNodeId())));
                if (totals != null) {
                    series.open.add(totals);
                }
                series.advance(nowMillis, nowMillis - previousMillis);
            }
        }
        previous = reached.stream().collect(Collectors.toMap(NodeInfo::getNodeId, Function.identity()));
        previousMillis = nowMillis;
    }

    synchronized AdminReply.Builder find(HistoryRequest request) {
        Series series = request.getDay() ? day : hour;
        return AdminReply.newBuilder()
                .setStepMillis(series.stepMillis)
                .addAllSamples(series.samples.stream()
                        .filter(sample -> sample.getTimeMillis() > request.getAfterMillis())
                        .toList());
    }

    private static final class Series {
        private final long stepMillis;
        private final Deque<HistorySample> samples = new ArrayDeque<>();
        private Interval open = new Interval();

        Series(long stepMillis) {
            this.stepMillis = stepMillis;
        }

        void advance(long nowMillis, long elapsedMillis) {
            open.sample.setTimeMillis(nowMillis).setDurationMillis(open.sample.getDurationMillis() + elapsedMillis);
            if (open.sample.getDurationMillis() > stepMillis - STEP_MILLIS / 2) {
                if (samples.size() == SAMPLES) {
                    samples.removeFirst();
                }
                samples.addLast(open.toSample());
                open = new Interval();
            }
        }
    }

    /** Collects one sample. It keeps a histogram until then, because percentiles cannot be added up. */
    private static final class Interval {
        private final HistorySample.Builder sample = HistorySample.newBuilder();

        /** The publishes by the upper bound of their latency, in microseconds. */
        private final Map<Long, Long> latencies = new TreeMap<>();

        void add(NodeInfo node, @Nullable NodeInfo before) {
            long free = node.getDiskFreeBytes();
            if (node.getDiskTotalBytes() > 0 && (!sample.hasDiskFreeBytes() || free < sample.getDiskFreeBytes())) {
                sample.setDiskFreeBytes(free).setDiskUsedBytes(Math.max(0, node.getDiskTotalBytes() - free));
            }
            if (before == null || before.getUptimeMillis() > node.getUptimeMillis()) {
                return; // it is unknown when the node has counted what it reports
            }
            ToLongFunction<ToLongFunction<NodeInfo>> growth =
                    counter -> Math.max(0, counter.applyAsLong(node) - counter.applyAsLong(before));
            sample.setPublishedMessages(
                            sample.getPublishedMessages() + growth.applyAsLong(NodeInfo::getPublishedMessages))
                    .setPublishedBytes(sample.getPublishedBytes() + growth.applyAsLong(NodeInfo::getPublishedBytes))
                    .setDeliveredMessages(
                            sample.getDeliveredMessages() + growth.applyAsLong(NodeInfo::getDeliveredMessages))
                    .setDeliveredBytes(sample.getDeliveredBytes() + growth.applyAsLong(NodeInfo::getDeliveredBytes));
            long bound = 0;
            for (int i = 0; i < Math.min(node.getPublishLatencyCount(), before.getPublishLatencyCount()); i++) {
                LatencyInfo bucket = node.getPublishLatency(i);
                bound = bucket.getUpToMicros() == 0 ? 2 * bound : bucket.getUpToMicros();
                latencies.merge(
                        bound,
                        Math.max(
                                0,
                                bucket.getPublishes()
                                        - before.getPublishLatency(i).getPublishes()),
                        Long::sum);
            }
        }

        void add(ClusterTotals totals) {
            sample.setLag(Math.max(sample.getLag(), totals.getLag()))
                    .setUnacknowledged(Math.max(sample.getUnacknowledged(), totals.getUnacknowledged()))
                    .setStoredBytes(Math.max(sample.getStoredBytes(), totals.getStoredBytes()));
        }

        HistorySample toSample() {
            double publishes =
                    latencies.values().stream().mapToDouble(Long::doubleValue).sum();
            if (publishes > 0) {
                sample.setLatencyMedianMicros(latencyAt(0.5 * publishes))
                        .setLatencyP99Micros(latencyAt(0.99 * publishes));
            }
            return sample.build();
        }

        /** Interpolates within a bucket, as Prometheus does. */
        private long latencyAt(double rank) {
            double remaining = rank;
            long from = 0;
            for (Map.Entry<Long, Long> bucket : latencies.entrySet()) {
                double publishes = bucket.getValue().doubleValue();
                if (publishes >= remaining) {
                    return from + Math.round((double) (bucket.getKey() - from) * remaining / publishes);
                }
                remaining -= publishes;
                from = bucket.getKey();
            }
            return from;
        }
    }
}
