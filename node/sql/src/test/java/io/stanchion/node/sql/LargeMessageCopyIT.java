package io.stanchion.node.sql;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.store.MessageReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LargeMessageCopyIT {
    private static final LargeMessageReference LARGE =
            new LargeMessageReference(LargeMessageReference.DATA_ID_MIN, 3 << 20, ByteString.EMPTY);

    private final List<Long> readFromDisk = new ArrayList<>();

    private void read(long channelId, long first, long last, MessageReader.Sink sink) {
        for (long sequence = first; sequence <= last; sequence++) {
            if (sink instanceof MessageReader.ReferenceSink references) {
                references.onLargeMessage(sequence, 1, LARGE);
            } else {
                readFromDisk.add(sequence);
                sink.onMessage(sequence, 1, LARGE.prefix().concat(ByteString.copyFrom(new byte[LARGE.dataBytes()])));
            }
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
