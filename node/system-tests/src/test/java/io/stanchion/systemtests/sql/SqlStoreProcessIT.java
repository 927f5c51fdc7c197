package io.stanchion.systemtests.sql;

import static io.stanchion.systemtests.sql.SqlMirrorIT.publish;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.node.cli.Main;
import io.stanchion.node.sql.DatabaseServer;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Signals;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code store: SQL} with real processes, ours and nats-streaming-server. */
@InSuite(Suite.MODES)
class SqlStoreProcessIT {
    private static final String READY = "Streaming Server is ready";
    private static final String CAUGHT_UP = "this standby has caught up";

    private final int firstPort = LoopbackPorts.free(2);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldLoseNothingAndReuseNoSequenceWhenKilledUnderLoad(SqlDialect dialect) throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(dialect));
        Path data = directory.resolve("data");
        Path file = file(tables, 0, "dir: \"" + data + "\"");
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        Set<String> delivered = ConcurrentHashMap.newKeySet();
        for (int round = 0; round < 3; round++) {
            ChildProcess server = start(file, READY);
            StreamingConnection session = connect("client" + round, 0);
            session.subscribe(
                    "orders", message -> delivered.add(message.getSequence() + new String(message.getData(), UTF_8)));
            Semaphore window = new Semaphore(2_000);
            for (int i = 0; i < 20_000; i++) {
                String text = ":" + round + "." + i;
                window.acquire();
                session.publish("orders", text.getBytes(UTF_8), (guid, failure) -> {
                    if (failure == null) {
                        acknowledged.add(text);
                    }
                    window.release();
                });
            }
            Signals.send("KILL", server.pid());
            session.getNatsConnection().close();
            if (round == 0) {
                server.awaitExit(137, TIMEOUT);
                Directories.delete(data);
            }
        }
        Directories.delete(data);
        start(file, READY);

        Received replayed = new Received();
        StreamingConnection reader = connect("reader", 0);
        publish(reader, "orders", ":end");
        reader.subscribe(
                "orders",
                replayed,
                new SubscriptionOptions.Builder().deliverAllAvailable().build());
        List<String> stored = tables.messages("orders");
        replayed.awaitCount(stored.size());
        assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(54_000);
        assertThat(new HashSet<>(replayed.texts()).containsAll(acknowledged))
                .as("all acknowledged messages")
                .isTrue();
        assertThat(new HashSet<>(stored).containsAll(delivered))
                .as("all deliveries, with their sequences")
                .isTrue();
        assertThat(stored.get(stored.size() - 1)).isEqualTo(stored.size() + ":end");
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeOverFromAFrozenServerAndFenceIt(SqlDialect dialect) throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(dialect));
        ChildProcess first = start(file(tables, 0, "ft_group: g"), READY);
        ChildProcess second = start(file(tables, 1, "ft_group: g"), "another server holds the lock");
        StreamingConnection left = connect("left", 0);
        publish(left, "orders", "a");

        Signals.send("STOP", first.pid());
        left.publish("orders", "stale".getBytes(UTF_8), (guid, failure) -> {});
        second.awaitOutput(READY);
        Signals.send("CONT", first.pid());

        await().until(() -> !first.isAlive());
        assertThat(first.output()).contains("another server has taken the lock");
        publish(connect("next", 1), "orders", "b");
        assertThat(tables.messages("orders")).containsExactly("1a", "2b");
    }

    @Test
    void shouldKeepSessionAndSubscriptionWhenTheStandbyTakesOver() throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        ChildProcess first = start(file(tables, 0, "ft_group: g"), READY);
        start(file(tables, 1, "ft_group: g"), "another server holds the lock");
        StreamingConnection session = connect("client", 0, 1);
        Received received = new Received();
        session.subscribe("orders", received);
        publish(session, "orders", "a");

        Signals.send("KILL", first.pid());
        Connection nats = session.getNatsConnection();
        await().until(() -> nats.getStatus() == Connection.Status.CONNECTED
                && nats.getServerInfo().getPort() == firstPort + 1);
        publish(session, "orders", "b");

        // After a crash, an SQL store may repeat its last deliveries without the flag.
        await().untilAsserted(() -> assertThat(received.textsBySequence()).containsExactly("a", "b"));
        assertThat(tables.messages("orders")).containsExactly("1a", "2b");
        assertThat(start(file(tables, 0, ""), "in use by another server").awaitExit(1, TIMEOUT))
                .doesNotContain(TestDatabase.PASSWORD);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadNoMessageAgainWhenMembersTakeOverInTurn(SqlDialect dialect) throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(dialect));
        Path withDirectory = file(tables, 0, "ft_group: g, dir: \"" + directory.resolve("data") + "\"");
        ChildProcess first = start(withDirectory, READY);
        publish(connect("first", 0), "orders", "a");
        ChildProcess second = start(file(tables, 1, "ft_group: g"), CAUGHT_UP);
        forbidReading(tables);

        publish(connect("late", 0), "orders", "b");
        Signals.send("TERM", first.pid());
        second.awaitOutput(READY);
        publish(connect("second", 1), "orders", "c");
        ChildProcess third = start(withDirectory, CAUGHT_UP);
        forbidReading(tables);
        Signals.send("KILL", second.pid());

        third.awaitOutput(READY);
        replay(0).awaitTexts("a", "b", "c");
    }

    @Test
    void shouldKeepATemporaryCacheDuringAnOutage() throws Exception {
        DatabaseServer databases = DatabaseServer.start(SqlDialect.POSTGRES);
        opened.push(databases);
        SqlTables tables = new SqlTables(databases.newDatabase());
        ChildProcess server = start(file(tables, 0, "ft_group: g"), READY);
        try (StreamingConnection session = connect("client", 0)) {
            publish(session, "orders", "a");
        }
        forbidReading(tables);

        databases.stop();
        server.awaitOutput("starting again in this process");
        databases.restart();

        await().until(server::output, output -> output.indexOf(READY) < output.lastIndexOf(READY));
        replay(0).awaitTexts("a");
    }

    @Test
    void shouldKeepTheCacheOfAStandbyAsAFileStoreIfTheDatabaseLosesMessages() throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        Path data = directory.resolve("data");
        ChildProcess first = start(file(tables, 0, "ft_group: g"), READY);
        publish(connect("client", 0), "orders", "a", "b");
        ChildProcess second = start(file(tables, 1, "ft_group: g, dir: \"" + data + "\""), CAUGHT_UP);

        tables.database().execute("DELETE FROM Messages WHERE seq = 2");
        Signals.send("KILL", first.pid());
        assertThat(second.awaitOutput(READY)).contains("may be the last copy");

        try (DirectoryStream<Path> kept = Files.newDirectoryStream(data, "sql-cache-quarantined-*")) {
            Path file = file(tables, 0, "dir: \"" + kept.iterator().next() + "\"");
            start(Files.writeString(file, Files.readString(file).replace("store: SQL", "store: FILE")), READY);
        }
        replay(0).awaitTexts("a", "b");
    }

    /** A server that loads one of the present messages fails. */
    private static void forbidReading(SqlTables tables) throws SQLException {
        tables.database().execute("UPDATE Messages SET data = 'unreadable'");
    }

    private Received replay(int member) throws Exception {
        Received received = new Received();
        connect("reader", member)
                .subscribe(
                        "orders",
                        received,
                        new SubscriptionOptions.Builder().deliverAllAvailable().build());
        return received;
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeTurnsWithTheOldServerOnOneFile(SqlDialect dialect) throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(dialect).createOldSchema());
        Path file = file(tables, 0, "encryption_key: \"a key\", dir: \"" + directory.resolve("data") + "\"");
        List<String> texts = List.of("a", "b", "c", "d", "e");
        for (int turn = 0; turn < texts.size() - 1; turn++) {
            ProcessBuilder command =
                    turn % 2 == 0 ? ExternalProgram.NATS_STREAMING_SERVER.command("-c", file.toString()) : ours(file);
            try (ChildProcess server = new ChildProcess(command)) {
                server.awaitOutput(READY);
                try (StreamingConnection session = connect("client", 0)) {
                    Received received = new Received();
                    session.subscribe(
                            "orders",
                            received,
                            new SubscriptionOptions.Builder()
                                    .durableName("d")
                                    .manualAcks()
                                    .build());
                    publish(session, "orders", texts.get(turn));
                    received.awaitTexts(
                            texts.subList(Math.max(0, turn - 1), turn + 1).toArray(String[]::new));
                    if (turn > 0) {
                        received.all().get(0).ack(); // the newest message stays pending
                    }
                    publish(session, "marker", "after the ack");
                }
            }
        }
        assertThat(tables.messages("orders")).hasSize(4).doesNotContain("2b");
    }

    private Path file(SqlTables tables, int member, String settings) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "server", ".conf"), """
                listen: "127.0.0.1:%d"
                streaming {
                  id: sql
                  store: SQL
                  %s
                  %s
                }
                """.formatted(
                        firstPort + member, tables.setting("sql"), settings));
    }

    private ProcessBuilder ours(Path file) {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                Main.class.getName(),
                "-c",
                file.toString());
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return command;
    }

    private ChildProcess start(Path file, String line) throws IOException {
        ChildProcess server = new ChildProcess(ours(file));
        opened.push(server);
        server.awaitOutput(line);
        return server;
    }

    private StreamingConnection connect(String clientId, int... members) throws Exception {
        io.nats.client.Options.Builder options = new io.nats.client.Options.Builder()
                .noRandomize()
                .connectionTimeout(TIMEOUT)
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(50))
                .errorListener(new ErrorListener() {});
        for (int member : members) {
            options.server("nats://127.0.0.1:" + (firstPort + member));
        }
        Connection nats = Nats.connect(options.build());
        opened.push(nats);
        return NatsStreaming.connect(
                "sql",
                clientId,
                new Options.Builder().natsConn(nats).connectWait(TIMEOUT).build());
    }
}
