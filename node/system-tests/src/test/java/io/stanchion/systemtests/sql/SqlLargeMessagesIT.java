package io.stanchion.systemtests.sql;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.cli.Main;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.node.sql.DatabaseServer;
import io.stanchion.node.sql.MessageCursor;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.SqlReader;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes the largest messages through every program that reads or writes a database, each in a process with the documented heap. */
@InSuite(Suite.MODES)
class SqlLargeMessagesIT {
    private static final String READY = "Streaming Server is ready";
    private static final String KEY = "a key";
    private static final int LARGEST = (64 << 20) - 200;
    private static final List<Integer> SIZES = List.of(10, LARGEST, LARGEST, 10, (1 << 20) + 1);

    /** A fresh JVM competes for the cores with the clusters of three other test classes. */
    private static final Duration PROCESS_TIMEOUT = TIMEOUT.multipliedBy(3);

    private final int port = LoopbackPorts.free(1);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"POSTGRES, -cfsync=off, AES", "MYSQL, --max-allowed-packet=130M, CHACHA"})
    void shouldStoreLoadExportImportAndMirrorThem(SqlDialect dialect, String option, String cipher) throws Exception {
        try (DatabaseServer databases = DatabaseServer.start(dialect, option)) {
            TestDatabase store = databases.newDatabase();
            TestDatabase exported = databases.newDatabase();
            TestDatabase mirror = databases.newDatabase();
            String first = file("first", "64MB", cipher, "store: SQL, " + new SqlTables(store).setting("sql"));
            String second =
                    file("second", "1MB", cipher, "store: FILE, " + new SqlTables(mirror).setting("sql_mirror"));

            List<String> published;
            try (ChildProcess server = start("2g", "-c", first)) {
                server.awaitOutput(READY, PROCESS_TIMEOUT);
                published = publish();
                assertThat(store.count("Messages")).isEqualTo(SIZES.size());
            }
            Directories.delete(directory.resolve("first"));
            try (ChildProcess server = start("2g", "-c", first)) {
                assertThat(server.awaitOutput(READY, PROCESS_TIMEOUT)).contains("sql: loading");
                awaitOperatorPort(first);
                run(0, "1g", "export", "-c", first, "--sql", exported.source(), "--create-tables");
            }
            try (ChildProcess server = start("512m", "-c", second)) {
                server.awaitOutput(READY, PROCESS_TIMEOUT);
                awaitOperatorPort(second);
                assertThat(run(1, "512m", "import", "--sql", exported.source(), "--check"))
                        .contains("message 2 of channel orders", "set STANCHION_HEAP");
                run(0, "1g", "import", "-c", second, "--sql", exported.source());
                run(0, "1g", "import", "-c", second, "--sql", exported.source(), "--verify");
                SqlMirrorIT.awaitTables().until(() -> mirror.count("Messages") == SIZES.size());
            }
            assertThat(fingerprints(mirror)).isEqualTo(published);
        }
    }

    private String file(String name, String payloadMax, String cipher, String store) throws IOException {
        String text = """
                listen: "127.0.0.1:%d"
                max_payload: %s
                streaming { id: sql, dir: "%s", encryption_key: "%s", encryption_cipher: %s, %s }
                """.formatted(port, payloadMax, directory.resolve(name), KEY, cipher, store);
        return Files.writeString(directory.resolve(name + ".conf"), text).toString();
    }

    private ChildProcess start(String heap, String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                arguments[0].equals("-c") ? "-XX:+UseG1GC" : "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.io.tmpdir=" + directory,
                Main.class.getName());
        command.command().addAll(List.of(arguments));
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        command.environment().put("NATS_STREAMING_ENCRYPTION_KEY", KEY);
        return new ChildProcess(command);
    }

    private String run(int status, String heap, String... arguments) throws IOException, InterruptedException {
        try (ChildProcess command = start(heap, arguments)) {
            return command.awaitExit(status, PROCESS_TIMEOUT);
        }
    }

    private void awaitOperatorPort(String file) {
        await().untilAsserted(() -> run(0, "256m", "channels", "-c", file));
    }

    private List<String> publish() throws Exception {
        List<String> fingerprints = new ArrayList<>();
        Random random = new Random(1);
        try (Connection nats = Nats.connect(new io.nats.client.Options.Builder()
                        .server("nats://127.0.0.1:" + port)
                        .connectionTimeout(TIMEOUT)
                        .errorListener(new ErrorListener() {})
                        .build());
                StreamingConnection session = NatsStreaming.connect(
                        "sql",
                        "client",
                        new Options.Builder()
                                .natsConn(nats)
                                .connectWait(TIMEOUT)
                                .pubAckWait(TIMEOUT)
                                .build())) {
            for (int size : SIZES) {
                byte[] payload = new byte[size];
                random.nextBytes(payload);
                session.publish("orders", payload);
                fingerprints.add(fingerprint(payload));
            }
        }
        return fingerprints;
    }

    private static List<String> fingerprints(TestDatabase database) throws Exception {
        List<String> fingerprints = new ArrayList<>();
        try (SqlReader reader = SqlReader.open(database.sqlSource())) {
            MessageCursor cursor = reader.messages(reader.channels().get(0), KEY);
            for (StoredMessage message = cursor.next(1); message != null; message = cursor.next(1)) {
                fingerprints.add(fingerprint(message.data()));
            }
        }
        return fingerprints;
    }

    private static String fingerprint(byte[] payload) {
        return payload.length + ":" + Arrays.hashCode(payload);
    }
}
