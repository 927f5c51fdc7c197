package io.stanchion.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;

final class OfflineReplayTest {
    private final Batches batches = new Batches();
    private final MachineState state = new MemoryStore().restore();
    private final OfflineReplay replay = new OfflineReplay(state, new LogPosition(1, 0), Encryption.off(), List.of());

    @Test
    void shouldApplyEachBatchOfAMergedEntry() throws IOException {
        replay.apply(merged(batches.tick(), batches.tick()));

        Batch early = batches.tick().toBuilder().setNumber(9).build();
        BatchReply reply =
                BatchReply.parseFrom(BatchApplier.apply(1, 2, early, state).reply());
        assertThat(reply.getExpectedNumber()).isEqualTo(3);
    }

    @Test
    void shouldReportAMalformedBatchInAMergedEntry() {
        LogEntryProto entry = merged(batches.tick(), Batch.getDefaultInstance());

        assertThatIOException()
                .isThrownBy(() -> replay.apply(entry))
                .withMessage("log entry 1 cannot be applied: a batch without a gateway");
    }

    private static LogEntryProto merged(Batch... parts) {
        Batch content = Batch.newBuilder().addAllMerged(List.of(parts)).build();
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(1)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(RatisBytes.toRatis(content.toByteString())))
                .build();
    }
}
