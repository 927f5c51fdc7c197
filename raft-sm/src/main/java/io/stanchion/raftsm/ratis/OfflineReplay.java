package io.stanchion.raftsm.ratis;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.command.CommandCursor;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.version.NewerVersionException;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Applies the log of a stopped node to a copy of its state. Entries that the state contains already are only read. */
public final class OfflineReplay {
    private final MachineState state;
    private final @Nullable Store store;
    private final List<RefusalMark> marks;
    private final EntryCipher cipher;
    private LogPosition position;
    private long entries;

    /**
     * A replay in memory.
     *
     * @param position the last entry that was applied to {@code state}
     */
    public OfflineReplay(MachineState state, LogPosition position, Encryption encryption, List<RefusalMark> marks) {
        this(state, null, position, encryption, marks);
    }

    /** A replay into a database. */
    public OfflineReplay(Store store, Encryption encryption, List<RefusalMark> marks) {
        this(store.machine(), store, store.position(), encryption, marks);
    }

    private OfflineReplay(
            MachineState state,
            @Nullable Store store,
            LogPosition position,
            Encryption encryption,
            List<RefusalMark> marks) {
        this.state = state;
        this.store = store;
        this.marks = marks;
        this.position = position;
        this.cipher = new EntryCipher(encryption);
    }

    /**
     * To be called for each entry, in the order of the log.
     *
     * @throws IOException if this version can't read or apply it. If apply has thrown, the cause is an {@link ApplyException}
     */
    public void apply(LogEntryProto entry) throws IOException {
        entries++;
        if (entry.getIndex() > position.index() + 1) {
            throw new IOException("the entries " + (position.index() + 1) + " to " + (entry.getIndex() - 1)
                    + " are neither in the database nor in the log");
        }
        boolean isNew = entry.getIndex() > position.index();
        if (isNew) {
            position = new LogPosition(entry.getTerm(), entry.getIndex());
        }
        if (!entry.hasStateMachineLogEntry()) {
            if (store != null) {
                store.skipped(position);
            }
            return; // Ratis' own
        }
        try {
            Batch batch = ProposedBatchBuffer.parse(cipher.read(
                    RatisBytes.fromRatis(entry.getStateMachineLogEntry().getLogData())));
            String problem = BatchApplier.check(batch);
            if (!problem.isEmpty()) {
                throw new IllegalStateException(problem);
            }
            if (isNew) {
                apply(batch, entry.getSerializedSize());
            }
        } catch (ApplyException e) {
            throw new IOException("can't apply " + e.getMessage() + ": " + e.getCause(), e);
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            String reason = e instanceof DecryptionException ? " " : " cannot be applied: ";
            throw new IOException("log entry " + entry.getIndex() + reason + e.getMessage(), e);
        }
    }

    private void apply(Batch batch, int bytes) {
        CommandCursor cursor = new CommandCursor(position.term(), position.index(), marks, state);
        try {
            BatchApplier.apply(position.term(), position.index(), batch, state, cursor, BatchApplier.UNTIMED);
            if (store != null) {
                store.applied(state, position, bytes);
            }
        } catch (DecryptionException | NewerVersionException | UncheckedIOException | OutOfMemoryError e) {
            throw e;
        } catch (RuntimeException | Error e) {
            if (CorruptionClassifier.isCorruption(e)) {
                throw e;
            }
            throw cursor.failure(e);
        }
        // Nobody listens, and events refer to their entries.
        state.streams().drainEvents();
        state.comparison().drain();
    }

    /** How many entries were read. */
    public long entries() {
        return entries;
    }
}
