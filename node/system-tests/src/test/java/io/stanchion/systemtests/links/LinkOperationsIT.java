package io.stanchion.systemtests.links;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What an operator sees of a link to a real server: its pages, and what ends it. */
@InSuite(Suite.LINKS)
@Execution(CONCURRENT)
class LinkOperationsIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A link is stale after five seconds of silence, instead of six minutes. */
    private static final String PINGS = "\nping_interval: \"1s\"\nping_max: 4\n";

    private static final Duration IDLE = Duration.ofSeconds(7);

    /** Fields that this server adds, or that nats-server 2.9 does not have yet. */
    private static final Set<String> ADDED =
            Set.of("streaming", "compression", "id", "name", "is_spoke", "server_name", "remote_name");

    private static final List<String> GARBAGE = List.of(
            "CONNECT {\"lang\":\"go\"}\r\n",
            "LS+ a\r\n",
            "RMSG $G a 1\r\nx\r\n",
            "CONNECT {}\r\nHMSG $G a 9 -1\r\n",
            "CONNECT " + "x".repeat(70_000));

    /** The stages share one link, because its start takes most of the time. */
    @ParameterizedTest
    @MethodSource("io.stanchion.systemtests.fixture.LinkedCluster#all")
    void shouldShowALinkKeepItThroughGarbageAndSilenceAndDropItWhenItsPeerFreezes(LinkKind kind, Version version)
            throws Exception {
        int port = LoopbackPorts.free(1);
        int serverPort = LoopbackPorts.free(1);
        try (LinkedCluster linked = LinkedCluster.start(
                kind,
                version,
                kind.ofServer(serverPort, List.of(port)) + PINGS,
                index -> kind.ofNode(port, serverPort) + PINGS,
                1,
                List.of())) {
            TestNode node = linked.cluster().nodes().get(0);
            Connection far = linked.connect();
            far.subscribe("far.subject");
            far.flush(TIMEOUT);
            String page = kind.page + "?subs=1&accs=1";
            await().until(() -> node.page(page).toString().contains("far.subject"));

            assertSameFields(node.page(page), linked, page);

            List<String> ports = node.page(page).findValuesAsText("port");
            if (kind != LinkKind.SPOKE) {
                for (String garbage : GARBAGE) {
                    assertThat(answerTo(garbage, port)).contains("-ERR");
                }
            }
            await().during(IDLE)
                    .until(() -> node.page(page).findValuesAsText("port").equals(ports));
            assertThat(node.metrics())
                    .noneMatch(line -> line.startsWith("stanchion_link_closed_total{") && line.contains("stale"));

            linked.reference().freeze();
            try {
                await().until(() -> node.page(page).findValue("rtt") == null);
                assertThat(node.page("/varz").get("stale_connections").asInt()).isPositive();
            } finally {
                linked.reference().resume();
            }
        }
    }

    /** The real server leaves out a round-trip time that it has not measured yet. */
    private static void assertSameFields(JsonNode ours, LinkedCluster linked, String page) {
        await().untilAsserted(() -> {
            Set<String> theirs = fieldsOf(JSON.readTree(linked.reference().page(page)));
            assertThat(fieldsOf(ours))
                    .contains("rtt", "in_msgs", "subscriptions_list")
                    .filteredOn(field -> !ADDED.contains(field) && !field.equals("subscriptions_list"))
                    .isSubsetOf(theirs);
        });
    }

    /** The names of all fields at any depth, without the names of clusters. */
    private static Set<String> fieldsOf(JsonNode json) {
        Set<String> names = new TreeSet<>();
        json.fieldNames().forEachRemaining(names::add);
        json.forEach(child -> names.addAll(fieldsOf(child)));
        names.removeAll(Set.of("near", "far"));
        return names;
    }

    /** All that the node sends until it closes the connection. */
    private static String answerTo(String text, int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void shouldDisconnectALeafNodeForAnOperator() throws Exception {
        int port = LoopbackPorts.free(1);
        String operator = "accounts { $SYS { users: [{ user: admin, password: pw }] } }\n";
        try (LinkedCluster linked = LinkedCluster.start(
                LinkKind.HUB,
                Version.LATEST,
                LinkKind.HUB.ofServer(0, List.of(port)),
                index -> LinkKind.HUB.ofNode(port, 0) + operator,
                1,
                List.of())) {
            TestNode node = linked.cluster().nodes().get(0);
            JsonNode before = node.page("/leafz");
            long id = before.at("/leafs/0/id").asLong();

            Message answer = linked.connect("nats://admin:pw@127.0.0.1:" + node.clientPort())
                    .request(
                            "$SYS.REQ.SERVER." + before.get("server_id").asText() + ".KICK",
                            ("{\"cid\":" + id + "}").getBytes(ISO_8859_1),
                            TIMEOUT);

            assertThat(JSON.readTree(answer.getData()).has("error")).isFalse();
            await().until(() -> node.page("/leafz").at("/leafs/0/id").asLong() > id);
        }
    }

    @Test
    void shouldShowWhenTheCertificatesOfLinksExpire(@TempDir Path directory) throws Exception {
        Instant now = Instant.now();
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("authority"), now);
        Instant end = authority.issue("a", directory).getNotAfter().toInstant();
        String tls = "tls { cert_file: \"%s\", key_file: \"%s\" }"
                .formatted(directory.resolve(Names.CERTIFICATE), directory.resolve(Names.KEY));
        String settings = """
                leafnodes { remotes: [{ url: "tls://127.0.0.1:%d", %s }] }
                cluster { nats_routes: true, %s, %s }
                """.formatted(LoopbackPorts.free(1), tls, LinkKind.listen(LoopbackPorts.free(1)), tls);
        try (TestCluster cluster = TestCluster.startWith(settings, 1)) {
            TestNode node = cluster.nodes().get(0);

            assertThat(node.page("/varz").at("/cluster/tls_cert_not_after").asText())
                    .isEqualTo(end.toString());
            assertThat(node.metrics()).contains(expiryMetric("leaf links", end), expiryMetric("route links", end));
        }
    }

    private static String expiryMetric(String shownTo, Instant end) {
        return "stanchion_certificate_expiry_timestamp_seconds{shown_to=\"" + shownTo + "\"} "
                + (double) end.getEpochSecond();
    }

    @Test
    void shouldShowMissingLinksWithoutTheirPasswords() throws Exception {
        String url = "\"nats://user:secret@127.0.0.1:" + LoopbackPorts.free(1) + "\"";
        String settings = """
                leafnodes { remotes: [{ url: %s }] }
                cluster { name: near, nats_routes: true, %s, authorization { user: u, password: secret }, routes: [%s] }
                """.formatted(url, LinkKind.listen(LoopbackPorts.free(1)), url);
        try (TestCluster cluster = TestCluster.startWith(settings, 1)) {
            TestNode node = cluster.nodes().get(0);
            assertThat(node.page("/varz").findValuesAsText("connected")).containsExactly("false", "false");
            assertThat(node.page("/varz").toString()).doesNotContain("secret");
            assertThat(node.metrics())
                    .noneMatch(line -> line.contains("secret"))
                    .filteredOn(line -> line.startsWith("stanchion_link_remote_connected{"))
                    .hasSize(2);
        }
    }
}
