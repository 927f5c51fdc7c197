package io.stanchion.raftsm.ratis;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Applies the log of a stopped node in memory, to see whether this version can do that. Nothing is stored. Entries that the database contains
 * already are only read.
 */
public final class DryRunReplay {
    private final MachineState state;
    private final LogPosition position;
    private final EntryCipher cipher;
    private long entries;

    /** @param position the last entry that was applied to {@code state} */
    public DryRunReplay(MachineState state, LogPosition position, Encryption encryption) {
        this.state = state;
        this.position = position;
        this.cipher = new EntryCipher(encryption);
    }

    /**
     * To be called for each entry, in the order of the log.
     *
     * @throws IOException if this version can't read or apply it
     */
    public void apply(LogEntryProto entry) throws IOException {
        entries++;
        if (!entry.hasStateMachineLogEntry()) {
            return; // Ratis' own
        }
        try {
            Batch batch = ProposedBatchBuffer.parse(cipher.read(
                    RatisBytes.fromRatis(entry.getStateMachineLogEntry().getLogData())));
            String problem = BatchApplier.check(batch);
            if (!problem.isEmpty()) {
                throw new IllegalStateException(problem);
            }
            if (entry.getIndex() > position.index()) {
                BatchApplier.apply(entry.getTerm(), entry.getIndex(), batch, state);
            }
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            String reason = e instanceof DecryptionException ? " " : " cannot be applied: ";
            throw new IOException("log entry " + entry.getIndex() + reason + e.getMessage(), e);
        }
    }

    /** How many entries were read. */
    public long entries() {
        return entries;
    }
}
