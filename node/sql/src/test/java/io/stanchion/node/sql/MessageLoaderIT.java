package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with two runs in both the database and the replica: 1a 2a, and 3b 4b. */
@InSuite(Suite.MODES)
class MessageLoaderIT {
    private static final ChannelRow ORDERS = new ChannelRow(1, "orders", 0, 0, 0, 0);

    @TempDir
    private Path root;

    private TestDatabase database;
    private OfflineReplica replica;
    private long nanos = 100;

    @BeforeEach
    void loadTwoRuns() throws Exception {
        database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        replica = new OfflineReplica(root, Encryption.off());
        replica.setClock(1_000);
        add(1, 2, "a");
        add(3, 4, "b");
        load();
    }

    @AfterEach
    void close() throws Exception {
        if (replica != null) {
            replica.close();
        }
    }

    @Test
    void shouldReadOnlyNewMessagesAndDropTrimmedOnes() throws Exception {
        forbidReadingUpTo(4);
        delete("seq = 1");
        add(5, 5, "c");

        assertThat(loaded()).containsExactly("2a", "3b", "4b", "5c");
    }

    @Test
    void shouldReplaceMessagesWhoseSequencesWereUsedAgain() throws Exception {
        add(5, 5, "large".repeat(300_000));
        add(6, 9, "c");
        load();
        forbidReadingUpTo(2);
        delete("seq >= 4");
        add(4, 7, "x");

        assertThat(loaded()).containsExactly("1a", "2a", "3b", "4x", "5x", "6x", "7x");
        assertThat(replica.state().largeMessages().all()).isEmpty();
        assertThat(replica.state().totals().bytes()).isEqualTo(7 * 4);
    }

    @Test
    void shouldTruncateARunThatWasPartlyTrimmed() throws Exception {
        add(5, 7, "c");
        load();
        delete("seq <= 5");
        load();
        delete("seq = 7");

        assertThat(loaded()).containsExactly("6c");
    }

    @Test
    void shouldReplaceAChannelThatWasCreatedAgain() throws Exception {
        delete("TRUE");
        add(1, 4, "x");

        assertThat(loaded()).containsExactly("1x", "2x", "3x", "4x");
    }

    @Test
    void shouldLoadMessagesAgainThatOnlyTheReplicaHasTrimmed() throws Exception {
        replica.state().channel("orders").purge(3, replica.newEffectCollector());
        replica.endEntry();

        assertThat(loaded()).containsExactly("1a", "2a", "3b", "4b");
    }

    @Test
    void shouldFollowAChannelThatIsEmptiedAndDeleted() throws Exception {
        delete("TRUE");
        database.execute("UPDATE Channels SET maxseq = 8");
        assertThat(loaded()).isEmpty();
        assertThat(replica.state().channel("orders").last()).isEqualTo(8);

        add(9, 9, "c");
        assertThat(loaded()).containsExactly("9c");

        database.execute("UPDATE Channels SET deleted = TRUE");
        load();
        assertThat(replica.state().channels()).isEmpty();
    }

    @Test
    void shouldRecognizeAMessageWhoseTimestampWasAdjusted() throws Exception {
        nanos = 0;
        add(5, 5, "c");
        load();
        forbidReadingUpTo(5);
        add(6, 6, "d");

        assertThat(loaded()).endsWith("4b", "5c", "6d");
    }

    @Test
    void shouldContinueAfterTheTimeWasUpAndAfterAFailure() throws Exception {
        add(5, 4_500, "c");
        add(4_502, 4_502, "e");
        int[] checks = {0};
        assertThat(load(() -> ++checks[0] > 1)).isFalse();
        forbidReadingUpTo(2_000);
        assertThatThrownBy(this::loaded).hasMessageContaining("lacks message 4501");
        forbidReadingUpTo(4_000);
        add(4_501, 4_501, "d");

        assertThat(loaded()).hasSize(4_502).endsWith("4500c", "4501d", "4502e");
    }

    @Test
    void shouldLoadTheSmallestBacklogFirst() throws Exception {
        add(5, 9, "c");
        add(new ChannelRow(2, "quiet", 0, 0, 0, 0), 1, 1, "q");
        int[] checks = {0};

        assertThat(load(() -> ++checks[0] > 1)).isFalse();

        assertThat(replica.state().channel("quiet").last()).isOne();
    }

    private void add(long first, long last, String text) throws Exception {
        add(ORDERS, first, last, text);
    }

    private void add(ChannelRow channel, long first, long last, String text) throws Exception {
        ByteString record = MsgProto.newBuilder()
                .setData(ByteString.copyFromUtf8(text))
                .build()
                .toByteString();
        nanos++;
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer =
                        new SqlRowWriter(database.sqlSource(), connection, new PayloadEncryption("", false))) {
            writer.putChannels(List.of(channel));
            for (long sequence = first; sequence <= last; sequence++) {
                writer.addMessage(channel, sequence, nanos, record);
            }
            writer.flush();
            connection.commit();
        }
    }

    private void delete(String condition) throws Exception {
        database.execute("DELETE FROM Messages WHERE " + condition);
    }

    private void forbidReadingUpTo(long sequence) throws Exception {
        database.execute("UPDATE Messages SET data = 'unreadable' WHERE seq <= " + sequence);
    }

    private void load() throws Exception {
        assertThat(load(() -> false)).isTrue();
    }

    private boolean load(BooleanSupplier isTimeUp) throws Exception {
        try (DatabaseSnapshot snapshot = new DatabaseSnapshot(database.sqlSource(), "")) {
            MessageLoader loader = new MessageLoader(replica, snapshot);
            loader.replaceOvertrimmed();
            return loader.load(isTimeUp);
        }
    }

    /** Loads, and returns each message on disk as its sequence and its text. */
    private List<String> loaded() throws Exception {
        load();
        replica.close();
        OfflineDatabaseReader.readAll(root.resolve("db"), Encryption.off());
        List<String> texts = new ArrayList<>();
        OfflineDatabaseReader.read(root.resolve("db"), Encryption.off(), null, (state, messages) -> {
            Channel orders = state.channel("orders");
            messages.read(
                    orders.id(),
                    1,
                    orders.last(),
                    (sequence, timestampNanos, record) ->
                            texts.add(sequence + record.substring(2).toStringUtf8()));
            return state;
        });
        replica = new OfflineReplica(root, Encryption.off());
        return texts;
    }
}
