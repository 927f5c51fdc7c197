package io.stanchion.systemtests.sql;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.Message;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.cli.backup.BackupReader;
import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.sql.ChannelRow;
import io.stanchion.node.sql.DatabaseSnapshot;
import io.stanchion.node.sql.DirectoryLoader;
import io.stanchion.node.sql.PayloadEncryption;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.SqlRowMapper;
import io.stanchion.node.sql.SqlRowWriter;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Moves data between Stanchion and the real nats-streaming-server, through real databases. */
@InSuite(Suite.MODES)
@Execution(CONCURRENT)
class SqlTransferIT {
    private static final String KEY = "the key of the old server";

    @TempDir
    private Path root;

    /** Runs a command, and returns its output with single blanks. */
    static String run(int status, TestCluster cluster, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        TestNode node = cluster.nodes().get(0);
        arguments.addAll(List.of("-c", node.file().toString()));
        if (cluster.nodes().size() > 1) {
            arguments.add("--peer=127.0.0.1:" + node.peerPort());
        }
        StringWriter out = new StringWriter();
        CommandLine commands = CommandTree.create().setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
        assertThat(commands.execute(arguments.toArray(String[]::new)))
                .as(out.toString())
                .isEqualTo(status);
        assertThat(out.toString()).doesNotContain(TestDatabase.PASSWORD);
        return out.toString().replaceAll("\\s+", " ");
    }

    /** The port for operators of a single node opens in the background. */
    private static TestCluster startCluster(int nodes, String... settings) throws IOException {
        TestCluster cluster = TestCluster.start(nodes, List.of(settings));
        await().untilAsserted(() -> run(0, cluster, "channels"));
        return cluster;
    }

    /** @param group empty for a plain durable */
    private static Subscription subscribe(StreamingConnection session, String group, Received received)
            throws Exception {
        SubscriptionOptions options = options()
                .durableName("d")
                .deliverAllAvailable()
                .manualAcks()
                .ackWait(Duration.ofHours(1))
                .build();
        return group.isEmpty()
                ? session.subscribe("orders", received, options)
                : session.subscribe("orders", group, received, options);
    }

    /** Lets a durable and a durable queue group receive exactly these messages, acknowledge some, and close. */
    private static List<Message> consume(StreamingConnection session, List<Long> acknowledged, String... expected)
            throws Exception {
        Received received = new Received();
        for (String group : List.of("", "workers")) {
            received = new Received();
            Subscription subscription = subscribe(session, group, received);
            received.awaitTexts(expected);
            for (Message message : received.all()) {
                if (acknowledged.contains(message.getSequence())) {
                    message.ack();
                }
            }
            subscription.close();
        }
        return received.all();
    }

    /** Leaves messages 2 to 6, of which the durables have 2 and 4 pending and have not seen 6, and a channel whose messages have expired. */
    private List<Message> fillWithTheOldServer(TestDatabase database, List<String> more) throws Exception {
        Path limits = Files.writeString(
                root.resolve("old.conf"),
                "store_limits { channels { brief { max_age: \"50ms\" }, orders { max_msgs: 5 } } }");
        List<String> flags = new ArrayList<>(more);
        flags.add("-sc=" + limits);
        try (OldSqlServer old = new OldSqlServer(database.createOldSchema(), flags)) {
            StreamingConnection alice = old.open("alice");
            publish(alice, "brief", "gone");
            for (int i = 1; i <= 5; i++) {
                publish(alice, "orders", "m" + i);
            }
            List<Message> delivered = consume(alice, List.of(1L, 3L, 5L), "m1", "m2", "m3", "m4", "m5");
            publish(alice, "orders", "m6");
            await().until(() -> database.count("Messages") == 5);
            return delivered;
        }
    }

    @Test
    void shouldLetDurablesContinueAfterAnImportAndAgainAfterAnExport() throws Exception {
        moveInAndBack(SqlDialect.POSTGRES, 1, false, "");
    }

    @ParameterizedTest
    @CsvSource({"POSTGRES, 3, true, CHACHA", "MYSQL, 1, true, ''", "MYSQL, 3, false, AES"})
    void shouldDoSoWithEachDatabaseAndEachOptionOfTheOldServer(
            SqlDialect dialect, int nodes, boolean noCaching, String cipher) throws Exception {
        moveInAndBack(dialect, nodes, noCaching, cipher);
    }

    private void moveInAndBack(SqlDialect dialect, int nodes, boolean noCaching, String cipher) throws Exception {
        List<String> flags = new ArrayList<>(List.of("-sql_no_caching=" + noCaching));
        String key = "--encryption-key=" + (cipher.isEmpty() ? "" : KEY);
        if (!cipher.isEmpty()) {
            flags.addAll(List.of("-encrypt", "-encryption_key=" + KEY, "-encryption_cipher=" + cipher));
        }
        TestDatabase source = TestDatabase.create(dialect);
        TestDatabase target = TestDatabase.create(dialect);
        long timestamp = fillWithTheOldServer(source, flags).get(3).getTimestamp();

        try (TestCluster cluster = startCluster(nodes);
                StanClients clients = new StanClients(cluster)) {
            if (!cipher.isEmpty()) {
                assertThat(run(1, cluster, "import", "--sql", source.source()))
                        .contains("look encrypted", "--sql SOURCE1");
                assertThat(run(1, cluster, "import", "--sql", source.source(), "--encryption-key=wrong"))
                        .contains("with this key");
            }
            assertThat(run(0, cluster, "import", "--sql", source.source(), key))
                    .contains("brief 0 - 0", "orders 5 2..6 2");
            run(0, cluster, "import", "--sql", source.source(), key, "--verify");
            StreamingConnection alice = clients.open("alice", cluster.awaitLeader());
            consume(alice, List.of(2L, 6L), "m2", "m4", "m6");
            publish(alice, "orders", "m7");
            run(1, cluster, "import", "--sql", source.source(), key, "--verify");

            String chosen = "--encryption-cipher=" + (cipher.isEmpty() ? "AES" : cipher);
            assertThat(run(1, cluster, "export", "--sql", target.source())).contains("--create-tables");
            assertThat(run(0, cluster, "export", "--sql", target.source(), "--create-tables", key, chosen))
                    .contains("orders 6 2..7 2");
            assertThat(run(1, cluster, "export", "--sql", source.source())).contains("is not empty");
            assertThat(source.count("Messages")).isEqualTo(5);
        }

        try (OldSqlServer old = new OldSqlServer(target, flags)) {
            StreamingConnection alice = old.open("alice");
            List<Message> resumed = consume(alice, List.of(), "m4", "m7");
            assertThat(resumed).extracting(Message::isRedelivered).containsExactly(true, false);
            assertThat(resumed.get(0).getTimestamp()).isEqualTo(timestamp);
            Received brief = ClusterTestBase.subscribe(alice, "brief", options());
            publish(alice, "brief", "new");
            brief.awaitTexts("new");
            assertThat(brief.sequences()).containsExactly(2L);
        }
    }

    @Test
    void shouldExportOneAccountWithoutItsNameAndWithoutTheOthers() throws Exception {
        String accounts = TestCluster.LONG_LOGIN_TIMEOUT + """
                accounts { BILLING { users: [{ user: bob, password: pw }] }, SHOP { users: [{ user: ann, password: pw }] } }
                """;
        TestDatabase target = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        try (TestCluster cluster =
                        TestCluster.startWith(accounts, 1, List.of("account: SHOP, more_accounts: BILLING"));
                StanClients shop = new StanClients(cluster, "ann");
                StanClients billing = new StanClients(cluster, "bob")) {
            publish(shop.open("alice", cluster.awaitLeader()), "orders", "of the shop");
            StreamingConnection alice = billing.open("alice", cluster.awaitLeader());
            publish(alice, "orders", "m1");
            publish(alice, "orders", "m2");
            consume(alice, List.of(1L), "m1", "m2");
            publish(alice, "orders", "m3");
            await().untilAsserted(() -> run(0, cluster, "channels"));

            assertThat(run(0, cluster, "export", "--sql", target.source(), "--account=BILLING"))
                    .contains("orders 3 1..3 2", "its own database: the home account");
        }

        assertThat(target.count("Channels")).isOne();
        try (OldSqlServer old = new OldSqlServer(target, List.of())) {
            consume(old.open("alice"), List.of(), "m2", "m3");
        }
    }

    @Test
    void shouldNotImportAChannelWithMissingOrCorruptRowsUnlessTheOperatorAgrees() throws Exception {
        TestDatabase source = TestDatabase.create(SqlDialect.POSTGRES);
        try (TestCluster cluster = startCluster(1)) {
            assertThat(run(1, cluster, "import", "--sql", source.source())).contains("has no table ServerInfo");
            assertThat(run(2, cluster, "import", source.source())).contains("--sql");
            run(2, cluster, "export", "--sql", "host=db", "password=" + TestDatabase.PASSWORD);
            fillWithTheOldServer(source, List.of());
            source.execute("DELETE FROM Messages WHERE seq = 3", "UPDATE Messages SET data = 'x' WHERE seq = 5");

            assertThat(run(1, cluster, "import", "--sql", source.source()))
                    .contains("message 3 is missing", "--skip-corrupt");
            assertThat(run(0, cluster, "import", "--sql", source.source(), "--skip-corrupt"))
                    .contains("orders 5 2..6 2", "2 messages were missing or corrupt");
        }
    }

    @Test
    void shouldExportABackupOfAnEncryptedNodeCompletelyOrNotAtAll() throws Exception {
        TestDatabase target = TestDatabase.create(SqlDialect.MYSQL).createOldSchema();
        String backups = root.resolve("backups").toString();
        try (TestCluster cluster = startCluster(1, "encrypt: true, encryption_key: \"the key of this cluster\"");
                StanClients clients = new StanClients(cluster)) {
            StreamingConnection alice = clients.open("alice", cluster.awaitLeader());
            publish(alice, "orders", "m1");
            alice.publish("orders", new byte[1_000_000]);
            run(0, cluster, "backup", backups);
            publish(alice, "orders", "later");

            String[] export = {"export", "--sql", target.source(), "--backup", backups, "--not-encrypted"};
            assertThat(run(1, cluster, Arrays.copyOf(export, 5))).contains("--not-encrypted");
            assertThat(run(1, cluster, "export", "--sql", target.source(), "--not-encrypted", "--account=NONE"))
                    .contains("has no channels");
            assertThat(run(1, cluster, export)).contains("nothing was exported", "LONGBLOB");
            target.execute("ALTER TABLE Messages MODIFY data LONGBLOB");
            assertThat(run(0, cluster, export)).contains("orders 2 1..2 0");
        }
    }

    @Test
    void shouldImportAnOldClusterFromTheDatabasesAndRaftLogsOfAMajority() throws Exception {
        TestDatabase a = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        TestDatabase b = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        int port = LoopbackPorts.free(1);
        String url = "nats://127.0.0.1:" + port;
        try (ChildProcess nats =
                new ChildProcess(ExternalProgram.NATS_SERVER.command("-a", "127.0.0.1", "-p", "" + port))) {
            nats.awaitOutput("Server is ready");
            try (ChildProcess nodeA = startOldNode(a, url, "a", "b,c");
                    ChildProcess nodeB = startOldNode(b, url, "b", "a,c");
                    Connection client = NatsConnections.open(url)) {
                Options options = new Options.Builder().natsConn(client).build();
                StreamingConnection alice = await().ignoreExceptions()
                        .until(() -> NatsStreaming.connect(OldSqlServer.CLUSTER, "alice", options), Objects::nonNull);
                publish(alice, "orders", "m1");
                publish(alice, "orders", "m2");
                consume(alice, List.of(1L), "m1", "m2");
                publish(alice, "orders", "m3");
            }
        }
        a.execute("DELETE FROM Messages WHERE seq = 3");
        b.execute("DELETE FROM Messages WHERE seq > 1");

        try (TestCluster cluster = startCluster(1);
                StanClients clients = new StanClients(cluster)) {
            assertThat(run(1, cluster, "import", "--sql", a.source()))
                    .contains("--sql SOURCE1 --sql SOURCE2", "--raft-log LOG2");
            run(
                    0,
                    cluster,
                    "import",
                    "--sql",
                    a.source(),
                    "--sql",
                    b.source(),
                    "--raft-log=" + root.resolve("a") + "," + root.resolve("b"));
            consume(clients.open("alice", cluster.awaitLeader()), List.of(), "m2", "m3");
        }
    }

    private ChildProcess startOldNode(TestDatabase database, String url, String node, String peers) throws IOException {
        return new ChildProcess(OldSqlServer.command(
                database,
                "-ns=" + url,
                "-clustered",
                "-cluster_node_id=" + node,
                "-cluster_peers=" + peers,
                "-cluster_log_path=" + root.resolve(node)));
    }

    private static void restartFrom(TestDatabase database, TestNode node) throws Exception {
        node.stopAbruptly();
        node.loseData();
        NodeConfig config =
                new ConfigLoader(ProgramName.STANCHION).loadAny(node.file().toString());
        try (DatabaseSnapshot snapshot = new DatabaseSnapshot(database.sqlSource(), "");
                DirectoryLoader loader = new DirectoryLoader(config, node.data())) {
            loader.load(snapshot, List.of());
            loader.finish();
        }
        node.start();
        node.awaitReady();
    }

    @Test
    void shouldLetASessionAndItsSubscriptionContinueAfterALoad() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        try (TestCluster cluster = startCluster(1);
                StanClients clients = new StanClients(cluster)) {
            StreamingConnection alice = clients.open("alice", cluster.awaitLeader());
            Received received = ClusterTestBase.subscribe(
                    alice, "orders", options().manualAcks().maxInFlight(1).ackWait(Duration.ofHours(1)));
            publish(alice, "orders", "m1");
            publish(alice, "orders", "m2");
            received.awaitTexts("m1");
            run(0, cluster, "backup", root.toString());
            try (BackupDirectory backups = BackupDirectory.openToRead(root)) {
                BackupReader.read(
                        backups,
                        backups.latest(Instant.MAX),
                        Encryption.off(),
                        null,
                        (state, messages) -> writeWithSession(database, state, messages));
            }

            restartFrom(database, cluster.nodes().get(0));

            received.awaitTexts("m1", "m1");
            received.ackAll();
            received.awaitTexts("m1", "m1", "m2");
            publish(alice, "orders", "m3");
        }
    }

    private static ChannelRow writeWithSession(TestDatabase database, MachineState state, MessageReader messages)
            throws IOException {
        try (java.sql.Connection connection = database.sqlSource().connect();
                SqlRowWriter writer = new SqlRowWriter(database.sqlSource(), connection, PayloadEncryption.NONE)) {
            Channel orders = state.channel("orders");
            ChannelRow row = SqlRowMapper.channel(orders, 1);
            writer.putServerInfo(OldSqlServer.CLUSTER, StanSubjects.DISCOVER_PREFIX);
            writer.putChannels(List.of(row));
            writer.addMessages(row, messages, orders.id(), orders.first(), orders.last());
            writer.putClients(List.of(SqlRowMapper.client(state.session("alice"))));
            writer.putSubscriptions(
                    SqlRowMapper.subscriptions(orders.consumers().iterator().next(), 1, true));
            writer.flush();
            connection.commit();
            return row;
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStartFromADirectoryThatWasLoadedFromTheOldServersDatabase(SqlDialect dialect) throws Exception {
        TestDatabase source = TestDatabase.create(dialect);
        long timestamp = fillWithTheOldServer(source, List.of()).get(1).getTimestamp();
        try (TestCluster cluster = TestCluster.start(1);
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.nodes().get(0);
            restartFrom(source, node);

            StreamingConnection alice = clients.open("alice", node);
            publish(alice, "orders", "m7");
            List<Message> resumed = consume(alice, List.of(), "m2", "m4", "m6", "m7");
            assertThat(resumed).extracting(Message::getSequence).containsExactly(2L, 4L, 6L, 7L);
            assertThat(resumed.get(0).getTimestamp()).isEqualTo(timestamp);
        }
    }
}
