package io.stanchion.systemtests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.Documents;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitoringIT extends ClusterTestBase {
    /** This cluster has no JetStream. StreamMetricsTest checks the names of its metrics. */
    private static final Pattern METRIC = Pattern.compile("\\bstanchion_(?!stream_|jetstream_)[a-z_]+\\b");

    /** What differs from node to node. */
    private static JsonNode truth(TestNode node, String path) {
        JsonNode page = node.page(path);
        if (page instanceof ObjectNode object) {
            object.remove(List.of("now", "server_id"));
        }
        return page;
    }

    private void assertTheSameOnAllNodes(String path) {
        TestNode leader = cluster().awaitLeader();
        for (TestNode node : cluster().nodes()) {
            await().untilAsserted(() -> assertThat(truth(node, path)).isEqualTo(truth(leader, path)));
        }
    }

    @Test
    void shouldTellTheSameTruthOnEveryNode() throws Exception {
        StreamingConnection alice = open("alice", ConnectedTo.FOLLOWER);
        StreamingConnection bob = open("bob", ConnectedTo.LEADER);
        publish(alice, "orders", "1", "2", "3");
        publish(alice, "bills", "1");
        Received received = new Received();
        Subscription durable = subscribe(
                bob,
                "orders",
                received,
                options().durableName("dur").deliverAllAvailable().manualAcks().maxInFlight(2));
        received.awaitTexts("1", "2");
        subscribe(alice, "bills", options());

        TestNode leader = cluster().awaitLeader();
        JsonNode orders = await() // the log learns of deliveries a little later than the client
                .until(
                        () -> leader.page("/streaming/channelsz?channel=orders&subs=1"),
                        page -> page.at("/subscriptions/0/pending_count").asInt() == 2);
        assertThat(orders.path("msgs").asInt()).isEqualTo(3);
        assertThat(orders.path("last_seq").asInt()).isEqualTo(3);
        JsonNode online = orders.path("subscriptions").path(0);
        assertThat(online.path("client_id").asText()).isEqualTo("bob");
        assertThat(online.path("durable_name").asText()).isEqualTo("dur");
        assertThat(online.path("pending_count").asInt()).isEqualTo(2);
        assertThat(online.path("is_stalled").asBoolean()).isTrue();
        assertTheSameOnAllNodes("/streaming/channelsz?subs=1");
        assertTheSameOnAllNodes("/streaming/clientsz?subs=1");
        assertTheSameOnAllNodes("/streaming/storez");

        durable.close();
        JsonNode offline =
                leader.page("/streaming/channelsz?channel=orders&subs=1").path("subscriptions");
        assertThat(offline.path(0).path("is_offline").asBoolean()).isTrue();
        assertThat(offline.path(0).path("client_id").asText()).isEqualTo("bob");
        assertTheSameOnAllNodes("/streaming/channelsz?subs=1");
    }

    @Test
    void shouldShowItsPartInTheCluster() {
        TestNode leader = cluster().awaitLeader();
        assertThat(leader.page("/streaming/serverz").path("role").asText()).isEqualTo("Leader");
        assertThat(leader.page("/streaming/serverz").path("node_id").asText()).isEqualTo(leader.id());
        assertThat(leader.page("/streaming/storez").path("type").asText()).isEqualTo("RAFT_FILE");
        assertThat(leader.page("/routez").path("num_routes").asInt()).isEqualTo(2);
        assertThat(cluster()
                        .awaitFollower()
                        .page("/streaming/serverz")
                        .path("role")
                        .asText())
                .isEqualTo("Follower");
    }

    @Test
    void shouldShowTheConnectionsOfEachNode() throws Exception {
        TestNode follower = cluster().awaitFollower();
        publish(clients().open("counted", follower), "counted", "1");
        JsonNode connections = follower.page("/connz?subs=1").path("connections");
        assertThat(connections).anySatisfy(connection -> {
            assertThat(connection.path("name").asText()).isEqualTo("counted");
            assertThat(connection.path("in_msgs").asInt()).isGreaterThanOrEqualTo(2);
            assertThat(connection.path("subscriptions_list")).isNotEmpty();
        });
    }

    /** A durable with a window of two that acknowledges nothing, and three messages for it. */
    private void stall(String channel) throws Exception {
        StreamingConnection session = open("worker", ConnectedTo.FOLLOWER);
        Received received = subscribe(
                session,
                channel,
                options().durableName("archive").manualAcks().maxInFlight(2).deliverAllAvailable());
        publish(session, channel, "1", "2", "3");
        received.awaitTexts("1", "2");
    }

    @Test
    void shouldTellPrometheusHowFarConsumersAreBehind() throws Exception {
        stall("late\"\\");
        String channel = "channel=\"late\\\"\\\\\"";
        String consumer = "{" + channel + ",client_id=\"worker\",consumer=\"archive\"} ";
        TestNode leader = cluster().awaitLeader();

        await().untilAsserted(() -> assertThat(leader.metrics())
                .contains(
                        "stanchion_channel_last_sequence{" + channel + "} 3.0",
                        "stanchion_consumer_lag_messages" + consumer + "3.0",
                        "stanchion_consumer_unacknowledged_messages" + consumer + "2.0",
                        "stanchion_consumer_max_in_flight" + consumer + "2.0",
                        "stanchion_consumer_members" + consumer + "1.0",
                        "stanchion_metrics_left_out{of=\"consumers\"} 0.0")
                .anyMatch(line ->
                        line.startsWith("stanchion_consumer_lag_seconds" + consumer) && !line.endsWith(" 0.0")));
        TestNode follower = cluster().awaitFollower();
        await().untilAsserted(() -> assertThat(follower.metrics())
                .anyMatch(line -> line.startsWith("nss_chan_last_seq{" + channel) && line.endsWith("} 3.0")));
        assertThat(follower.metrics())
                .as("a sum over all nodes must not count anything twice")
                .noneMatch(line -> line.startsWith("stanchion_consumer_") || line.startsWith("stanchion_channel_"));
    }

    @Test
    void shouldHaveEveryMetricThatTheDashboardAndTheAlertsName() throws Exception {
        stall("watched");
        TestNode leader = cluster().awaitLeader();
        await().until(() ->
                leader.metrics().stream().anyMatch(line -> line.startsWith("stanchion_consumer_lag_seconds{")));
        // A metric without series is not exposed, and this cluster has no certificates, no links and no SQL database.
        Stream<String> optional = Stream.of(
                "stanchion_link_connections",
                "stanchion_link_in_messages_total",
                "stanchion_link_out_messages_total",
                "stanchion_link_pending_bytes",
                "stanchion_link_remote_connected",
                "stanchion_link_rivals",
                "stanchion_sql_up",
                "stanchion_sql_lag_seconds",
                "stanchion_certificate_expiry_timestamp_seconds",
                "stanchion_ocsp_staple_expiry_timestamp_seconds",
                "stanchion_client_authority_expiry_timestamp_seconds");
        Set<String> present = Stream.concat(leader.metrics().stream(), optional)
                .map(line -> line.replaceFirst("^# TYPE ", "").replaceFirst("[ {].*", ""))
                .collect(Collectors.toSet());

        for (String file : List.of("dashboard.json", "alerts.yml", "prometheus.yml")) {
            String text =
                    Documents.text(Documents.ROOT.resolve("deploy/monitoring").resolve(file));
            assertThat(METRIC.matcher(text).results().map(MatchResult::group))
                    .as(file)
                    .isSubsetOf(present);
        }
    }
}
