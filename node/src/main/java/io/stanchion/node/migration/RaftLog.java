package io.stanchion.node.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.migration.RaftSnapshots.Snapshot;
import io.stanchion.proto.filestore.RaftOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Raft log of a node of a cluster: its newest snapshot that can be read, and all entries behind it. They are numbered without gaps, so a
 * missing one is noticed.
 */
final class RaftLog {
    private static final String FILE = "raft.log";
    private static final int ATTEMPTS = 5;

    private final Path file;
    private final ReadOptions options;
    private final List<String> notes = new ArrayList<>();
    private final @Nullable PayloadCipher cipher;
    private final RaftState state = new RaftState();
    private final String snapshotDamage;
    private final long snapshotIndex;
    private long lastIndex;
    private boolean hasChanged;
    private boolean isKeyRight;

    /** Why the first operation could not be read, until one can be: a wrong key must not pass for damage. */
    private @Nullable IOException refusal;

    private RaftLog(Path file, ReadOptions options) throws IOException {
        this.file = file;
        this.options = options;
        this.cipher = options.passphrase().isEmpty() ? null : PayloadCipher.ofRaftLog(options.passphrase());
        RaftSnapshots snapshots = new RaftSnapshots(file.resolveSibling("snapshots"));
        Snapshot snapshot = snapshots.newest();
        if (snapshot != null) {
            state.restore(snapshot.state());
        }
        this.snapshotDamage = snapshots.damage();
        this.snapshotIndex = snapshot == null ? 0 : snapshot.index();
        this.lastIndex = snapshotIndex;
    }

    /**
     * @param directory what the old server was given with -cluster_log_path, or a folder in it
     * @param notes takes a sentence for each part that is left out
     * @throws IOException with a sentence for the operator
     */
    static RaftState read(Path directory, String clusterId, ReadOptions options, Consumer<String> notes)
            throws IOException {
        Path folder = Files.exists(directory.resolve(FILE)) ? directory : directory.resolve(clusterId);
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) {
            throw new IOException(
                    directory + " holds no Raft log of the cluster " + clusterId + ": there is no file " + file);
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            RaftLog log = new RaftLog(file, options);
            try {
                log.readEntries();
            } catch (IOException e) {
                if (!log.hasChanged) {
                    throw e;
                }
            }
            if (!log.hasChanged) {
                log.notes.forEach(notes);
                return log.state;
            }
        }
        throw new IOException("the old server still writes to " + file + "; stop it first, or move only the messages"
                + " now, with --without-durables");
    }

    private void readEntries() throws IOException {
        try (BoltFile entries = new BoltFile(file, options, notes::add)) {
            try {
                entries.forEach("logs", this::read);
            } finally {
                hasChanged = entries.hasChanged();
            }
        } catch (DamagedFileException e) {
            options.forgive(e, notes::add);
        }
        if (refusal != null) {
            throw refusal;
        } else if (lastIndex == 0 && notes.isEmpty()) {
            options.forgive(new DamagedFileException(file, "there is no entry in it"), notes::add);
        }
    }

    private void read(ByteBuffer key, ByteBuffer value) throws IOException {
        long index = key.remaining() == Long.BYTES
                ? key.slice().order(ByteOrder.BIG_ENDIAN).getLong()
                : 0;
        if (index > 0 && index <= snapshotIndex) {
            return;
        }
        if (index != lastIndex + 1) {
            miss("entry " + (lastIndex + 1) + " is missing"
                    + (snapshotDamage.isEmpty() ? "" : ", and " + snapshotDamage));
        }
        lastIndex = index;
        RaftEntry entry;
        try {
            entry = RaftEntry.parse(value);
        } catch (IOException e) {
            miss("entry " + index + " is damaged");
            return;
        }
        if (entry.index() != index) {
            miss("entry " + index + " is damaged");
        } else if (entry.type() == RaftEntry.COMMAND && !entry.data().isEmpty()) {
            replay(entry.data().toByteArray(), index);
        }
    }

    private void miss(String damage) throws DamagedFileException {
        options.forgive(new DamagedFileException(file, damage), notes::add);
        state.missEntries();
    }

    private void replay(byte[] data, long index) throws IOException {
        boolean looksEncrypted = PayloadCipher.looksEncrypted(data);
        RaftOperation operation;
        try {
            operation = RaftOperation.parseFrom(cipher == null ? data : cipher.decrypt(data));
        } catch (GeneralSecurityException | InvalidProtocolBufferException e) {
            if (looksEncrypted && !isKeyRight && refusal == null) {
                refusal = new IOException(
                        file + ": entry " + index
                                + " cannot be read; if the store is encrypted, is it the key of the old server?",
                        e);
            }
            if (refusal != null && !options.skipsDamaged()) {
                throw refusal;
            }
            miss("entry " + index + " cannot be read");
            return;
        }
        if (looksEncrypted || cipher == null) {
            isKeyRight = true;
            refusal = null;
        }
        state.replay(operation);
    }
}
