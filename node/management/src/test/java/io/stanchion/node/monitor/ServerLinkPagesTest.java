package io.stanchion.node.monitor;

import static io.stanchion.gateway.link.wire.LinkProtocol.LEAF;
import static io.stanchion.gateway.link.wire.LinkProtocol.ROUTE;
import static io.stanchion.gateway.link.wire.LinkProtocol.SUPER_CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.LinkServiceStatus.Remote;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkTotals;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.memory.MemoryPlan;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the pages and the metrics say about links to other servers. */
class ServerLinkPagesTest {
    private static final Instant START = Instant.parse("2024-05-01T10:00:00Z");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final LinkTraffic TRAFFIC = new LinkTraffic(1, 10, 0, 4, 2, 20, 3);

    private static NatsServer gateway;
    private static MonitorEndpoints pages;

    @BeforeAll
    static void start() throws IOException {
        gateway = NatsServer.withoutClients(GatewayConfig.defaults(), new Accounts());
        PopulatedNode node = new PopulatedNode(gateway);
        node.network = new ServerLinksStatus(
                List.of(
                        service(LEAF, "", 7422, new Remote("$G", List.of("hub:7422"), false)),
                        service(SUPER_CLUSTER, "near", 7222, new Remote("far", List.of("far:7222"), true)),
                        service(ROUTE, "near", 6222, new Remote("", List.of("r:6222"), true))),
                List.of(
                        link(1, ROUTE, true),
                        link(2, LEAF, false),
                        link(3, SUPER_CLUSTER, true),
                        link(4, SUPER_CLUSTER, false)),
                Map.of(
                        LEAF, new LinkTotals(1, 5, TRAFFIC, Map.of(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE, 4L), 6),
                        ROUTE, new LinkTotals(1, 5, TRAFFIC, Map.of(), 0)));
        NodeInfo.Address address = new NodeInfo.Address("127.0.0.1", 0);
        NodeInfo nodeInfo = new NodeInfo(
                new NodeInfo.Names("N-id", "N", "S", "orders", "a"),
                "0.25.6",
                "2.10.29",
                address,
                "RAFT_FILE",
                true,
                0,
                START,
                MemoryPlan.ofWholeHeap());
        pages = new MonitorEndpoints(
                nodeInfo, new NodeInfo.Monitor(address, false, ""), node, InstantSource.fixed(START.plusSeconds(7)));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static LinkServiceStatus service(LinkProtocol protocol, String name, int port, Remote remote) {
        return new LinkServiceStatus(protocol, name, "0.0.0.0", port, "", 0, null, false, List.of(remote));
    }

    private static LinkStatus link(long id, LinkProtocol protocol, boolean isDialled) {
        return new LinkStatus(
                id,
                protocol,
                isDialled,
                protocol == LEAF,
                "10.0.0.1",
                4000,
                new LinkIdentity("ID", "other", "far", protocol == LEAF ? "$G" : "", "", isDialled),
                START,
                START.plusSeconds(5),
                1_500_000,
                5,
                TRAFFIC,
                "",
                "",
                "served",
                List.of(new LinkStatus.AccountInterest("$G", 2, () -> List.of("a.*", "work q"))));
    }

    private static JsonNode page(String path, Map<String, String> parameters) throws IOException {
        return JSON.readTree(pages.find(path, parameters).body());
    }

    @Test
    void shouldShowLeafNodes() throws IOException {
        assertThat(page("/leafz", Map.of("subs", "1")).get("leafs")).containsExactly(JSON.readTree("""
                {"id": 2, "name": "other", "is_spoke": false, "account": "$G", "ip": "10.0.0.1", "port": 4000, "rtt": "1.5ms",
                 "in_msgs": 1, "out_msgs": 2, "in_bytes": 10, "out_bytes": 20, "oversized_msgs": 3,
                 "subscriptions": 2, "subscriptions_list": ["a.*", "work"], "compression": "off", "websocket": true, "streaming": "served"}"""));
        assertThat(page("/leafz", Map.of()).at("/leafs/0").has("subscriptions_list"))
                .isFalse();
        assertThat(page("/leafz", Map.of("acc", "B")).get("leafnodes").asInt()).isZero();
        assertThat(page("/accountz", Map.of("acc", "$G"))
                        .at("/account_detail/leafnode_connections")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void shouldShowGatewaysByClusterAndDirection() throws IOException {
        JsonNode page = page("/gatewayz", Map.of("accs", "1"));
        assertThat(page.get("name").asText()).isEqualTo("near");
        assertThat(page.at("/inbound_gateways/far/0/connection/cid").asInt()).isEqualTo(4);
        assertThat(page.at("/outbound_gateways/far/connection/idle").asText()).isEqualTo("2s");
        assertThat(page.at("/outbound_gateways/far/accounts")).containsExactly(JSON.readTree("""
                {"name": "$G", "interest_mode": "Interest-Only", "num_subs": 2, "num_queue_subs": 1}"""));
        assertThat(page("/gatewayz", Map.of()).findValues("accounts")).isEmpty();
        assertThat(page("/gatewayz", Map.of("gw_name", "third")).findValues("cid"))
                .isEmpty();
    }

    @Test
    void shouldListRoutesAfterTheOtherNodesWithDistinctIds() throws IOException {
        JsonNode routes = page("/routez", Map.of()).get("routes");
        assertThat(routes.findValuesAsText("remote_name")).containsExactly("b", "other");
        assertThat(routes.findValuesAsText("rid")).containsExactly("2", "1");
        assertThat(routes.findValuesAsText("subscriptions")).containsExactly("2");
    }

    @Test
    void shouldShowTheSettingsAndTheSums() throws IOException {
        JsonNode page = page("/varz", Map.of());
        assertThat(page.get("leaf")).isEqualTo(JSON.readTree("""
                {"host": "0.0.0.0", "port": 7422, "auth_timeout": 2.0, "tls_timeout": 2.0,
                 "remotes": [{"local_account": "$G", "urls": ["hub:7422"], "connected": false}]}"""));
        assertThat(page.at("/gateway/gateways/0/name").asText()).isEqualTo("far");
        assertThat(page.at("/cluster/cluster_port").asInt()).isEqualTo(6222);
        assertThat(page.get("leafnodes").asInt()).isEqualTo(1);
        assertThat(page.get("out_msgs").asInt()).isEqualTo(4);
        assertThat(page.get("out_client_msgs").asInt()).isZero();
        assertThat(page.at("/slow_consumer_stats/leafs").asInt()).isEqualTo(4);
    }

    @Test
    void shouldHaveMetricsForEachKindAndEachConfiguredRemote() {
        assertThat(pages.find("/metrics", Map.of()).body().lines())
                .contains(
                        "stanchion_link_connections{kind=\"leaf\"} 1.0",
                        "stanchion_link_rivals{kind=\"leaf\"} 0.0",
                        "stanchion_link_in_dropped_messages_total{kind=\"route\"} 4.0",
                        "stanchion_link_out_oversized_messages_total{kind=\"route\"} 3.0",
                        "stanchion_link_closed_total{kind=\"leaf\",reason=\"slow_consumer_write_deadline\"} 4.0",
                        "stanchion_link_remote_connected{kind=\"leaf\",remote=\"$G hub:7422\"} 0.0",
                        "stanchion_link_remote_connected{kind=\"route\",remote=\"r:6222\"} 1.0");
    }
}
