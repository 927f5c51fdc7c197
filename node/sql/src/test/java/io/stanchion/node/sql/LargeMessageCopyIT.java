package io.stanchion.node.sql;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@InSuite(Suite.MODES)
class LargeMessageCopyIT {
    private static final int DATA_BYTES = 3 << 20;

    private final List<Long> readFromDisk = new ArrayList<>();

    /** As in the store, the channel has references, and the data of each message is a channel of its own. */
    private void read(long channelId, long first, long last, MessageReader.Sink sink) {
        if (channelId >= LargeMessageReference.DATA_ID_MIN) {
            readFromDisk.add(channelId - LargeMessageReference.DATA_ID_MIN);
            sink.onMessage(1, 1, ByteString.copyFrom(new byte[DATA_BYTES]));
            return;
        }
        MessageReader.ReferenceSink references = (MessageReader.ReferenceSink) sink;
        for (long sequence = first; sequence <= last; sequence++) {
            long dataId = LargeMessageReference.DATA_ID_MIN + sequence;
            references.onLargeMessage(sequence, 1, new LargeMessageReference(dataId, DATA_BYTES, ByteString.EMPTY));
        }
    }

    @Test
    void shouldReadOnlyTheLargeMessagesThatFitIntoTheTransaction() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        long smallOnAverage = 1_000;
        ChannelChange wanted = new ChannelChange(
                1,
                "orders",
                1,
                20,
                smallOnAverage,
                0,
                SequenceRanges.EMPTY,
                OwnLimitsProto.getDefaultInstance(),
                Map.of());
        MirroredChannel stored = new MirroredChannel(1, "orders", 1, 0);
        try (SqlConnection connection = SqlConnection.open(database.sqlSource(), TIMEOUT_MILLIS);
                SqlRowWriter rows = new SqlRowWriter(database.sqlSource(), connection.jdbc(), PayloadEncryption.NONE)) {
            MirrorMessageWriter copier = new MirrorMessageWriter(connection, rows, this::read);
            copier.beginTransaction();

            assertThat(copier.copy(wanted, stored)).isFalse();
        }
        assertThat(stored.last).isEqualTo(2);
        assertThat(readFromDisk).containsExactly(1L, 2L);
    }
}
