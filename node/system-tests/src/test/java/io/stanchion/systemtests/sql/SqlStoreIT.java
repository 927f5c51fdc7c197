package io.stanchion.systemtests.sql;

import static io.stanchion.systemtests.sql.SqlMirrorIT.publish;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.node.sql.DatabaseServer;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code store: SQL} with a node in this JVM. {@link SqlStoreProcessIT} kills and freezes real processes. */
@Execution(CONCURRENT)
class SqlStoreIT {
    private static TestCluster start(SqlTables tables) throws Exception {
        return TestCluster.start(1, List.of("store: SQL", tables.setting("sql"), "store_limits { max_msgs: 2 }"));
    }

    @Test
    void shouldNeedNothingButTheDatabase() throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(SqlDialect.POSTGRES));
        try (TestCluster cluster = start(tables);
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.awaitLeader();
            StreamingConnection session = clients.open("client", node);
            Received received = new Received();
            session.subscribe(
                    "orders",
                    received,
                    new SubscriptionOptions.Builder()
                            .subscriptionTimeout(TIMEOUT)
                            .durableName("d")
                            .build());
            assertThat(tables.database().count("Subscriptions")).isOne();
            SqlMirrorIT.administer(node, "limit-channel", "\"max_msgs\": 10");
            publish(session, "orders", "a", "b", "c");
            assertThatThrownBy(() -> session.subscribe(
                            "no\0name", received, ClusterTestBase.options().build()))
                    .hasMessageContaining("invalid subject");

            node.stopAbruptly();
            node.loseData();
            restart(cluster, session);
            publish(session, "orders", "d");

            // After a crash, an SQL store may repeat its last deliveries without the flag.
            await().untilAsserted(() -> assertThat(received.textsBySequence()).containsExactly("a", "b", "c", "d"));
            assertThat(tables.messages("orders")).containsExactly("1a", "2b", "3c", "4d");
        }
    }

    private static void restart(TestCluster cluster, StreamingConnection session) {
        await().until(() -> session.getNatsConnection().getStatus() != io.nats.client.Connection.Status.CONNECTED);
        cluster.restart(cluster.nodes().get(0));
        await().until(() -> session.getNatsConnection().getStatus() == io.nats.client.Connection.Status.CONNECTED);
    }

    @Test
    void shouldAcknowledgeAndDeliverOnlyAfterTheCommit() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES);
        try (TestCluster cluster = start(new SqlTables(database));
                StanClients clients = new StanClients(cluster);
                Connection blocker = database.sqlSource().connect();
                Statement statement = blocker.createStatement()) {
            TestNode node = cluster.awaitLeader();
            StreamingConnection session = clients.open("client", node);
            Received received = new Received();
            session.subscribe("orders", received, ClusterTestBase.options().build());
            publish(session, "orders", "a");
            received.awaitTexts("a");
            statement.execute("LOCK TABLE Messages");
            AtomicBoolean isAcknowledged = new AtomicBoolean();

            session.publish("orders", "b".getBytes(UTF_8), (guid, failure) -> isAcknowledged.set(failure == null));

            await().until(() -> database.count("pg_locks WHERE NOT granted AND relation = 'Messages'::regclass") > 0);
            assertThat(node.storedMessages()).isEqualTo(2);
            assertThat(isAcknowledged).isFalse();
            assertThat(received.texts()).containsExactly("a");
            blocker.rollback();
            await().untilTrue(isAcknowledged);
            received.awaitTextsOnceOrMore("a", "b");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefusePublishesWithoutTheDatabaseAndRecover(SqlDialect dialect) throws Exception {
        try (DatabaseServer server = DatabaseServer.start(dialect)) {
            SqlTables tables = new SqlTables(server.newDatabase().createOldSchema());
            try (TestCluster cluster = start(tables);
                    StanClients clients = new StanClients(cluster)) {
                TestNode node = cluster.awaitLeader();
                StreamingConnection session = clients.open("client", node);
                publish(session, "orders", "a");

                server.stop();
                await().until(node::health, reason -> reason.contains("SQL database is unavailable"));
                assertThatThrownBy(() -> publish(session, "orders", "refused"))
                        .hasMessageContaining("SQL database is unavailable");
                server.restart();
                node.awaitReady();

                if (dialect == SqlDialect.MYSQL) {
                    assertThatThrownBy(() -> session.publish("orders", new byte[70_000]))
                            .hasMessageContaining("maximum payload");
                }
                publish(session, "orders", "b");
                assertThat(tables.messages("orders")).containsExactly("1a", "2b");
                assertThat(node.quarantined()).as("restarts").isEmpty();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldUseItsCacheUntilTheDatabaseDiffers(SqlDialect dialect) throws Exception {
        SqlTables tables = new SqlTables(TestDatabase.create(dialect));
        try (TestCluster cluster = start(tables);
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.awaitLeader();
            StreamingConnection session = clients.open("client", node);
            session.subscribe(
                    "orders",
                    new Received(),
                    new SubscriptionOptions.Builder()
                            .subscriptionTimeout(TIMEOUT)
                            .durableName("d")
                            .manualAcks()
                            .build());
            publish(session, "orders", "a", "b");
            await().until(() -> tables.database().count("Subscriptions WHERE lastsent = 2") == 1);
            Path marker = Files.createFile(node.data().resolve("sql-cache/marker"));

            node.stopAbruptly();
            restart(cluster, session);
            publish(session, "orders", "c");
            assertThat(marker).exists();

            node.stopAbruptly();
            tables.database().execute("DELETE FROM Messages WHERE seq = 2");
            restart(cluster, session);
            assertThat(marker).doesNotExist();
            assertThat(node.storedMessages()).isOne();
            publish(session, "orders", "d");
            assertThat(tables.messages("orders")).containsExactly("3c", "4d");
        }
    }
}
