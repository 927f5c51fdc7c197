package io.stanchion.systemtests.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.command.BackupCommand;
import io.stanchion.node.cli.command.RestoreCommand;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** A database or a node goes back to an older state, and the other one has the last copy of later messages. */
@InSuite(Suite.MODES)
class SqlRestoreIT {
    private static final List<String> TABLES =
            List.of("Channels", "Messages", "Clients", "StanchionMirror", "StanchionChannels", "StanchionHistory");

    @TempDir
    private Path elsewhere;

    private SqlTables tables;
    private TestCluster cluster;
    private TestNode node;

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheCacheAsAFileStoreAfterAnOlderDumpWasRestored(SqlDialect dialect) throws Exception {
        startStore(dialect);
        dump();
        node.stopAbruptly();
        startIn(node.data());
        publish("orders", "b", "c");
        node.stopAbruptly();

        restoreDump();
        startIn(node.data());

        assertThat(node.storedMessages()).isOne();
        assertThat(keptCaches()).hasSize(1);
        String kept = keptCaches().get(0).toString();
        node.stopAbruptly();
        node.start(text -> text.replace(node.data().toString(), kept)
                .replace("store: SQL", "store: FILE")
                .replace(tables.setting("sql"), ""));
        node.awaitReady();
        assertThat(node.storedMessages()).isEqualTo(3);
    }

    @Test
    void shouldKeepTheCacheOnlyIfAnotherServerHasContinuedFromAnOlderState() throws Exception {
        startStore(SqlDialect.POSTGRES);
        node.stopAbruptly();
        letAnotherServerPublish("b");
        assertThat(keptCaches()).isEmpty();

        dump();
        publish("orders", "c");
        node.stopAbruptly();
        restoreDump();
        letAnotherServerPublish("x", "y");

        assertThat(keptCaches()).hasSize(1);
    }

    @Test
    void shouldKeepTheCacheIfTheDatabaseHasAGap() throws Exception {
        startStore(SqlDialect.POSTGRES);
        publish("orders", "b", "c");
        node.stopAbruptly();
        startIn(elsewhere);
        publish("orders", "d", "e");
        node.stopAbruptly();
        tables.database().execute("DELETE FROM Messages WHERE seq = 4");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(node::start).hasMessageContaining("lacks message 4");
            assertThat(keptCaches()).hasSize(1);
        }
    }

    @Test
    void shouldReuseTheMessagesOfACacheWithoutAStamp() throws Exception {
        startStore(SqlDialect.POSTGRES);
        publish("orders", "b", "c");
        tables.database().execute("DELETE FROM Messages WHERE seq = 2");

        restartWithout("stamp"); // as after a reboot

        assertThat(node.storedMessages()).isEqualTo(3);
    }

    @Test
    void shouldLoadEverythingIfTheCacheIsDamaged() throws Exception {
        startStore(SqlDialect.POSTGRES);

        restartWithout("stamp", "db/CURRENT");

        assertThat(node.storedMessages()).isOne();
        assertThat(keptCaches()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX) // elsewhere no cache is reused
    void shouldKeepACacheWithoutAPositionOnlyOnceAndOnlyIfItCannotBeReused() throws Exception {
        startStore(SqlDialect.POSTGRES);
        restartWithout("position");
        assertThat(keptCaches()).isEmpty();

        restartWithout("position", "stamp");
        restartWithout("stamp");

        assertThat(keptCaches()).hasSize(1);
    }

    private void restartWithout(String... cacheFiles) throws IOException {
        node.stopAbruptly();
        for (String file : cacheFiles) {
            Files.deleteIfExists(node.data().resolve("sql-cache").resolve(file));
        }
        startIn(node.data());
    }

    @Test
    void shouldLeaveNoGapWhenADumpIsRestoredUnderTheRunningServer() throws Exception {
        startStore(SqlDialect.POSTGRES);
        dump();
        publish("orders", "b");

        restoreDump();
        publish("orders", "c");

        assertThat(tables.messages("orders")).containsExactly("1a", "2b", "3c");
    }

    @Test
    void shouldLeaveTheMirrorAloneAfterTheNodeWasRestoredFromABackup() throws Exception {
        start(SqlDialect.POSTGRES, "FILE", "sql_mirror");
        await().until(() -> run(new BackupCommand()) == 0); // the admin port opens in the background
        publish("later", "b");
        SqlMirrorIT.awaitTables().until(() -> tables.database().count("Messages") == 2);
        node.stopAbruptly();
        node.loseData();
        tables.database()
                .execute("UPDATE StanchionMirror SET term = 0, logindex = -1"); // as if the new log had passed them

        assertThat(run(new RestoreCommand())).isZero();
        startIn(node.data());

        await().untilAsserted(() -> assertThat(node.metrics()).contains("stanchion_sql_up 0.0"));
        assertThat(tables.messages("later")).containsExactly("1b");
    }

    private int run(Object backupOrRestore) {
        return new CommandLine(backupOrRestore)
                .execute(elsewhere.toString(), "-c", node.file().toString());
    }

    private void startStore(SqlDialect dialect) throws Exception {
        start(dialect, "SQL", "sql");
    }

    /** Leaves the message "a" in the channel "orders". */
    private void start(SqlDialect dialect, String store, String block) throws Exception {
        tables = new SqlTables(TestDatabase.create(dialect));
        cluster = TestCluster.start(1, List.of("store: " + store, tables.setting(block)));
        node = cluster.awaitLeader();
        publish("orders", "a");
    }

    private void startIn(Path directory) {
        node.start(text -> text.replace(node.data().toString(), directory.toString()));
        node.awaitReady();
    }

    /** Afterwards the first server runs again. */
    private void letAnotherServerPublish(String... texts) throws Exception {
        startIn(elsewhere);
        publish("orders", texts);
        node.stopAbruptly();
        startIn(node.data());
    }

    private void publish(String channel, String... texts) throws Exception {
        try (StanClients clients = new StanClients(cluster)) {
            SqlMirrorIT.publish(clients.open("client", node), channel, texts);
        }
    }

    private void dump() throws SQLException {
        for (String table : TABLES) {
            tables.database().execute("CREATE TABLE Dumped" + table + " AS SELECT * FROM " + table);
        }
    }

    private void restoreDump() throws SQLException {
        List<String> statements = new ArrayList<>(List.of("BEGIN"));
        for (String table : TABLES) {
            statements.add("DELETE FROM " + table);
            statements.add("INSERT INTO " + table + " SELECT * FROM Dumped" + table);
        }
        statements.add("COMMIT");
        tables.database().execute(statements.toArray(String[]::new));
    }

    private List<Path> keptCaches() throws IOException {
        try (Stream<Path> files = Files.list(node.data())) {
            return files.filter(file -> file.getFileName().toString().startsWith("sql-cache-quarantined-"))
                    .toList();
        }
    }
}
