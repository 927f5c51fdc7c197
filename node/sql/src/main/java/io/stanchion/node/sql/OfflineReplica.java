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
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A new database to which entries are applied without a Raft log, all at one time. No limits are set. One thread at a time uses it. */
final class OfflineReplica implements ImportBatcher.Log, AutoCloseable {
    private static final long TERM = 1;

    /** No node has this ID. */
    private static final String GATEWAY = "offline load";

    private final Store store;
    private final MachineState state;
    private final long timeNanos;
    private long index;
    private long batches;

    /** @param timeNanos of all entries; imported timestamps cannot be later */
    OfflineReplica(Path root, Encryption encryption, long timeNanos) throws IOException {
        store = Store.open(root, StoreSettings.defaults(), encryption, fault -> {}); // the flush fails, too
        state = store.machine();
        this.timeNanos = state.advanceClock(TERM, timeNanos);
    }

    @Override
    public List<ReplyProto> append(List<CommandProto> commands) throws IOException {
        Batch batch = Batch.newBuilder()
                .setGateway(GATEWAY)
                .setIncarnation(1)
                .setNumber(++batches)
                .setTimeNanos(timeNanos)
                .addAllCommands(commands)
                .build();
        ByteString reply = BatchApplier.apply(TERM, ++index, batch, state).reply();
        store.applied(state, new LogPosition(TERM, index), batch.getSerializedSize());
        return BatchReply.parseFrom(reply).getRepliesList();
    }

    /** Applies a command as an entry of its own. */
    void apply(Command command) {
        command.apply(new EntryMetadata(TERM, ++index, timeNanos), state);
        store.applied(state, new LogPosition(TERM, index), 0);
    }

    /** For changes that no command makes. They are stored by {@link #finish}. */
    MachineState state() {
        return state;
    }

    EffectCollector newEffectCollector() {
        return state.effectCollector(TERM, timeNanos);
    }

    /** Returns when everything is on disk. */
    OfflineDatabaseReader.Content finish() throws IOException {
        LogPosition end = new LogPosition(TERM, ++index);
        store.applied(state, end, 0);
        store.flush(state);
        return OfflineDatabaseReader.Content.of(state, end);
    }

    @Override
    public void close() {
        store.close();
    }
}
