package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.admin.ClusterTotals;
import io.stanchion.proto.admin.HistoryRequest;
import io.stanchion.proto.admin.HistorySample;
import io.stanchion.proto.admin.LatencyInfo;
import io.stanchion.proto.admin.NodeInfo;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ClusterHistoryTest {
    private final ClusterHistory history = new ClusterHistory();

    /** A node that has published 10 messages in each step, within 1 ms. */
    private static NodeInfo node(String id, long steps) {
        return NodeInfo.newBuilder()
                .setNodeId(id)
                .setReached(true)
                .setUptimeMillis(steps * ClusterHistory.STEP_MILLIS)
                .setPublishedMessages(10 * steps)
                .addPublishLatency(LatencyInfo.newBuilder().setUpToMicros(1_000).setPublishes(10 * steps))
                .addPublishLatency(LatencyInfo.getDefaultInstance())
                .build();
    }

    private void add(long step, NodeInfo... nodes) {
        history.add(step * ClusterHistory.STEP_MILLIS, List.of(nodes), null);
    }

    private List<HistorySample> hour() {
        return history.find(HistoryRequest.getDefaultInstance()).getSamplesList();
    }

    @Test
    void shouldKeepAnHourAndADayWithThePeaksOfTheLag() {
        for (long step = 0; step < 20_000; step++) {
            history.add(
                    step * ClusterHistory.STEP_MILLIS,
                    List.of(node("a", step), node("b", step)),
                    ClusterTotals.newBuilder().setLag(step % 24).build());
        }

        assertThat(hour().stream().mapToLong(HistorySample::getDurationMillis).sum())
                .isEqualTo(TimeUnit.HOURS.toMillis(1));
        assertThat(history.find(HistoryRequest.newBuilder().setDay(true).build())
                        .getSamplesList())
                .hasSize(ClusterHistory.SAMPLES)
                .extracting(sample -> sample.toBuilder().clearTimeMillis().build())
                .containsOnly(HistorySample.newBuilder()
                        .setDurationMillis(120_000)
                        .setPublishedMessages(480)
                        .setLatencyMedianMicros(500)
                        .setLatencyP99Micros(990)
                        .setLag(23)
                        .setUnacknowledged(0)
                        .setStoredBytes(0)
                        .build());
    }

    @Test
    void shouldShowNoPeakWhenANodeReturnsOrRestarts() {
        add(1, node("a", 1), node("b", 100));
        add(2, node("a", 2), NodeInfo.newBuilder().setNodeId("b").build());
        add(3, node("a", 3), node("b", 102));
        add(4, node("a", 4), node("b", 0));
        add(5, node("a", 5), node("b", 1));

        assertThat(hour())
                .noneMatch(HistorySample::hasLag)
                .extracting(HistorySample::getPublishedMessages)
                .containsExactly(10L, 10L, 10L, 20L);
    }

    @Test
    void shouldStayInOrderWhenTheClockIsSetBack() {
        LongStream.of(1, 2, 3, 4, 5, 3, 4).forEach(step -> add(step, node("a", step)));

        assertThat(hour()).extracting(HistorySample::getTimeMillis).containsExactly(10_000L, 20_000L);
    }
}
