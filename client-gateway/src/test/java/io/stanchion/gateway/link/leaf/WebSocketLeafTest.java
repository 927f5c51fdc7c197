package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.jwt.ScriptedCallout;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Who may link at the port for WebSockets. */
@Execution(ExecutionMode.CONCURRENT)
@InSuite(Suite.LINKS)
class WebSocketLeafTest {
    private static final String REFUSED = "-ERR 'Authorization Violation'";

    @AutoClose
    private final LeafNetwork network = new LeafNetwork();

    private static LeafRemoteBuilder at(String start, TestLeafNode hub) {
        return remote(start + "localhost:" + hub.server().webSocket().port() + "/behind/proxy/");
    }

    private static CompletableFuture<WebSocket> open(TestLeafNode hub, List<String> received) {
        URI url = URI.create("ws://127.0.0.1:" + hub.server().webSocket().port() + "/leafnode");
        return HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(url, new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean isLast) {
                received.add(UTF_8.decode(data).toString());
                socket.request(1);
                return null;
            }
        });
    }

    private static void assertAnswer(TestLeafNode hub, String login, String expected) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        String connect = "CONNECT {'name':'edge'" + login + "}\r\n";
        open(hub, received).get().sendText(connect.replace('\'', '"'), true).get();
        await().untilAsserted(() -> assertThat(String.join("", received)).contains(expected));
    }

    private static Authenticator withGuest(String name) {
        User inside = new User("inside", null, null, Permissions.ALL, Set.of(), "INSIDE");
        User outside = new User("outside", null, null, Permissions.ALL, Set.of(), "OUTSIDE");
        return new Authenticator(List.of(inside, outside), name, TIMEOUT.toMillis());
    }

    private static void assertRefused(TestLeafNode hub) throws Exception {
        assertAnswer(hub, ",'user':'tcp','pass':'p'", REFUSED);
        assertThat(hub.links()).isEmpty();
    }

    @Test
    void shouldRequireTheConnectionTypeForWebSockets() throws Exception {
        User tcp = new User("tcp", Password.of("p"), null, Permissions.ALL, Set.of(ConnectionType.LEAFNODE));
        User web = new User("web", Password.of("p"), null, Permissions.ALL, Set.of(ConnectionType.LEAFNODE_WS));
        TestLeafNode hub = network.webSocketHub(hubConfig(TlsSettings.OFF, tcp, web), TlsSettings.OFF, null);
        assertRefused(hub);

        network.spoke(at("ws://web:p@", hub)).subscribe("a");
        await().until(() -> hub.hasInterest("a"));
    }

    @Test
    void shouldNotBypassTheLoginsOfThePortForWebSockets() throws Exception {
        TestLeafNode hub =
                network.webSocketHub(hubConfig(TlsSettings.OFF), TlsSettings.OFF, users(user("ann", Permissions.ALL)));
        assertRefused(hub);
    }

    @Test
    void shouldNotBypassTheCertificatesOfTheLeafPort(@TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "hub", "localhost");
        TlsSettings mutual = LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.REQUIRED);
        TestLeafNode plain = network.webSocketHub(hubConfig(mutual), TlsSettings.OFF, null);
        assertRefused(plain);

        TestLeafNode verifying = network.webSocketHub(hubConfig(mutual), mutual, null);
        network.spoke(at("wss://", verifying).tls(LeafNetwork.remoteTls(keys))).subscribe("a");
        await().until(() -> verifying.hasInterest("a"));
    }

    @Test
    void shouldUseOnlyTheGuestOfThePortForWebSockets() throws Exception {
        LeafConfig config = hubConfig(TlsSettings.OFF);
        TestLeafNode hub = network.webSocketHub(withGuest("inside"), config, TlsSettings.OFF, withGuest("outside"));

        assertAnswer(hub, ",'user':'inside'", REFUSED);
        assertAnswer(hub, "", "\"remote_account\":\"OUTSIDE\"");
    }

    @Test
    void shouldNotMakeAGuestOfThePortForWebSocketsAnonymous() throws Exception {
        TestLeafNode hub = network.webSocketHub(hubConfig(TlsSettings.OFF), TlsSettings.OFF, withGuest("outside"));
        assertAnswer(hub, "", REFUSED);
    }

    @Test
    void shouldNotBypassTheOcspCheckOfTheLeafPort(@TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "hub", "localhost");
        TlsSettings mutual = LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.REQUIRED);
        TlsSettings checked = LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.REQUIRED, OcspPeerSettings.ON);
        TestLeafNode lax = network.webSocketHub(hubConfig(checked), mutual, null);
        network.spoke(at("wss://", lax).tls(LeafNetwork.remoteTls(keys)));
        await().until(lax::hasRefusedALink);

        TestLeafNode strict = network.webSocketHub(hubConfig(checked), checked, null);
        network.spoke(at("wss://", strict).tls(LeafNetwork.remoteTls(keys))).subscribe("a");
        await().until(() -> strict.hasInterest("a"));
    }

    @Test
    void shouldTellTheAuthCalloutServiceOnlyOfACertificateThatCounts(@TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "hub", "localhost");
        TlsSettings checked = LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.IS_LOGIN, OcspPeerSettings.ON);

        assertThat(calloutClaims(keys, TlsSettings.OFF)).contains("BEGIN CERTIFICATE");
        assertThat(calloutClaims(keys, checked)).doesNotContain("BEGIN CERTIFICATE", "CN=hub");
    }

    private String calloutClaims(TestKeys keys, TlsSettings ofLeafPort) throws Exception {
        TlsSettings mutual = LeafNetwork.serverTls(keys, TlsSettings.ClientCertificate.REQUIRED);
        ScriptedCallout service = new ScriptedCallout();
        var clients = service.authenticator(TIMEOUT.toMillis(), user("CN=hub", Permissions.ALL));
        TestLeafNode hub = network.webSocketHub(clients, hubConfig(ofLeafPort), mutual, null);
        service.listen(hub.router("AUTH"));
        network.spoke(at("wss://", hub).tls(LeafNetwork.remoteTls(keys)));
        return service.next().claims();
    }

    @Test
    void shouldRefuseSpokesWithoutALeafPort() throws Exception {
        TestLeafNode hub = network.webSocketHub(LeafConfig.OFF, TlsSettings.OFF, null);
        assertThat(open(hub, new CopyOnWriteArrayList<>()))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withStackTraceContaining("404");
    }
}
