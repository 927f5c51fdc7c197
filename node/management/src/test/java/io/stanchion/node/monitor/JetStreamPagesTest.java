package io.stanchion.node.monitor;

import static io.stanchion.node.admin.StoredStreams.durable;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.admin.StoredStreams;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the pages say about JetStream. */
class JetStreamPagesTest {
    private static NatsServer gateway;

    private final StoredStreams streams = new StoredStreams();
    private final PopulatedNode node = new PopulatedNode(gateway);
    private MonitorEndpoints pages;

    @BeforeAll
    static void start() throws IOException {
        gateway = NatsServer.withoutClients(GatewayConfig.defaults(), new Accounts());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void populate() {
        streams.add("$G", "ORDERS", durable("archive").setNumPending(5));
        streams.add("BILLING", "BILLS");
        node.jetStream = Optional.of(streams.inventory());
        node.leader = "a";
        NodeInfo.Address address = new NodeInfo.Address("127.0.0.1", 0);
        NodeInfo nodeInfo = new NodeInfo(
                new NodeInfo.Names("N-id", "N", "S", "orders", "a"),
                "0.25.6",
                "2.10.29",
                address,
                "RAFT_FILE",
                true,
                0,
                Instant.EPOCH,
                MemoryPlan.ofWholeHeap());
        pages = new MonitorEndpoints(nodeInfo, new NodeInfo.Monitor(address, false, ""), node, InstantSource.system());
    }

    /** @param parameters each name, followed by its value */
    private MonitorResponse get(String path, String... parameters) {
        Map<String, String> query = new HashMap<>();
        for (int i = 0; i < parameters.length; i += 2) {
            query.put(parameters[i], parameters[i + 1]);
        }
        return pages.find(path, query);
    }

    private JsonNode json(String path, String... parameters) throws IOException {
        return new ObjectMapper().readTree(get(path, parameters).body());
    }

    @Test
    void shouldReportTheTotalsWithoutDetails() throws IOException {
        JsonNode page = json("/jsz");

        assertThat(Stream.of(
                        "/streams",
                        "/consumers",
                        "/messages",
                        "/bytes",
                        "/storage",
                        "/accounts",
                        "/api/total",
                        "/config/max_storage"))
                .extracting(field -> page.at(field).asLong())
                .containsExactly(2L, 1L, 10L, 1_000L, 1_000L, 2L, 14L, 9_000L);
        assertThat(page.has("account_details") || page.has("disabled")).isFalse();
        assertThat(json("/varz").at("/jetstream/config/domain").asText()).isEqualTo("hub");
        assertThat(json("/accountz", "acc", "$G")
                        .at("/account_detail/jetstream_enabled")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void shouldAddTheDetailsThatAreAskedFor() throws IOException {
        assertThat(json("/jsz", "accounts", "true", "offset", "1")
                        .at("/account_details")
                        .findValuesAsText("name"))
                .containsExactly("BILLING");

        JsonNode stream = json("/jsz", "consumers", "true").at("/account_details/0/stream_detail/0");
        assertThat(stream.at("/name").asText()).isEqualTo("ORDERS");
        assertThat(stream.at("/consumer_detail/0/num_pending").asInt()).isEqualTo(5);
        assertThat(stream.findValues("config")).isEmpty();

        JsonNode configured =
                json("/jsz", "acc", "$G", "consumers", "true", "config", "true").at("/account_details");
        assertThat(configured).hasSize(1);
        assertThat(configured
                        .at("/0/stream_detail/0/consumer_detail/0/config/durable_name")
                        .asText())
                .isEqualTo("archive");
    }

    @Test
    void shouldListStreamsWhileTheLeaderDoesNotAnswer() throws IOException {
        streams.loseLeader();

        JsonNode stream = json("/jsz", "consumers", "true").at("/account_details/0/stream_detail/0");
        assertThat(stream.at("/state/consumer_count").asInt()).isEqualTo(1);
        assertThat(stream.has("consumer_detail")).isFalse();
    }

    @Test
    void shouldLeaveLeaderOnlyToTheLeader() throws IOException {
        assertThat(get("/jsz", "leader-only", "true").status()).isEqualTo(400);
        assertThat(json("/jsz").at("/meta_cluster").has("replicas")).isFalse();

        node.role = "Leader";
        assertThat(json("/jsz", "leader-only", "true")
                        .at("/meta_cluster/replicas/0/name")
                        .asText())
                .isEqualTo("B");
    }

    @Test
    void shouldNotReportTooFewMessagesBeforeTheLogIsRead() {
        node.outdated = "reading the log";
        assertThat(get("/jsz").status()).isEqualTo(503);
    }

    @Test
    void shouldCheckTheHealthOfWhatIsNamed() throws IOException {
        assertThat(get("/healthz", "js-enabled-only", "true").status())
                .as("without a leader")
                .isEqualTo(200);
        assertThat(get("/healthz", "js-server-only", "true").status()).isEqualTo(503);

        node.notReady = "";
        assertThat(get("/healthz", "account", "$G", "stream", "ORDERS", "consumer", "archive")
                        .status())
                .isEqualTo(200);
        assertThat(get("/healthz", "account", "$G", "stream", "ORDERS", "consumer", "other")
                        .status())
                .isEqualTo(404);
        assertThat(get("/healthz", "stream", "ORDERS").status()).isEqualTo(400);
        assertThat(json("/healthz", "account", "$G", "stream", "BILLS", "details", "true")
                        .at("/errors/0/type")
                        .asText())
                .isEqualTo("STREAM");
    }
}
