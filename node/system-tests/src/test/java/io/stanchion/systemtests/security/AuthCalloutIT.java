package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JwtUtils;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A cluster whose logins a service decides. The service uses the public Java client, and is connected to another node than the clients. */
class AuthCalloutIT {
    private static final String CONFIG = MqttTestBase.SETTINGS + """
            accounts { AUTH { users: [{user: auth, password: pw}] }, APP { jetstream: enabled } }
            authorization { timeout: 60, auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
            """;
    private static final String USER = """
            {"type":"user","version":2,"subs":-1,"payload":-1,"pub":{"allow":["$CHANNEL.orders"]},"sub":{"allow":["$CHANNEL.orders"]}}""";

    private NKey issuer;

    @Test
    void shouldBindStreamingSessionsToTheUserThatTheServiceNames() throws Exception {
        issuer = TestOperator.newAccount();
        try (TestCluster cluster =
                        TestCluster.startWith(CONFIG.formatted(TestOperator.id(issuer)), 3, List.of("account: APP"));
                Connection service = connect(cluster.nodes().get(0), "auth", "pw")) {
            Subscription refusals = service.subscribe("$SYS.ACCOUNT.CLIENT.AUTH.ERR");
            service.createDispatcher(request -> service.publish(request.getReplyTo(), decide(request)))
                    .subscribe("$SYS.REQ.USER.AUTH", "auth");
            TestNode second = cluster.nodes().get(1);
            try (Connection ann = connect(second, "anybody", "token-ann");
                    Connection bob = connect(cluster.nodes().get(2), "ann", "token-bob");
                    StreamingConnection session = open(cluster, ann);
                    RawNatsClient intruder = RawNatsClient.silent(second.clientPort())) {
                Received received = subscribe(session, "orders", options());
                assertThatThrownBy(() -> open(cluster, bob)).isInstanceOf(IOException.class);
                assertThatThrownBy(() -> publish(session, "other", "0")).hasMessageContaining("stan: ");

                ann.forceReconnect(); // the next request has another user_nkey
                await().until(() ->
                        ann.getStatistics().getReconnects() > 0 && ann.getStatus() == Connection.Status.CONNECTED);
                publish(session, "orders", "1");
                await().until(() -> received.texts().contains("1"));

                intruder.send("CONNECT {\"user\":\"eve\",\"pass\":\"guess\"}");
                assertThat(refusals.nextMessage(TIMEOUT).getData())
                        .asString(UTF_8)
                        .contains("eve", "unknown token");
            }
            for (String token : List.of("guess", "token-ann")) {
                try (RawMqttClient device = new RawMqttClient(MqttTestBase.portOf(second))) {
                    device.connect(RawMqttClient.CLEAN | RawMqttClient.LOGIN, "device", "anybody", token)
                            .expect(token.equals("guess") ? "CONNACK 5" : "CONNACK 0");
                }
            }
            assertThatANamelessUserResumesItsSession(second);
        }
    }

    private static void assertThatANamelessUserResumesItsSession(TestNode node) throws IOException {
        for (String answer : List.of("CONNACK 0", "CONNACK 256")) {
            try (RawMqttClient device = new RawMqttClient(MqttTestBase.portOf(node))) {
                device.connect(RawMqttClient.LOGIN, "meter", "anybody", "token-")
                        .expect(answer);
                device.disconnect();
            }
        }
    }

    /** The password names the user, as an OIDC token does. */
    private byte[] decide(Message message) {
        JsonValue request = JsonParser.parseUnchecked(JwtUtils.getClaimBody(new String(message.getData(), UTF_8)));
        Map<String, JsonValue> content = request.map.get("nats").map;
        String key = content.get("user_nkey").string;
        String token = content.get("connect_opts").map.get("pass").string;
        String decision = token.startsWith("token-")
                ? "\"jwt\":\"" + issue(key, token.substring("token-".length()), "APP", USER) + '"'
                : "\"error\":\"unknown token\"";
        return issue(
                        key,
                        "",
                        request.map.get("iss").string,
                        "{\"type\":\"authorization_response\",\"version\":2," + decision + "}")
                .getBytes(UTF_8);
    }

    private String issue(String subject, String name, String audience, String content) {
        try {
            return JwtUtils.issueJWT(issuer, subject, name, null, 1, TestOperator.id(issuer), audience, () -> content);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Connection connect(TestNode node, String user, String password)
            throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .connectionTimeout(TIMEOUT)
                .reconnectWait(Duration.ofMillis(10))
                .server("nats://127.0.0.1:" + node.clientPort())
                .userInfo(user, password)
                .build());
    }

    private static StreamingConnection open(TestCluster cluster, Connection connection)
            throws IOException, InterruptedException {
        return NatsStreaming.connect(
                cluster.clusterId(),
                "worker",
                new io.nats.streaming.Options.Builder()
                        .connectWait(TIMEOUT)
                        .natsConn(connection)
                        .build());
    }
}
