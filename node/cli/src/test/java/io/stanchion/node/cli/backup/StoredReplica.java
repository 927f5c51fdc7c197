package io.stanchion.node.cli.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.BackupSource;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.ScriptedNode;
import io.stanchion.node.raft.Commands;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** A real database behind a real peer port. The test applies the log entries. */
final class StoredReplica implements BackupSource, AutoCloseable {
    static final String CLUSTER = "orders";
    static final long TERM = 7;

    /** How many parts of files this node still sends before it needs the space on its disk. */
    final AtomicInteger partsLeft = new AtomicInteger(Integer.MAX_VALUE);

    volatile String directoryId = "first disk";
    volatile long foundedNanos = 1;
    private final Encryption encryption;
    private final Store store;
    private final MachineState state;
    private final ScriptedNode node;
    private long index;

    StoredReplica(Path directory) throws IOException {
        this(directory, Encryption.off());
    }

    StoredReplica(Path directory, Encryption encryption) throws IOException {
        this.encryption = encryption;
        store = Store.open(directory, StoreSettings.defaults(), encryption, fault -> {});
        state = store.machine();
        node = ScriptedNode.start(CLUSTER, "a");
        node.onBackup = () -> this;
    }

    /** Stores the session of a new client. */
    void open(String clientId) throws IOException {
        apply(Commands.openSession(clientId));
    }

    /** Stores a message that is large enough for a blob file. The client must have a session. */
    void publishLarge(String clientId) throws IOException {
        ByteString.Output records = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(records);
        out.writeByteArrayNoTag(new byte[4096]);
        out.flush();
        apply(CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel("orders")
                        .addPublishers(PublisherProto.newBuilder()
                                .setClientId(clientId)
                                .setCount(1))
                        .setRecords(records.toByteString()))
                .build());
    }

    private void apply(CommandProto command) throws IOException {
        index++;
        Batch batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(index)
                .addCommands(command)
                .build();
        BatchApplier.apply(TERM, index, batch, state);
        store.applied(state, new LogPosition(TERM, index), batch.getSerializedSize());
        store.flush(state);
        node.status = node.status.toBuilder()
                .setClusterId(CLUSTER)
                .setLeader("a")
                .setAppliedIndex(index)
                .build();
    }

    ClusterBackupClient.Result backUp(Path backups) throws IOException {
        try (BackupDirectory dir = BackupDirectory.openToWrite(backups)) {
            return backUp(dir);
        }
    }

    ClusterBackupClient.Result backUp(BackupDirectory dir) throws IOException {
        return new ClusterBackupClient(dir, new AdminCalls(PeerTls.OFF), "tester", copied -> {})
                .take(
                        new PeerAddress("a", "127.0.0.1", node.port()),
                        node.status,
                        ClusterBackupClient.OpenTest.UNLESS_IN_BUCKET);
    }

    void reportFounding(long nanos) {
        foundedNanos = nanos;
        StatusReply before = node.status;
        node.status = before.toBuilder().setFoundedNanos(nanos).build();
    }

    int port() {
        return node.port();
    }

    @Override
    public Checkpoint newCheckpoint(long atLeastIndex) throws IOException {
        return store.newBackupCheckpoint();
    }

    @Override
    public CheckpointOrigin origin() {
        return CheckpointOrigin.newBuilder()
                .setDataFormat(DataFormat.VERSION)
                .setNodeId("a")
                .setDirectoryId(directoryId)
                .setVersion("1")
                .setFoundedNanos(foundedNanos)
                .setEncrypted(encryption.isOn())
                .setTimeMillis(System.currentTimeMillis())
                .build();
    }

    @Override
    public boolean isDiskShort() {
        return partsLeft.getAndDecrement() <= 0;
    }

    @Override
    public void close() {
        node.close();
        store.close();
    }
}
