package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One row that the database refuses, or one read that takes too long, would stop all later messages. */
@InSuite(Suite.MODES)
class MessageCopierIT {
    private TestDatabase database;
    private SqlConnection connection;

    private ColumnLimits connect(SqlDialect dialect) throws Exception {
        database = TestDatabase.create(dialect);
        connection = SqlConnection.open(database.sqlSource(), 0);
        new Schema(connection.source(), connection.jdbc()).create();
        return ColumnLimits.of(connection);
    }

    @AfterEach
    void disconnect() {
        if (connection != null) {
            connection.close();
        }
    }

    /** Commits one transaction for a channel that is small on average, and returns how many messages were read. */
    private int copy(String name, int messages, long messageBytes) throws Exception {
        ByteString zeros = ByteString.copyFrom(new byte[(int) messageBytes]);
        ByteString record = MsgProto.newBuilder().setData(zeros).build().toByteString();
        AtomicInteger read = new AtomicInteger();
        try (SqlRowWriter rows = new SqlRowWriter(connection.source(), connection.jdbc(), PayloadEncryption.NONE)) {
            MirrorMessageWriter copier = new MirrorMessageWriter(connection, rows, (id, first, last, sink) -> {
                for (long sequence = first; sequence <= last; sequence++) {
                    read.incrementAndGet();
                    sink.onMessage(sequence, sequence, record);
                }
            });
            MirroredChannel stored = new MirroredChannel(1, name, 1, 0);
            rows.putChannels(List.of(stored.row()));
            copier.beginTransaction();
            copier.copy(
                    new ChannelChange(
                            1,
                            name,
                            1,
                            messages,
                            messages,
                            0,
                            SequenceRanges.EMPTY,
                            OwnLimitsProto.getDefaultInstance(),
                            Map.of()),
                    stored);
            rows.flush();
            connection.commit();
        }
        return read.get();
    }

    @Test
    void shouldReadNoMoreMessagesThanFitIntoTheTransaction() throws Exception {
        connect(SqlDialect.POSTGRES);

        assertThat(copy("orders", 1_000, 1 << 20)).isEqualTo(4);
        assertThat(database.count("Messages")).isEqualTo(4);
    }

    @Test
    void shouldLeaveOutDeletedMessagesButKeepARowForTheLastSequence() throws Exception {
        connect(SqlDialect.POSTGRES);
        MirroredChannel stored = new MirroredChannel(1, "orders", 1, 0);
        SequenceRanges deleted = SequenceRanges.of(2, 2);

        assertThat(copyWithout(deleted, 4, stored)).containsExactly("1 data", "3 data", "4 data");
        assertThat(copyWithout(deleted.with(4), 4, stored)).containsExactly("1 data", "3 data", "4 ");
        assertThat(copyWithout(deleted.with(4).with(6), 6, stored)).containsExactly("1 data", "3 data", "5 data", "6 ");
        assertThat(DatabaseSummary.scan(connection).checksum()).isEqualTo(stored.checksum());
    }

    /** Returns the sequence and the data of each row afterwards. The messages have a subject and headers, as those of JetStream do. */
    private List<String> copyWithout(SequenceRanges deleted, long lastStored, MirroredChannel stored) throws Exception {
        ByteString record = StreamRecordCursor.of(
                ByteString.copyFromUtf8("orders"), ByteString.copyFromUtf8("headers"), ByteString.copyFromUtf8("data"));
        try (SqlRowWriter rows = new SqlRowWriter(connection.source(), connection.jdbc(), PayloadEncryption.NONE)) {
            MirrorMessageWriter copier = new MirrorMessageWriter(
                    connection,
                    rows,
                    (id, first, last, sink) -> LongStream.rangeClosed(first, last)
                            .filter(sequence -> !deleted.encloses(sequence, sequence))
                            .forEach(sequence -> sink.onMessage(sequence, sequence, record)));
            rows.putChannels(List.of(stored.row()));
            copier.beginTransaction();
            assertThat(copier.copy(
                            new ChannelChange(
                                    1,
                                    "orders",
                                    1,
                                    lastStored,
                                    1,
                                    lastStored,
                                    deleted,
                                    OwnLimitsProto.getDefaultInstance(),
                                    Map.of()),
                            stored))
                    .isTrue();
            rows.flush();
        }
        List<byte[]> rows = new ArrayList<>();
        connection.forEach("SELECT data FROM Messages ORDER BY seq", row -> rows.add(row.getBytes(1)));
        List<String> texts = new ArrayList<>();
        for (byte[] row : rows) {
            MsgProto message = MsgProto.parseFrom(row);
            assertThat(message.getUnknownFields().asMap()).isEmpty();
            texts.add(message.getSequence() + " " + message.getData().toStringUtf8());
        }
        return texts;
    }

    @Test
    void shouldStoreTheLargestMessageThatMariaDbIsSaidToHoldEvenIfEveryByteIsEscaped() throws Exception {
        copy("orders", 1, connect(SqlDialect.MYSQL).messageBytesMax() - 100);

        assertThat(database.count("Messages")).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreTheLongestNameThatTheDatabaseIsSaidToHold(SqlDialect dialect) throws Exception {
        ColumnLimits capacity = connect(dialect);
        Random incompressible = new Random(1);
        StringBuilder name = new StringBuilder();
        while (capacity.canStore(name.toString())) {
            name.append((char) (0x4E00 + incompressible.nextInt(0x5000)));
        }

        copy(name.substring(1), 1, 1);

        assertThat(name.length()).isGreaterThan(300);
        assertThat(database.count("Messages")).isOne();
    }
}
