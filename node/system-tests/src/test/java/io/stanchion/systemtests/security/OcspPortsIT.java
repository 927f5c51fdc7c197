package io.stanchion.systemtests.security;

import static io.stanchion.testkit.OpensslAuthority.isServed;
import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.embedded.Stanchion;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** Two nodes with OCSP on every port. */
@InSuite(Suite.LINKS)
class OcspPortsIT extends OcspTestBase {
    private static final int PORTS_PER_NODE = 8;

    private final int port = LoopbackPorts.free(2 * PORTS_PER_NODE);

    @Test
    void shouldStapleOnAllPortsRefuseRevokedClientsAndStopARevokedNode() throws Exception {
        SSLContext good = authority.context(authority.issue("good", Answer.GOOD));
        SSLContext stolen = authority.context(authority.issue("stolen", Answer.REVOKED));

        try (Stanchion a = start("a", port);
                Stanchion b = start("b", port + PORTS_PER_NODE)) {
            a.awaitReady();
            b.awaitReady();
            for (int offset = 0; offset < PORTS_PER_NODE; offset++) {
                int stapling = port + offset;
                await("port " + offset)
                        .until(() -> stapledStatus(stapling, "1_3").equals("good"));
            }
            assertThatThrownBy(() -> connectWebSocket(stolen)).isInstanceOf(IOException.class);
            try (Connection operator = connectWebSocket(good)) {
                Subscription events = operator.subscribe("$SYS.SERVER.*.OCSP.PEER.>");
                operator.flush(TIMEOUT);
                assertThat(isServed(stolen, port, "")).isFalse();
                assertThat(events.nextMessage(TIMEOUT).getData())
                        .asString()
                        .contains("ocsp_peer_link_invalid", "status: revoked");
                assertThat(events.nextMessage(TIMEOUT).getData()).asString().contains("ocsp_peer_reject", "CN=stolen");
            }
            assertThat(page(good, "varz"))
                    .contains("\"tls_ocsp_peer_verify\": true", "\"cached_revoked_responses\": 1");
            assertThat(page(good, "metrics"))
                    .contains("stanchion_ocsp_staple_expiry_timestamp_seconds{block=\"gateway.tls\"}");

            reload(a, Files.readString(directory.resolve("a.conf")).replace("always", "never"));
            assertThat(stapledStatus(port, "1_3")).isEqualTo("none");
            assertThat(stapledStatus(port + 7, "1_3")).isEqualTo("none");
            authority.answer("b", Answer.REVOKED);
            reload(b, Files.readString(directory.resolve("b.conf")));
            await().until(() -> !b.isRunning());
            assertThat(a.isRunning()).isTrue();
        }
    }

    @Test
    void shouldFormAClusterWithoutTheResponderAndWithANodeThatDoesNotStaple() throws Exception {
        PeerTls stolen = PeerTls.with(load(member("b", "", authority.issue("stolen", Answer.REVOKED)))
                .cluster()
                .security()
                .identity()
                .orElseThrow());
        String stapling = member("a", "ocsp { mode: always }", authority.issue("a", Answer.SLOW));
        String plain = member("b", "", authority.issue("b", Answer.SLOW));

        try (Stanchion a = Stanchion.builder().config(stapling).startAsync();
                Stanchion b = Stanchion.builder().config(plain).startAsync()) {
            a.awaitReady();
            b.awaitReady();

            await().untilAsserted(() -> assertThatThrownBy(() -> new AdminCalls(stolen).firstStatus("127.0.0.1", port))
                    .isInstanceOf(IOException.class));
            UnauthenticatedRaftPeer.assertGetsNoAnswer(port + 1, stolen);
            new AdminCalls(stolen).firstStatus("127.0.0.1", port + 2);
        }
    }

    private String member(String id, String ocsp, String certificate) {
        return """
                %s
                listen: "127.0.0.1:-1"
                streaming { dir: "%s", cluster { node_id: %s, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"], tls { %s } } }
                """.formatted(ocsp, directory.resolve(id), id, port, port + 2, authority.tlsEntries(certificate));
    }

    @Test
    void shouldReloadAndStopWhileRenewedLinkCertificatesWaitForTheResponder() throws Exception {
        String text = """
                ocsp { mode: always }
                listen: "127.0.0.1:-1"
                gateway { name: east, listen: "127.0.0.1:%d", tls { FILES } }
                streaming { dir: "%s" }
                """.formatted(port, directory.resolve("data"));
        String first = text.replace("FILES", authority.tlsEntries(authority.issue("renewed", Answer.GOOD)));
        String second = text.replace("FILES", authority.tlsEntries(authority.issue("other", Answer.GOOD)));

        try (Stanchion node = Stanchion.builder().config(first).start()) {
            authority.issue("renewed", Answer.SLOW);
            await().until(() -> authority.requests("renewed") > 0);
            node.internals().orElseThrow().reconfigureLinks(load(second));
        }

        assertThat(Thread.getAllStackTraces().keySet())
                .as("the renewal still waits")
                .anyMatch(thread -> thread.getName().contains("certificate-loader"));
        assertThat(authority.requests("renewed")).isOne();
    }

    private NodeConfig load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("reloaded.conf"), text);
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION, name -> null).load("-c", file.toString()))
                .config();
    }

    private void reload(Stanchion node, String text) throws Exception {
        NodeConfig changed = load(text);
        node.internals().orElseThrow().renewCertificates(changed);
        node.internals().orElseThrow().reconfigureClients(changed);
    }

    private Connection connectWebSocket(SSLContext client) throws Exception {
        return Nats.connect(new Options.Builder()
                .server("wss://127.0.0.1:" + (port + 1))
                .sslContext(client)
                .userInfo("admin", "secret")
                .maxReconnects(0)
                .connectionTimeout(TIMEOUT)
                .build());
    }

    private String page(SSLContext client, String name) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + (port + 2) + "/" + name))
                .build();
        return HttpClient.newBuilder()
                .sslContext(client)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private Stanchion start(String id, int first) throws Exception {
        String text = """
                ocsp { mode: always }
                listen: "127.0.0.1:%d"
                tls { FILES, PEERS, handshake_first: true }
                websocket { listen: "127.0.0.1:%d", tls { FILES, PEERS } }
                https: "127.0.0.1:%d"
                leafnodes { listen: "127.0.0.1:%d", tls { FILES, PEERS, handshake_first: true } }
                cluster { name: east, nats_routes: true, listen: "127.0.0.1:%d", tls { FILES } }
                gateway { name: east, listen: "127.0.0.1:%d", tls { FILES } }
                accounts { SYS { users: [{user: admin, password: secret}] } }
                system_account: SYS
                streaming {
                  dir: "%s"
                  cluster { node_id: %s, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"], tls { FILES } }
                }
                """.formatted(
                        first,
                        first + 1,
                        first + 2,
                        first + 3,
                        first + 4,
                        first + 5,
                        directory.resolve(id),
                        id,
                        port + 6,
                        port + PORTS_PER_NODE + 6)
                .replace("PEERS", "verify: true, ocsp_peer { verify: true, ca_timeout: 60 }")
                .replace("FILES", authority.tlsEntries(authority.issue(id, Answer.GOOD)));
        return Stanchion.builder()
                .configFile(Files.writeString(directory.resolve(id + ".conf"), text))
                .startAsync();
    }
}
