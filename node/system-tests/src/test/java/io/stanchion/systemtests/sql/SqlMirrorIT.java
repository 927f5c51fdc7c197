package io.stanchion.systemtests.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.node.sql.DatabaseServer;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code sql_mirror} on real databases. */
@Execution(CONCURRENT)
@InSuite(Suite.MODES)
class SqlMirrorIT {
    private static final String UP = "stanchion_sql_up 1.0";
    private static final String DOWN = "stanchion_sql_up 0.0";

    @Test
    void shouldFollowMessagesTrimmingDurablesAndRecreatedChannels() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES);
        SqlTables tables = new SqlTables(database);
        try (TestCluster cluster =
                        TestCluster.start(1, List.of(tables.setting("sql_mirror"), "store_limits { max_msgs: 3 }"));
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.awaitLeader();
            StreamingConnection session = clients.open("client", node);
            Received received = new Received();
            Subscription durable = session.subscribe(
                    "orders",
                    received,
                    new SubscriptionOptions.Builder()
                            .durableName("d")
                            .manualAcks()
                            .build());
            session.subscribe("other", new Received());
            publish(session, "orders", "a", "b");
            awaitTables()
                    .untilAsserted(() -> assertThat(tables.messages("orders")).containsExactly("1a", "2b"));
            await().until(() -> database.count("SubsPending WHERE pending = '[1,2]'") == 1);
            received.ackAll();
            await().until(() ->
                    database.count("SubsPending") == 0 && database.count("Subscriptions WHERE lastsent = 2") == 1);
            durable.unsubscribe();
            await().until(() -> database.count("Subscriptions") == 0);

            publish(session, "orders", "c", "d", "e");
            await().untilAsserted(() -> assertThat(tables.messages("orders")).containsExactly("3c", "4d", "5e"));
            administer(node, "purge", "\"all\": true");
            await().until(() -> database.count("Messages") == 0 && database.count("Channels WHERE maxseq = 5") == 1);

            administer(node, "delete-channel", "\"force\": true");
            publish(session, "orders", "new");
            await().untilAsserted(() -> assertThat(tables.messages("orders")).containsExactly("1new"));
            await().until(() -> database.count("Channels") == 2);
            await().untilAsserted(() -> assertThat(node.metrics()).contains(UP, "stanchion_sql_lag_seconds 0.0"));
        }
    }

    @Test
    void shouldMirrorAndExportOffloadedMessagesWhenTheObjectStoreIsBack(@TempDir Path root) throws Exception {
        SqlTables mirror = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        SqlTables exported = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        Path objects = Files.createDirectory(root.resolve("objects"));
        String tiered = "tiered_storage { url: '" + objects + "', local_bytes: 1KB }\n";
        String text = "x".repeat(2_000);
        try (TestCluster cluster = TestCluster.startWith(tiered, 1)) {
            TestNode node = cluster.awaitLeader();
            try (StanClients clients = new StanClients(cluster)) {
                publish(clients.open("first", node), "old", text, "b");
                publish(clients.open("second", node), "local", "a");
            }
            await().until(() -> node.tierMetric("offloaded_bytes") > 0);
            node.stop();
            Path away = Files.move(objects, root.resolve("away"));
            node.start(settings ->
                    tiered + settings.replace("streaming {", "streaming {\n" + mirror.setting("sql_mirror") + "\n"));
            String[] export = {"export", "--sql", exported.database().source(), "--create-tables"};

            awaitTables()
                    .untilAsserted(() -> assertThat(mirror.messages("local")).containsExactly("1a"));
            assertThat(mirror.messages("old")).isEmpty();
            assertThat(SqlTransferIT.run(1, cluster, export)).contains("nothing was exported", "tiered storage");

            Files.move(away, objects);
            await().untilAsserted(() -> assertThat(mirror.messages("old")).containsExactly("1" + text, "2b"));
            SqlTransferIT.run(0, cluster, export);
            assertThat(exported.messages("old")).containsExactly("1" + text, "2b");
        }
    }

    @Test
    void shouldLeaveTheCopyAloneWhenTheNodeHasLostItsData() throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        try (TestCluster cluster = TestCluster.start(1, List.of(tables.setting("sql_mirror")))) {
            TestNode node = cluster.awaitLeader();
            try (StanClients clients = new StanClients(cluster)) {
                publish(clients.open("client", node), "orders", "a");
            }
            awaitTables()
                    .untilAsserted(() -> assertThat(tables.messages("orders")).containsExactly("1a"));
            tables.database()
                    .execute("UPDATE StanchionMirror SET term = 0, logindex = -1"); // as if the new log had passed them
            node.stopAbruptly();
            node.loseData();

            cluster.restart(node);

            await().untilAsserted(() -> assertThat(node.metrics()).contains(DOWN));
            assertThat(tables.messages("orders")).containsExactly("1a");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldBeExactAfterLeaderChangesAndAnOutage(SqlDialect dialect) throws Exception {
        try (DatabaseServer server = DatabaseServer.start(dialect)) {
            SqlTables tables = new SqlTables(server.newDatabase());
            List<String> settings = List.of(tables.setting("sql_mirror"), "store_limits { max_msgs: 30000 }");
            try (TestCluster cluster = TestCluster.start(3, settings);
                    StanClients clients = new StanClients(cluster)) {
                TestNode follower = cluster.awaitFollower();
                StreamingConnection session = clients.open("client", follower);
                session.subscribe(
                        "orders",
                        message -> {},
                        new SubscriptionOptions.Builder().durableName("d").build());
                publish(session, "recreated", "old", "old");
                publishNumbers(session, 1, 25_000);
                TestNode stopped = cluster.stopLeader();
                publishNumbers(session, 25_001, 26_000);
                awaitTables().until(() -> tables.database().count("Messages") == 26_002);
                cluster.restart(stopped);

                server.stop();
                await().untilAsserted(() ->
                        assertThat(cluster.awaitLeader().metrics()).contains(DOWN));
                assertThat(Shell.run(follower, "delete-channel", "--yes", "recreated")
                                .status())
                        .isZero();
                publish(session, "recreated", "x", "y", "z");
                publishNumbers(session, 26_001, 60_000);
                assertThat(cluster.awaitLeader().metrics()).doesNotContain("stanchion_sql_lag_seconds 0.0");
                cluster.transfer(stopped);
                server.restart();

                await().until(() -> tables.database().count("Subscriptions WHERE lastsent = 60000") == 1);
                await().untilAsserted(
                                () -> assertThat(stopped.metrics()).contains(UP, "stanchion_sql_lag_seconds 0.0"));
                List<String> expected = new ArrayList<>();
                for (int i = 30_001; i <= 60_000; i++) {
                    expected.add(i + ":" + i);
                }
                assertThat(tables.messages("orders")).isEqualTo(expected);
                assertThat(tables.messages("recreated")).containsExactly("1x", "2y", "3z");
            }
        }
    }

    /** The mirror creates its tables in the background, and queries fail until then. */
    static ConditionFactory awaitTables() {
        return await().ignoreExceptionsInstanceOf(SQLException.class);
    }

    /** Changes the channel "orders". */
    static void administer(TestNode node, String command, String fields) {
        HttpResponse<String> response = node.post("/api/" + command, "{\"channel\": \"orders\", " + fields + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    static void publish(StreamingConnection session, String channel, String... texts) throws Exception {
        for (String text : texts) {
            session.publish(channel, text.getBytes(UTF_8));
        }
    }

    private static void publishNumbers(StreamingConnection session, int first, int last) throws Exception {
        CountDownLatch acknowledged = new CountDownLatch(last - first + 1);
        for (int i = first; i <= last; i++) {
            session.publish("orders", (":" + i).getBytes(UTF_8), (guid, failure) -> {
                if (failure == null) {
                    acknowledged.countDown();
                }
            });
        }
        await().until(() -> acknowledged.getCount() == 0);
    }
}
