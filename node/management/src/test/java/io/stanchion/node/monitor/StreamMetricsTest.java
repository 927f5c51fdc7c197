package io.stanchion.node.monitor;

import static io.stanchion.node.admin.StoredStreams.durable;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.stanchion.node.admin.StoredStreams;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.testkit.Documents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class StreamMetricsTest {
    private static final Pattern METRIC = Pattern.compile("\\bstanchion_(stream|jetstream)_[a-z_]+\\b");

    private final StoredStreams streams = new StoredStreams();
    private final MetricFamilies families = new MetricFamilies();

    private String page() throws IOException {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.builder().build().write(page, families.build());
        return page.toString(UTF_8);
    }

    @Test
    void shouldLimitTheSeriesAndGiveNoneToEphemeralConsumers() throws IOException {
        streams.add(
                "A",
                "FIRST",
                ConsumerInfo.newBuilder().setName("Xq7"),
                durable("kept").setNumPending(3),
                durable("later"));
        streams.add("A", "SECOND");

        assertThat(new StreamMetrics(streams.inventory(), 1, families).collect(true))
                .isEqualTo(Map.of("streams", 2, "stream_consumers", 2));
        assertThat(page())
                .contains(
                        "stanchion_stream_consumer_lag_messages{account=\"A\",consumer=\"kept\",stream=\"FIRST\"} 3.0",
                        "stanchion_stream_fill_ratio{account=\"A\",stream=\"FIRST\"} 0.5",
                        "stanchion_jetstream_stored_bytes{storage=\"file\"} 1000.0")
                .doesNotContain("Xq7", "\"later\"", "SECOND");
    }

    @Test
    void shouldHaveOnlyTotalsOnAFollower() throws IOException {
        streams.add("A", "FIRST", durable("kept"));
        new StreamMetrics(streams.inventory(), 10, families).collect(false);

        assertThat(page()).contains("stanchion_jetstream_streams 1.0").doesNotContain("FIRST");
    }

    @Test
    void shouldHaveEveryMetricThatTheDashboardAndTheAlertsName() throws IOException {
        streams.add("A", "FIRST", durable("kept"));
        new StreamMetrics(streams.inventory(), 10, families).collect(true);
        List<String> present =
                METRIC.matcher(page()).results().map(MatchResult::group).toList();

        for (String file : List.of("dashboard.json", "alerts.yml")) {
            String text =
                    Documents.text(Documents.ROOT.resolve("deploy/monitoring").resolve(file));
            assertThat(METRIC.matcher(text).results().map(MatchResult::group))
                    .as(file)
                    .isNotEmpty()
                    .isSubsetOf(present);
        }
    }
}
