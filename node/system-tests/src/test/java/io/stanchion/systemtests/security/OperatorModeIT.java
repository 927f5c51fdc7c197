package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** A node that knows no users but an operator, and the public Java clients. */
@Execution(CONCURRENT)
class OperatorModeIT {
    private TestOperator operator;
    private TestCluster node;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        operator = new TestOperator();
        node = startNode("");
    }

    private TestCluster startNode(String moreSettings, TestOperator... moreAccounts) throws IOException {
        StringBuilder preload = new StringBuilder(operator.accountId() + ": " + operator.accountJwt());
        for (TestOperator account : moreAccounts) {
            preload.append(", ").append(account.accountId()).append(": ").append(account.accountJwt());
        }
        String settings =
                "operator: " + operator.operatorJwt("") + "\nresolver: MEMORY\nresolver_preload { " + preload + " }\n";
        return TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + settings + moreSettings, 1);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private Connection connect(TestOperator account)
            throws IOException, InterruptedException, GeneralSecurityException {
        return Nats.connect(new Options.Builder()
                .connectionTimeout(TIMEOUT)
                .server("nats://127.0.0.1:" + node.nodes().get(0).clientPort())
                .authHandler(Nats.staticCredentials(account.credentials()))
                .build());
    }

    private StreamingConnection open(Connection connection) throws IOException, InterruptedException {
        return NatsStreaming.connect(
                node.clusterId(),
                "client",
                new io.nats.streaming.Options.Builder()
                        .connectWait(TIMEOUT)
                        .natsConn(connection)
                        .build());
    }

    @Test
    void shouldServeStreamingToTheUsersOfTheAccount() throws Exception {
        try (Connection connection = connect(operator);
                StreamingConnection session = open(connection)) {
            Received received = new Received();
            session.subscribe("channel", received, options().build());
            session.publish("channel", "hello".getBytes(StandardCharsets.UTF_8));
            received.awaitTexts("hello");
        }
    }

    @Test
    void shouldTakeAnUpdateOfAnAccountFromAUserOfTheSystemAccount() throws Exception {
        node.close();
        node = startNode("system_account: " + operator.accountId() + "\n");

        try (Connection connection = connect(operator)) {
            String subject = "$SYS.ACCOUNT." + operator.accountId() + ".CLAIMS.UPDATE";
            byte[] token = operator.accountJwt().getBytes(StandardCharsets.US_ASCII);
            assertThat(connection.request(subject, token, TIMEOUT).getData())
                    .asString(StandardCharsets.UTF_8)
                    .contains("jwt updated");
        }
    }

    @Test
    void shouldCloseASubscriptionWhenAnUpdateOfTheAccountRemovesTheRight() throws Exception {
        TestOperator system = operator.withNewAccount();
        node.close();
        node = startNode("system_account: " + system.accountId() + "\n", system);

        try (Connection admin = connect(system);
                Connection connection = connect(operator);
                StreamingConnection session = open(connection)) {
            allowOnly("orders", 2, admin, connection);
            Received received = subscribe(session, "orders", options().durableName("worker"));
            publish(session, "orders", "1");
            received.awaitTexts("1");

            allowOnly("news", 3, admin, connection);
            publish(session, "orders", "2");

            await().until(() -> node.nodes()
                    .get(0)
                    .page("/streaming/channelsz?channel=orders&subs=1")
                    .at("/subscriptions/0/is_offline")
                    .asBoolean());
            connection.flush(TIMEOUT);
            assertThat(received.texts()).containsExactly("1");
        }
    }

    /** Updates the default permissions of the account, and waits until they apply to the connection. */
    private void allowOnly(String channel, long issuedAt, Connection admin, Connection connection)
            throws InterruptedException {
        String permissions = """
                ,"default_permissions":{"pub":{"allow":[">","$CHANNEL.>"]},"sub":{"allow":["_INBOX.>","$CHANNEL.%s"]}}""".formatted(channel);
        byte[] token = operator.accountJwt(issuedAt, permissions).getBytes(StandardCharsets.US_ASCII);
        admin.request("$SYS.ACCOUNT." + operator.accountId() + ".CLAIMS.UPDATE", token, TIMEOUT);
        await().untilAsserted(() -> assertThat(
                        connection.request("$SYS.REQ.USER.INFO", null, TIMEOUT).getData())
                .asString(StandardCharsets.UTF_8)
                .contains(channel));
    }

    /** Without jnats, which reports a refusal only when its connection timeout has expired. */
    @Test
    void shouldRefuseTheUsersOfAnotherOperator() throws Exception {
        AuthHandler user = Nats.staticCredentials(new TestOperator().credentials());
        try (RawNatsClient client = RawNatsClient.silent(node.nodes().get(0).clientPort())) {
            String nonce = client.nextLine().replaceFirst(".*\"nonce\":\"([^\"]+)\".*", "$1");
            String signature = Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(user.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
            client.send("CONNECT {\"jwt\":\"" + new String(user.getJWT()) + "\",\"sig\":\"" + signature + "\"}");
            assertThat(client.nextLine()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @Test
    void shouldNotLetALocalProcessChangeAnythingOverHttp() {
        assertThat(node.nodes()
                        .get(0)
                        .post("/api/create-channel", "{\"channel\": \"orders\"}")
                        .statusCode())
                .isEqualTo(403);
    }
}
