package io.stanchion.node.cli.importer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.cli.importer.OldRaftSnapshots.Snapshot;
import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.proto.filestore.RaftOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Raft log of a node of a cluster: its newest snapshot that can be read, and all entries after it. They are numbered without
 * gaps, so a missing one is noticed.
 */
final class RaftLog {
    /** As in an election of Raft: the log whose last entry has the later term is newer; if the terms are equal, the longer one. */
    static final Comparator<RaftLog> OLDEST_FIRST =
            Comparator.<RaftLog>comparingLong(log -> log.lastTerm).thenComparingLong(log -> log.lastIndex);

    private static final String FILE = "raft.log";
    private static final int ATTEMPTS = 5;

    private final Path file;
    private final ReadOptions options;
    private final List<String> notes = new ArrayList<>();
    private final @Nullable PayloadCipher cipher;
    private final OldLogReplay state = new OldLogReplay();
    private final String snapshotCorruption;
    private final long snapshotIndex;

    /** Which channels the directory of this node holds, with their IDs. */
    private final Map<String, Long> storedChannels = new HashMap<>();

    private Set<String> voters = Set.of();
    private long lastIndex;
    private long lastTerm;
    private @Nullable Logged lastOperation;
    private boolean hasChanged;
    private boolean isKeyRight;

    /** Why the first operation could not be read, until one can be: a wrong key must not be mistaken for corruption. */
    private @Nullable IOException refusal;

    /** An operation with its position in the log. */
    record Logged(long index, long term, RaftOperation operation) {}

    private RaftLog(Path file, ReadOptions options) throws IOException {
        this.file = file;
        this.options = options;
        this.cipher = options.passphrase().isEmpty() ? null : PayloadCipher.ofRaftLog(options.passphrase());
        OldRaftSnapshots snapshots = new OldRaftSnapshots(file.resolveSibling("snapshots"));
        Snapshot snapshot = snapshots.newest();
        if (snapshot != null) {
            state.restore(snapshot.state());
            voters = snapshot.voters();
            lastTerm = snapshot.term();
        }
        this.snapshotCorruption = snapshots.corruption();
        this.snapshotIndex = snapshot == null ? 0 : snapshot.index();
        this.lastIndex = snapshotIndex;
    }

    /**
     * @param directory the old server's -cluster_log_path, or a subdirectory of it
     * @param notes receives a sentence for each part that is left out
     * @throws IOException with a sentence for the operator
     */
    static RaftLog read(Path directory, String clusterId, ReadOptions options, Consumer<String> notes)
            throws IOException {
        Path dir = Files.exists(directory.resolve(FILE)) ? directory : directory.resolve(clusterId);
        Path file = dir.resolve(FILE);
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
                return log;
            }
        }
        throw new IOException("the old server still writes to " + file + "; stop it first, or move only the messages"
                + " now: leave out --raft-log, and use --single-node --without-durables");
    }

    private void readEntries() throws IOException {
        try (BoltFile entries = new BoltFile(file, options, notes::add)) {
            try {
                entries.forEach("logs", this::read);
                entries.forEach("channels", this::readChannelId);
            } finally {
                hasChanged = entries.hasChanged();
            }
        } catch (CorruptFileException e) {
            options.skipOrThrow(e, notes::add);
        }
        state.endTerm();
        if (refusal != null) {
            throw refusal;
        } else if (lastIndex == 0 && notes.isEmpty()) {
            options.skipOrThrow(new CorruptFileException(file, "there is no entry in it"), notes::add);
        }
    }

    private void readChannelId(ByteBuffer name, ByteBuffer id) {
        storedChannels.put(
                StandardCharsets.UTF_8.decode(name).toString(),
                id.order(ByteOrder.BIG_ENDIAN).getLong(0));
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
                    + (snapshotCorruption.isEmpty() ? "" : ", and " + snapshotCorruption));
        }
        lastIndex = index;
        OldRaftEntry entry;
        try {
            entry = OldRaftEntry.parse(value);
            if (entry.type() == OldRaftEntry.CONFIGURATION) {
                voters = entry.voters();
            }
        } catch (IOException e) {
            miss("entry " + index + " is corrupt");
            return;
        }
        if (entry.index() != index) {
            miss("entry " + index + " is corrupt");
            return;
        }
        if (entry.term() != lastTerm) {
            state.endTerm();
        }
        lastTerm = entry.term();
        if (entry.type() == OldRaftEntry.COMMAND && !entry.data().isEmpty()) {
            replay(entry.data().toByteArray(), index);
        }
    }

    private void miss(String corruption) throws CorruptFileException {
        options.skipOrThrow(new CorruptFileException(file, corruption), notes::add);
        state.missEntries();
    }

    private void replay(byte[] data, long index) throws IOException {
        boolean looksEncrypted = PayloadCipher.looksEncrypted(data);
        RaftOperation operation;
        try {
            operation = decode(data);
        } catch (GeneralSecurityException | InvalidProtocolBufferException e) {
            if (looksEncrypted && !isKeyRight && refusal == null) {
                refusal = new IOException(
                        file + ": entry " + index
                                + " cannot be read; if the store is encrypted, is it the key of the old server?",
                        e);
            }
            if (refusal != null && !options.skipsCorrupt()) {
                throw refusal;
            }
            miss("entry " + index + " cannot be read");
            return;
        }
        if (looksEncrypted || cipher == null) {
            isKeyRight = true;
            refusal = null;
        }
        lastOperation = new Logged(index, lastTerm, operation);
        state.replay(operation, index);
    }

    private RaftOperation decode(byte[] data) throws GeneralSecurityException, InvalidProtocolBufferException {
        return RaftOperation.parseFrom(cipher == null ? data : cipher.decrypt(data));
    }

    // Answers

    Path file() {
        return file;
    }

    boolean isEncrypted() {
        return cipher != null;
    }

    /** The state after the last entry, whether or not this node has applied it. */
    OldLogReplay state() {
        return state;
    }

    /** The node IDs of the voting members after the last entry. */
    Set<String> voters() {
        return voters;
    }

    /** The ID of the channel of this name in the directory of this node; 0 if it is not recorded, null if the log does not know the channel. */
    @Nullable
    Long storedChannelId(String channel) {
        Long id = storedChannels.get(channel);
        return id == null && state.channel(channel) != null ? Long.valueOf(0) : id;
    }

    /** Whether both logs have different entries with the same index and term. Within one cluster, that is impossible. */
    boolean contradicts(RaftLog other) throws IOException {
        Logged theirs = other.lastOperation;
        if (theirs == null) {
            return false;
        }
        try (BoltFile entries = open()) {
            Logged ours = read(entries, theirs.index);
            return ours != null && ours.term == theirs.term && !ours.equals(theirs);
        } catch (CorruptFileException e) {
            return false; // this corruption was skipped when the log was read
        }
    }

    /** Opens the file for {@link #read(BoltFile, long)}. */
    BoltFile open() throws IOException {
        return new BoltFile(file, options, note -> {});
    }

    /** Reads one entry again. Returns null if it is not in the log, or holds no operation. */
    @Nullable
    Logged read(BoltFile entries, long index) throws IOException {
        ByteBuffer value = entries.get("logs", ByteBuffer.allocate(Long.BYTES).putLong(0, index));
        try {
            OldRaftEntry entry = value == null ? null : OldRaftEntry.parse(value);
            return entry == null || entry.type() != OldRaftEntry.COMMAND
                    ? null
                    : new Logged(index, entry.term(), decode(entry.data().toByteArray()));
        } catch (GeneralSecurityException | IOException e) {
            options.skipOrThrow(new CorruptFileException(file, "entry " + index + " cannot be read"), note -> {});
            return null;
        }
    }
}
