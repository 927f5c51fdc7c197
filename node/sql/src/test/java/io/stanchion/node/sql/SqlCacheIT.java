package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.google.protobuf.ByteString;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.sql.DirectoryLoader.Step;
import io.stanchion.node.sql.MirrorTables.State;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with three messages in the database, and a standby that has loaded them. */
@InSuite(Suite.MODES)
class SqlCacheIT {
    private static final ChannelRow ORDERS = new ChannelRow(1, "orders", 0, 0, 0, 0);
    private static final long ACTIVE = 7;
    private static final long SUCCESSOR = 8;

    @TempDir
    private Path root;

    private TestDatabase database;
    private NodeConfig config;
    private SqlCache cache;

    @BeforeEach
    void followThreeMessages() throws Exception {
        database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        String[] arguments = {
            "-store", "SQL", "-sql_driver", "postgres", "-sql_source", "dbname=unused", "-dir", root.toString()
        };
        config = ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load(arguments)).config();
        cache = new SqlCache(config, database.sqlSource(), new TemporaryCache());
        restore(ACTIVE, 3);
        assertThat(follow(ACTIVE)).isEqualTo(Step.UP_TO_DATE);
    }

    @AfterEach
    void close() throws Exception {
        if (cache != null) {
            cache.close();
        }
    }

    @Test
    void shouldWaitUntilTheActiveServerHasRepairedAnOlderDump() throws Exception {
        database.execute("DELETE FROM Messages");
        assertThat(follow(ACTIVE)).isEqualTo(Step.WAITING);
        restore(ACTIVE, 1);
        assertThat(follow(ACTIVE)).isEqualTo(Step.WAITING);

        restore(ACTIVE, 4);
        database.execute("UPDATE Messages SET data = 'unreadable' WHERE seq <= 3");

        assertThat(follow(ACTIVE)).isEqualTo(Step.UP_TO_DATE);
    }

    @Test
    void shouldSetTheCacheAsideIfAnotherServerContinuesFromAnOlderDump() throws Exception {
        restore(SUCCESSOR, 1);

        assertThat(follow(SUCCESSOR)).isEqualTo(Step.UP_TO_DATE);

        cache.close();
        assertThat(messagesIn(config.streaming().directory())).isOne();
        try (DirectoryStream<Path> kept = Files.newDirectoryStream(root, "sql-cache-quarantined-*")) {
            assertThat(messagesIn(kept.iterator().next())).isEqualTo(3);
        }
    }

    @Test
    void shouldLeaveTheDirectoryOfADeadActiveServerToItsSuccessor() throws Exception {
        loadAndRestart();

        assertThat(cache.tryOpenAsStandby(ACTIVE)).isFalse();

        try (CacheDirectory directory = CacheDirectory.open(config.streaming().directory())) {
            assertThat(directory.isComplete()).isTrue();
        }
        assertThat(cache.tryOpenAsStandby(SUCCESSOR)).isTrue();
    }

    @Test
    void shouldRefuseTheCacheOfAnEarlierBuild() throws Exception {
        loadAndRestart();
        Path identity = Files.writeString(config.streaming().directory().resolve("identity"), "format=1\n");

        assertThatThrownBy(cache::open).hasMessageContaining("was written by an earlier build");
        assertThat(identity).hasContent("format=1");
    }

    @Test
    void shouldReportAFullLoadOnlyIfNothingWasReused() throws Exception {
        assertThat(loadAndRestart()).isFalse();

        cache.open();
        cache.directory().markSuspect();

        assertThat(loadAndRestart()).isTrue();
    }

    @Test
    void shouldNotWaitForAFollowerThatIsStillConnecting() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SqlSource source = SqlSource.parse(
                    "postgres", "host=127.0.0.1 user=u dbname=d sslmode=disable port=" + silent.getLocalPort());
            CacheFollower follower = CacheFollower.start(new SqlCache(config, source, new TemporaryCache()));
            try (Socket unanswered = silent.accept()) {
                assertThat(unanswered.getInputStream().read()).isNotNegative();

                assertTimeout(Duration.ofSeconds(5), follower::close);
            }
        }
    }

    /** Replaces the content with what this origin has written up to the entry {@code last}, with one message in each entry. */
    private void restore(long origin, long last) throws Exception {
        SqlSource source = database.sqlSource();
        try (SqlConnection connection = SqlConnection.openForSnapshots(source, 60_000);
                SqlRowWriter writer = new SqlRowWriter(source, connection.jdbc(), new PayloadEncryption("", false))) {
            MirrorTables tables = new MirrorTables(connection);
            tables.create();
            tables.createHistory();
            connection.update("DELETE FROM Messages");
            connection.update("DELETE FROM StanchionMirror");
            writer.putChannels(List.of(ORDERS));
            for (long sequence = 1; sequence <= last; sequence++) {
                writer.addMessage(ORDERS, sequence, 100 + sequence, ByteString.EMPTY);
            }
            writer.flush();
            long checksum = DatabaseSummary.scan(connection).checksum();
            tables.addState(new State(origin, 1, 1, last, checksum));
            connection.commit();
        }
    }

    private Step follow(long activeOrigin) throws Exception {
        assertThat(cache.tryOpenAsStandby(activeOrigin)).isTrue();
        try (DatabaseSnapshot snapshot = cache.newSnapshot()) {
            Step step;
            do {
                step = cache.follow(snapshot);
            } while (step == Step.BEHIND);
            return step;
        }
    }

    private boolean loadAndRestart() throws Exception {
        try (SqlCache former = cache;
                DatabaseSnapshot snapshot = former.newSnapshot()) {
            cache = new SqlCache(config, database.sqlSource(), new TemporaryCache());
            return former.load(snapshot);
        }
    }

    private static long messagesIn(Path directory) throws Exception {
        return OfflineDatabaseReader.read(
                directory.resolve("db"),
                Encryption.off(),
                null,
                (state, messages) -> state.totals().messages());
    }
}
