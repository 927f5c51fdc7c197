package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.MemberInfo;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The metrics with labels, of a follower. */
class MetricsPageTest {
    private static final String HOST = "127.0.0.1";

    private NatsServer gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = NatsServer.start(
                GatewayConfig.builder().address(HOST, 0).build(), new Accounts(), () -> false, () -> true);
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    private NodeInfo nodeInfo(int metricsMax) {
        return new NodeInfo(
                new NodeInfo.Names("N-id", "n1", "S", "shop", "a"),
                "0.25.6",
                "2.10.29",
                new NodeInfo.Address(HOST, gateway.port()),
                "RAFT_FILE",
                true,
                metricsMax,
                Instant.parse("2024-05-01T10:00:00Z"),
                MemoryPlan.ofWholeHeap());
    }

    private List<String> scrape(int metricsMax) {
        return new MetricsPage(nodeInfo(metricsMax), new PopulatedNode(gateway))
                .render()
                .body()
                .lines()
                .toList();
    }

    @Test
    void shouldShowHowMuchMemoryIsUsedAndByWhom() {
        MonitorResponse users = new StreamingPages(nodeInfo(0), new PopulatedNode(gateway), InstantSource.system())
                .memory(new QueryParameters(Map.of()));

        assertThat(scrape(0))
                .contains(
                        "stanchion_streaming_memory_bytes 900.0", "stanchion_streaming_pending_memory_max_bytes 400.0");
        assertThat(users.body()).containsIgnoringWhitespaces("""
                "state": {"bytes": 900, "max_bytes": 1100, "users": [
                  {"account": "SHOP", "user": "ann", "bytes": 700}, {"source": "ff", "bytes": 200}]}
                """);
    }

    @Test
    void shouldHaveTheMetricsThatPrometheusNatsExporterMadeFromTheStreamingPages() {
        assertThat(scrape(1_000))
                .contains(
                        "# TYPE nss_chan_msgs_total gauge",
                        "nss_chan_msgs_total{channel=\"orders\",server_id=\"a\",server_role=\"Follower\"} 5.0",
                        "nss_chan_bytes_total{channel=\"orders\",server_id=\"a\",server_role=\"Follower\"} 50.0",
                        "nss_chan_last_seq{channel=\"orders\",server_id=\"a\",server_role=\"Follower\"} 7.0",
                        "nss_chan_subs_last_sent{channel=\"orders\",client_id=\"alice\",durable_name=\"dur\",inbox=\"inbox.1\","
                                + "is_durable=\"true\",is_offline=\"false\",queue_name=\"g\",server_id=\"a\",server_role=\"Follower\"} 7.0",
                        "nss_chan_subs_pending_count{channel=\"orders\",client_id=\"carol\",durable_name=\"dur\",inbox=\"inbox.2\","
                                + "is_durable=\"true\",is_offline=\"true\",queue_name=\"\",server_id=\"a\",server_role=\"Follower\"} 1.0",
                        "# TYPE nss_server_msgs_total counter",
                        "nss_server_msgs_total{server_id=\"a\"} 5.0",
                        "nss_server_msgs_out{server_id=\"a\"} 3.0");
    }

    @Test
    void shouldShortenLongLabelsAndKeepThemDistinct() {
        String name = "x".repeat(1_000);

        assertThat(MetricFamilies.labels("channel", name + "a").get("channel"))
                .hasSizeLessThan(200)
                .isNotEqualTo(MetricFamilies.labels("channel", name + "b").get("channel"));
    }

    @Test
    void shouldLeaveOwnMetricsOfChannelsToTheLeader() {
        assertThat(scrape(1_000))
                .anyMatch(line -> line.startsWith("nss_chan_msgs_total{"))
                .noneMatch(line -> line.startsWith("stanchion_channel_") || line.startsWith("stanchion_consumer_"));
    }

    /** The text format omits them, but the dashboard and the alerts use these names. */
    @Test
    void shouldCollectMetricsThatHaveNoSeriesOnThisNode() {
        assertThat(new LabelledCollector(nodeInfo(1_000), new PopulatedNode(gateway)).collect())
                .filteredOn(family -> family instanceof GaugeSnapshot)
                .map(family -> family.getMetadata().getName())
                .contains(
                        "stanchion_channel_messages",
                        "stanchion_consumer_lag_seconds",
                        "stanchion_client_authority_expiry_timestamp_seconds");
    }

    @Test
    void shouldCountTheChannelsAndSubscriptionsThatItLeavesOut() {
        assertThat(scrape(2))
                .contains(
                        "stanchion_metrics_left_out{of=\"channels\"} 0.0",
                        "stanchion_metrics_left_out{of=\"subscriptions\"} 0.0");
        assertThat(scrape(1))
                .contains(
                        "stanchion_metrics_left_out{of=\"channels\"} 1.0",
                        "stanchion_metrics_left_out{of=\"subscriptions\"} 1.0")
                .filteredOn(line -> line.startsWith("nss_chan_last_seq") || line.startsWith("nss_chan_subs_last_sent"))
                .hasSize(2);
    }

    @Test
    void shouldLeaveNothingOutWhenNoMetricsOfChannelsAreWanted() {
        assertThat(scrape(0))
                .contains(
                        "stanchion_metrics_left_out{of=\"channels\"} 0.0",
                        "stanchion_metrics_left_out{of=\"consumers\"} 0.0",
                        "stanchion_metrics_left_out{of=\"subscriptions\"} 0.0")
                .noneMatch(line -> line.startsWith("nss_chan_"));
    }

    /** Zero would say that the consumer keeps up. */
    @Test
    void shouldNotTellAnAgeThatItDoesNotKnow() {
        ConsumerInfo consumer = ConsumerInfo.newBuilder()
                .setChannel("orders")
                .setDurableName("archive")
                .addMembers(MemberInfo.getDefaultInstance())
                .build();
        assertThat(lagSeconds(consumer)).containsExactly("0.0");
        assertThat(lagSeconds(consumer.toBuilder().setLag(3).build())).isEmpty();
        assertThat(lagSeconds(consumer.toBuilder().setLag(3).setLagMillis(2_000).build()))
                .containsExactly("2.0");
    }

    private static List<String> lagSeconds(ConsumerInfo consumer) {
        MetricFamilies families = new MetricFamilies();
        ChannelMetrics.collectConsumers(List.of(consumer), families);
        return lines(families).stream()
                .filter(line -> line.startsWith("stanchion_consumer_lag_seconds{"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .toList();
    }

    @Test
    void shouldShowVersionHeapAndCertificates() {
        assertThat(scrape(0))
                .contains("stanchion_certificate_expiry_timestamp_seconds{shown_to=\"nodes\"} 2.0E9")
                .contains("stanchion_node_info{cluster_id=\"shop\",java_version=\"" + ProcessStats.javaVersion()
                        + "\",node_id=\"a\",version=\"0.25.6\"} 1.0")
                .anyMatch(line -> line.matches("stanchion_jvm_heap_used_bytes [1-9].*"))
                .anyMatch(line -> line.startsWith("stanchion_jvm_gc_seconds_total "));
    }

    @Test
    void shouldEscapeLabels() {
        MetricFamilies families = new MetricFamilies();
        families.gauge(
                "m",
                "help",
                List.of(new Labelled<>(MetricFamilies.labels("a", "1", "b", "x\"y\\z\nw"), 1)),
                one -> one);

        assertThat(lines(families)).contains("m{a=\"1\",b=\"x\\\"y\\\\z\\nw\"} 1.0");
    }

    /** A client can subscribe twice with the same inbox. */
    @Test
    void shouldKeepTheFirstOfTwoSeriesWithEqualLabels() {
        Labels labels = MetricFamilies.labels("inbox", "i");
        MetricFamilies families = new MetricFamilies();
        families.gauge("m", "help", List.of(new Labelled<>(labels, 1), new Labelled<>(labels, 2)), value -> value);

        assertThat(lines(families)).filteredOn(line -> line.startsWith("m{")).containsExactly("m{inbox=\"i\"} 1.0");
    }

    @Test
    void shouldAddNoSuffixToTheNamesOfPrometheusNatsExporter() {
        assertThat(scrape(1_000).stream()
                        .filter(line -> line.startsWith("nss_server_"))
                        .map(line -> line.substring("nss_server_".length(), line.indexOf('{'))))
                .containsExactlyInAnyOrder(
                        "bytes_total",
                        "bytes_in",
                        "bytes_out",
                        "msgs_total",
                        "msgs_in",
                        "msgs_out",
                        "channels",
                        "subscriptions",
                        "clients",
                        "active",
                        "info");
    }

    private static List<String> lines(MetricFamilies families) {
        return PrometheusTextFormatWriter.builder()
                .build()
                .toDebugString(families.build())
                .lines()
                .toList();
    }
}
