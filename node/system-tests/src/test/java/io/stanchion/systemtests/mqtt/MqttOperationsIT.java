package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.command.BackupCommand;
import io.stanchion.node.cli.command.RestoreCommand;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** MQTT with an operator, across a reload, and across a backup. */
@InSuite(Suite.OPERATIONS)
class MqttOperationsIT extends MqttTestBase {
    private static final String BEARER = ",\"bearer_token\":true";

    @Test
    void shouldTakeOnlyABearerJwtAsThePassword() throws Exception {
        TestOperator operator = new TestOperator();
        String account = operator.accountJwt(
                1, ",\"limits\":{\"subs\":-1,\"payload\":-1,\"conn\":-1,\"disk_storage\":-1,\"streams\":2}");
        String trust = "operator: %s\nresolver: MEMORY\nresolver_preload { %s: %s }\n"
                .formatted(operator.operatorJwt(""), operator.accountId(), account);
        try (TestCluster cluster = TestCluster.startWith(TestCluster.LONG_LOGIN_TIMEOUT + SETTINGS + trust, 1)) {
            TestNode node = cluster.awaitLeader();
            int port = portOf(node);
            expectRefusal(port, operator.userJwt(""));
            expectRefusal(port, operator.userJwt(BEARER + ",\"allowed_connection_types\":[\"STANDARD\"]"));
            expectRefusal(port, new TestOperator().userJwt(BEARER));

            String jwt = operator.userJwt(BEARER + ",\"sub\":{\"allow\":[\"a\"]}");
            RawMqttClient reader = subscribed(connect(port, PERSISTENT | LOGIN, "reader", "any", jwt), "a", 1);
            reader.subscribe("b", 1).expect("SUBACK 1 80");
            publish(connect(port, CLEAN | LOGIN, "", "any", jwt), "a", "x", 0);
            reader.expect("a=x q1");
            assertThat(node.page("/connz?auth=1").toString()).contains("reader").doesNotContain(jwt);
        }
    }

    private void expectRefusal(int port, String jwt) throws Exception {
        open(port).connect(CLEAN | LOGIN, "", "any", jwt).expect("CONNACK 5");
    }

    @Test
    void shouldReloadLoginsAtOnceAndOptionsForNewConnections() throws Exception {
        String users = """
                authorization { timeout: 60, users: [
                  {user: kept, password: p, permissions: {subscribe: {deny: "a.before"}}}
                  {user: removed, password: p}
                ] }
                """;
        try (TestCluster cluster = TestCluster.startWith(SETTINGS + users, 1)) {
            TestNode node = cluster.awaitLeader();
            int port = portOf(node);
            RawMqttClient reader = subscribed(connect(port, CLEAN | LOGIN, "", "kept", "p"), "a/+", 1);
            RawMqttClient removed = connect(port, CLEAN | LOGIN, "", "removed", "p");

            node.reload(text -> text.replace("a.before", "a.after")
                    .replace("user: removed", "user: added")
                    .replace("js_api_timeout", "downgrade_qos2_subscribe: true, js_api_timeout"));

            removed.expectEnd();
            subscribed(reader, "b", 2);
            RawMqttClient added = connect(port, CLEAN | LOGIN, "", "added", "p");
            added.subscribe("b", 2).expect("SUBACK 1 01");
            publish(added, "a/after", "x", 0);
            publish(added, "a/before", "x", 0);
            reader.expect("a/before=x q1");
        }
    }

    @Test
    void shouldKeepTheBacklogOfADeniedSubscriptionUntilItIsPermittedAgain() throws Exception {
        String users = """
                no_auth_user: u
                authorization { timeout: 60, users: [{user: u, password: p, permissions: {subscribe: {deny: nothing}}}] }
                """;
        try (TestCluster cluster = TestCluster.startWith(SETTINGS + users, 1)) {
            TestNode node = cluster.awaitLeader();
            int port = portOf(node);
            RawMqttClient device = connect(port, PERSISTENT, "device");
            for (String filter : List.of("a", "b", "marker")) {
                subscribed(device, filter, 1);
            }
            RawMqttClient writer = connect(port, CLEAN, "");
            publish(writer, "a", "sent", 0);
            device.expect("a=sent q1");
            device.disconnect();
            publish(writer, "b", "waiting", 0);
            RawMqttClient online = subscribed(subscribed(connect(port, PERSISTENT, "online"), "a", 1), "marker", 1);

            node.reload(text -> text.replace("deny: nothing", "deny: [a, b]"));
            device = resume(port, "device");
            device.subscribe("a", 1).expect("SUBACK 1 80");
            online.subscribe("b", 1).expect("SUBACK 1 80");
            publish(writer, "a", "later", 0);
            publish(writer, "marker", "x", 0);
            device.send(PUBACK, device.expect("marker=x q1"));
            online.send(PUBACK, online.expect("marker=x q1")).disconnect();

            node.reload(text -> text.replace("deny: [a, b]", "deny: nothing"));
            subscribed(device, "a", 1);
            device.send(PUBACK, device.expect("a=sent q1 dup"));
            device.send(PUBACK, device.expect("a=later q1")).disconnect();
            resume(port, "device").expect("b=waiting q1");
            resume(port, "online").expect("a=later q1");
        }
    }

    @Test
    void shouldRestoreSessionsAndRetainedMessagesFromABackup(@TempDir Path backups) throws Exception {
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 1)) {
            TestNode node = cluster.awaitLeader();
            RawMqttClient reader = subscribed(connect(portOf(node), PERSISTENT, "reader"), "a", 2);
            RawMqttClient writer = connect(portOf(node), PERSISTENT, "writer");
            writer.publish("a", "old", 2, RETAIN, 1).expect("PUBREC 1");
            int id = reader.expect("a=old q2");
            // The port for operators of a single node opens in the background.
            await().untilAsserted(() -> run(new BackupCommand(), backups, node));

            node.stopAbruptly();
            node.loseData();
            run(new RestoreCommand(), backups, node);
            cluster.startAll();
            cluster.awaitReady();

            subscribed(connect(portOf(node), CLEAN, ""), "a", 0).expect("a=old q0 retained");
            writer = resume(portOf(node), "writer");
            writer.publish("a", "old", 2, DUP | RETAIN, 1).expect("PUBREC 1");
            writer.publish("a", "new", 2, 0, 2).expect("PUBREC 2");
            reader = resume(portOf(node), "reader");
            assertThat(reader.expect("a=old q2 dup")).isEqualTo(id);
            reader.expect("a=new q2");
        }
    }

    private static void run(Object command, Path backups, TestNode node) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out);
        int status = new CommandLine(command)
                .setOut(writer)
                .setErr(writer)
                .execute(backups.toString(), "-c", node.file().toString());
        assertThat(status).as(out.toString()).isZero();
    }

    @Test
    void shouldDeliverTheBacklogThatFillsTheStorage() throws Exception {
        String settings = SETTINGS.replace("jetstream {}", "jetstream { max_file_store: 1MB }");
        try (TestCluster cluster = TestCluster.startWith(settings, 1)) {
            int port = portOf(cluster.awaitLeader());
            subscribed(connect(port, PERSISTENT, "reader"), "a", 2).disconnect();
            RawMqttClient writer = connect(port, PERSISTENT, "writer");
            String large = "x".repeat((1 << 20) - 2_000);
            writer.publish("a", large, 2, 0, 1).expect("PUBREC 1");
            String tooMuch = "x".repeat(2_000);
            writer.publish("a", tooMuch, 2, 0, 2).expectEnd();
            open(port).connect(PERSISTENT | WILL, "new", "will", tooMuch).expect("CONNACK 3");
            open(port)
                    .connect(PERSISTENT | WILL, "writer", "will", tooMuch.repeat(3))
                    .expect("CONNACK 3");
            RawMqttClient greedy = open(port);
            greedy.connect(PERSISTENT, "writer").expect(SESSION_PRESENT);
            greedy.subscribe(tooMuch, 0).expectEnd();

            RawMqttClient reader = open(port);
            reader.connect(PERSISTENT | WILL, "reader", "will", tooMuch).expect(SESSION_PRESENT);
            int id = reader.expect("a=" + large + " q2");
            reader.send(PUBREC, id).expect("PUBREL " + id);

            await().untilAsserted(() -> connect(port, PERSISTENT | WILL, "new", "will", tooMuch));
        }
    }

    @Test
    void shouldLeaveAPartOfTheStorageReserveToAnotherAccount() throws Exception {
        String settings = SETTINGS.replace("jetstream {}", "jetstream { max_file_store: 1MB }") + """
                accounts {
                  A { jetstream: enabled, users: [{ user: a, password: p }] }
                  B { jetstream: enabled, users: [{ user: b, password: p }] }
                }
                """;
        int sessions = 1_200;
        String will = "x".repeat(4_000);
        try (TestCluster cluster = TestCluster.startWith(settings, 1)) {
            int port = portOf(cluster.awaitLeader());
            subscribed(connect(port, LOGIN, "reader", "b", "p"), "a", 2).disconnect();
            for (int i = 0; i < sessions; i++) {
                connect(port, LOGIN, "greedy" + i, "a", "p").disconnect();
            }
            String large = "x".repeat(850_000);
            connect(port, LOGIN, "writer", "b", "p")
                    .publish("a", large, 2, 0, 1)
                    .expect("PUBREC 1");
            String answer = SESSION_PRESENT;
            for (int i = 0; i < sessions && answer.equals(SESSION_PRESENT); i++) {
                answer = open(port)
                        .connect(LOGIN | WILL, "greedy" + i, "will", will, "a", "p")
                        .read()
                        .toString();
            }
            assertThat(answer).isEqualTo("CONNACK 3");

            RawMqttClient reader = open(port);
            reader.connect(LOGIN | WILL, "reader", "will", will, "b", "p").expect(SESSION_PRESENT);
            reader.expect("a=" + large + " q2");
        }
    }

    /** Advisory 2026-27 of nats-server. */
    @Test
    void shouldRefuseTheWebSocketPathWhileMqttIsOff() throws Exception {
        String settings = "jetstream {}\nwebsocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: 60 }\n";
        try (TestCluster cluster = TestCluster.startWith(settings, 1)) {
            int port = cluster.awaitLeader().page("/varz").at("/websocket/port").asInt();

            assertThatThrownBy(() -> openWebSocket(port, "/mqtt"))
                    .hasCauseInstanceOf(WebSocketHandshakeException.class);
            openWebSocket(port, "/").abort();
        }
    }

    private static WebSocket openWebSocket(int port, String path) {
        return HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + port + path), new WebSocket.Listener() {})
                .join();
    }
}
