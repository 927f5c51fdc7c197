package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.command.Command;
import io.stanchion.raftsm.command.EntryMetadata;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * A database to which entries are applied without a Raft log, in a term of their own. One thread at a time uses it, but an interrupted load may
 * close it during {@link #append}.
 */
final class OfflineReplica implements ImportBatcher.Log, AutoCloseable {
    /** No node has this ID. */
    private static final String GATEWAY = "offline load";

    private final Path root;
    private final Encryption encryption;
    private Store store;
    private boolean isOpen = true;
    private long term;
    private long index;
    private long batches;

    /** Opens or creates {@code root/db}. */
    OfflineReplica(Path root, Encryption encryption) throws IOException {
        this.root = root;
        this.encryption = encryption;
        store = open(root, encryption);
        term = store.position().term() + 1;
        index = Math.max(0, store.position().index());
    }

    private static Store open(Path root, Encryption encryption) throws IOException {
        return Store.open(root, StoreSettings.defaults(), encryption, fault -> {}); // the flush fails, too
    }

    /** Sets the time of the following entries. Imported timestamps cannot be later. As on a leader, a step begins a new term. */
    void setClock(long timeNanos) {
        if (Math.abs(timeNanos - state().clockNanos()) > ClockSteps.SKEW_NANOS_MAX) {
            term++;
            batches = 0;
        }
        state().advanceClock(term, timeNanos);
    }

    @Override
    public synchronized List<ReplyProto> append(List<CommandProto> commands) throws IOException {
        Batch batch = Batch.newBuilder()
                .setGateway(GATEWAY)
                .setIncarnation(term)
                .setNumber(++batches)
                .setTimeNanos(state().clockNanos())
                .addAllCommands(commands)
                .build();
        ByteString reply = BatchApplier.apply(term, ++index, batch, state()).reply();
        store.applied(state(), new LogPosition(term, index), batch.getSerializedSize());
        return BatchReply.parseFrom(reply).getRepliesList();
    }

    /** Applies a command as an entry of its own. */
    void apply(Command command) {
        command.apply(new EntryMetadata(term, index + 1, state().clockNanos()), state());
        endEntry();
    }

    /** For changes that no command makes. Call {@link #endEntry} after them. */
    MachineState state() {
        return store.machine();
    }

    EffectCollector newEffectCollector() {
        return state().effectCollector(term, state().clockNanos());
    }

    void endEntry() {
        store.applied(state(), new LogPosition(term, ++index), 0);
    }

    /** Requires a stored message. */
    long timestampNanos(Channel channel, long sequence) {
        return Objects.requireNonNull(store.runs().runAt(channel.id(), sequence), "a stored message is missing")
                .timestampNanos();
    }

    OfflineDatabaseReader.Content content() {
        return OfflineDatabaseReader.Content.of(state(), store.position());
    }

    /** Makes the store forget the runs that it has in memory. Replaces the {@link #state}. */
    synchronized void reopen() throws IOException {
        close();
        store = open(root, encryption);
        isOpen = true;
    }

    /** Returns when everything is on disk. */
    @Override
    public synchronized void close() throws IOException {
        if (isOpen) {
            isOpen = false;
            store.close(state());
        }
    }
}
