package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** {@code stanchion import} converts the sessions and retained messages of a nats-server. */
@InSuite(Suite.REFERENCE)
class MqttImportIT extends MqttTestBase {
    private static final String USERS = """
            no_auth_user: all
            authorization { timeout: 60, users: [{ user: all, password: p }
              { user: device, password: p, permissions: { subscribe: [a, "a.>", plain] } }
              { user: twin, password: p, permissions: { subscribe: [a, "a.>", plain] } }
              { user: other, password: p, permissions: { subscribe: plain } }] }
            """;

    private final int oldPort = LinkedCluster.freePorts(1).get(0);
    private final StringWriter out = new StringWriter();
    private ReferenceServer old;
    private TestCluster cluster;
    private TestNode follower;

    @TempDir
    private Path directory;

    private void start(Version version) throws Exception {
        old = ReferenceServer.start(
                version,
                "old",
                "jetstream { store_dir: '%s' }\nmqtt { %s }\n".formatted(directory, LinkKind.listen(oldPort)));
        cluster = TestCluster.startWith(SETTINGS + USERS, 3);
        follower = cluster.awaitFollower();
    }

    @AfterEach
    void stop() throws Exception {
        old.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldMoveRetainedMessagesAndGiveEachSessionExactlyItsBacklog(Version version) throws Exception {
        start(version);
        subscribed(connect(oldPort, PERSISTENT, "idle"), "a/#", 1).disconnect();
        RawMqttClient device = subscribed(subscribed(connect(oldPort, PERSISTENT, "device"), "a/#", 1), "plain", 0);
        RawMqttClient writer = connect(oldPort, CLEAN, "");
        publish(writer, "a/x", "done", 0);
        device.send(PUBACK, device.expect("a/x=done q1"));
        RawMqttClient late = subscribed(connect(oldPort, PERSISTENT, "late"), "a/x", 1);
        publish(writer, "a/x", "sent", 0);
        for (RawMqttClient reader : List.of(device, late)) {
            reader.expect("a/x=sent q1");
            reader.disconnect();
        }
        publish(writer, "a", "parent", 0);
        publish(writer, "r/gone", "x", RETAIN);
        publish(writer, "r/kept", "x", RETAIN);
        publish(writer, "r/gone", "", RETAIN);
        writer.disconnect();
        connect(oldPort, PERSISTENT, "x".repeat(300)).disconnect();

        assertThat(run(0, "--check")).contains("persistent sessions: 3", "wait for a session: 3", "256 characters: 1");
        run(1, "--verify");
        assertThat(run(0, "--finish")).contains("Stored 2 streams");
        run(0, "--verify");
        run(0, "--finish");

        int port = portOf(follower);
        connect(port, LOGIN, "device", "other", "p");
        device = open(port).connect(LOGIN, "device", "device", "p");
        device.expect(SESSION_PRESENT);
        connect(port, LOGIN, "device", "twin", "p");
        RawMqttClient idle = resume(port, "idle");
        idle.send(PUBACK, idle.expect("a/x=done q1"));
        writer = connect(port, CLEAN, "");
        publish(writer, "a/y", "new", 0);
        for (RawMqttClient reader : List.of(device, idle)) {
            for (String next : List.of("a/x=sent q1", "a=parent q1", "a/y=new q1")) {
                reader.send(PUBACK, reader.expect(next));
            }
        }
        late = resume(port, "late");
        late.send(PUBACK, late.expect("a/x=sent q1"));
        publish(writer, "plain", "x", 0);
        device.expect("plain=x q0");
        subscribed(writer, "r/+", 1).expect("r/kept=x q1 retained");
        idle.flush();
        late.flush();
        // Six sessions and the retained message remain.
        await().until(() -> follower.page("/jsz").path("messages").asInt(), count -> count == 7);
        assertThat(cluster.faults()).isEmpty();
    }

    @Test
    void shouldContinueTheExchangesOfQos2() throws Exception {
        start(Version.LATEST);
        RawMqttClient reader = subscribed(connect(oldPort, PERSISTENT, "reader"), "a", 2);
        RawMqttClient writer = connect(oldPort, PERSISTENT, "writer");
        Future<String> following = CompletableFuture.supplyAsync(() -> run(0, "--finish", "--keep-mqtt-streams"));
        await().until(() -> out.toString().contains("has clients"));
        writer.publish("a", "first", 2, RETAIN, 1).expect("PUBREC 1");
        writer.send(PUBREL, 1).expect("PUBCOMP 1");
        int id = reader.expect("a=first q2");
        reader.send(PUBREC, id).expect("PUBREL " + id);
        writer.publish("a", "held", 2, RETAIN, 2).expect("PUBREC 2");
        reader.disconnect();
        writer.disconnect();

        assertThat(following.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .contains("Stored 7 streams", "without a PUBREL");

        int port = portOf(follower);
        subscribed(connect(port, CLEAN, ""), "a", 0).expect("a=held q0 retained");
        writer = resume(port, "writer");
        writer.publish("a", "held", 2, DUP, 2).expect("PUBREC 2");
        writer.publish("a", "new", 2, 0, 3).expect("PUBREC 3");
        reader = resume(port, "reader");
        reader.expect("PUBREL " + id);
        reader.expect("a=held q2");
        reader.expect("a=new q2");
    }

    private String run(int status, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of(
                "--jetstream",
                "--from",
                "127.0.0.1:" + old.port(),
                "-c",
                follower.file().toString()));
        out.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(out);
        int actual = new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
        assertThat(actual).as(out.toString()).isEqualTo(status);
        return out.toString();
    }
}
