package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.LogMessageExtractor;
import io.stanchion.raftsm.ratis.RaftConfigurationFile;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;

/**
 * Builds a usable log from a damaged one. An entry with one wrong bit is repaired, and an entry that the database contains is not needed.
 * The new log ends before the first other entry that is unreadable, because later entries refer to the sequences which that one has
 * assigned. Nothing is deleted: the old files move to {@code salvaged-<time>/}. For one use by one thread.
 */
public final class LogSalvage {
    static final String DIRECTORY_PREFIX = "salvaged-";

    private final DataDirectory data;
    private final LogPosition database;
    private LogPosition end;
    private long highestTerm;
    private long skipped;
    private long repaired;
    private @Nullable LogEntryProto configuration;

    /**
     * @param last index of the last entry that the node has now
     * @param confirmed index of the last entry that it is known to have had
     * @param repaired entries that had one wrong bit
     * @param skipped readable entries behind the first unreadable one
     * @param original the directory with the old files
     */
    public record Result(long last, long confirmed, long repaired, long skipped, Path original) {}

    /** Receives the messages of a log. */
    @FunctionalInterface
    public interface MessageSink {
        void accept(LogMessageExtractor.Published message) throws IOException;
    }

    /** @param database the last entry in the database; {@link LogPosition#NONE} if it must be built again from the log */
    public LogSalvage(DataDirectory data, LogPosition database) {
        this.data = data;
        this.database = database;
        this.end = database;
        this.highestTerm = Math.max(database.term(), data.marks().committed().term());
    }

    /**
     * Reads the messages of all entries that are intact or can be repaired.
     *
     * @param root a data directory, or one of its directories with quarantined or salvaged data
     */
    public static void readMessages(Path root, Encryption encryption, MessageSink sink) throws IOException {
        LogMessageExtractor messages = new LogMessageExtractor(encryption);
        for (LogSegmentFile segment : RaftLogStartupCheck.segments(RaftLogStartupCheck.requireCurrent(root))) {
            segment.readPastDamage((bytes, entry) -> {
                for (LogMessageExtractor.Published message : messages.read(bytes.parse(entry))) {
                    sink.accept(message);
                }
            });
        }
    }

    /** Opens the existing directory of a stopped node, whatever its ID is. */
    public static DataDirectory open(Path root, Encryption encryption) throws IOException {
        return DataDirectory.open(
                root,
                DataDirectory.clusterOf(root),
                NodeIdentityFile.read(root, "", "").owner().nodeId(),
                encryption,
                System.currentTimeMillis());
    }

    /** Replaces the log. It is in doubt afterwards, so a member of a cluster gets what is missing from the other nodes. */
    public Result run() throws IOException {
        Path old = RaftLogStartupCheck.requireCurrent(data.root());
        Path work = data.root().resolve(DIRECTORY_PREFIX + "log" + AtomicFileWriter.NEXT);
        try {
            Directories.delete(work); // of an interrupted attempt
            build(old, Files.createDirectories(work.resolve(data.raft().relativize(old))));
            long confirmed = data.marks().confirmed();
            return new Result(end.index(), confirmed, repaired, skipped, replaceLog(work));
        } finally {
            Directories.delete(work);
        }
    }

    private void build(Path old, Path target) throws IOException {
        for (LogSegmentFile segment : RaftLogStartupCheck.segments(old)) {
            long first = end.index() + 1;
            ByteArrayOutputStream kept = new ByteArrayOutputStream();
            repaired += segment.readPastDamage((bytes, entry) -> keep(bytes, entry, kept));
            if (kept.size() > 0) {
                LogSegmentFile.write(target, first, end.index(), kept);
            }
        }
        if (end.equals(LogPosition.NONE)) {
            throw new IOException(
                    "the database in " + data.root()
                            + " cannot be used, and the log lacks its first entry; restore a backup, and read the later messages with \"stanchion recover messages\"");
        }
        RaftLogStartupCheck.writeVote(target, Math.max(highestTerm, termIn(old)), data.raftId());
        LogEntryProto members = configuration != null
                ? configuration
                : LogEntryProto.newBuilder()
                        .setTerm(database.term())
                        .setIndex(database.index())
                        .setConfigurationEntry(membersIn(old))
                        .build();
        if (members.getConfigurationEntry().getPeersCount() > 0) {
            new RaftConfigurationFile(target).write(members);
        }
        Directories.sync(target);
    }

    private void keep(LogSegmentScanner bytes, LogSegmentScanner.Frame entry, ByteArrayOutputStream kept)
            throws IOException {
        LogPosition position = entry.position();
        highestTerm = Math.max(highestTerm, position.term());
        if (position.index() == end.index() + 1 && position.fitsWith(end)) {
            bytes.copy(entry, kept);
            end = position;
        } else if (position.index() > end.index()) {
            skipped++;
            return;
        }
        LogEntryProto parsed = bytes.parse(entry);
        if (parsed.hasConfigurationEntry()) {
            configuration = parsed;
        }
    }

    private RaftConfigurationProto membersIn(Path directory) throws IOException {
        try {
            return RaftLogStartupCheck.readConfiguration(directory);
        } catch (CorruptDataException e) {
            byte[] content = RaftLogStartupCheck.readAll(directory.resolve(RaftConfigurationFile.NAME));
            LogEntryProto entry = RaftConfigurationFile.repair(content).orElseThrow(() -> e);
            repaired++;
            return entry.getConfigurationEntry();
        }
    }

    private static long termIn(Path directory) throws IOException {
        try {
            return RaftLogStartupCheck.term(directory, true);
        } catch (CorruptDataException e) {
            return 0; // the entries and the other nodes know the term
        }
    }

    private Path replaceLog(Path work) throws IOException {
        Path root = data.root();
        Path original =
                Files.createDirectory(root.resolve(DIRECTORY_PREFIX + QuarantineDirectory.TIME.format(Instant.now())));
        data.markForQuarantine("\"stanchion recover salvage\" was interrupted; the old files are in " + original);
        if (database.equals(LogPosition.NONE) && Files.exists(DataDirectory.databaseIn(root))) {
            FileOperations.rename(DataDirectory.databaseIn(root), DataDirectory.databaseIn(original));
        }
        Store.checkpointStaging(root, Encryption.off())
                .recordAccepted(database.index()); // the new log begins behind it
        FileOperations.rename(data.raft(), DataDirectory.logIn(original));
        FileOperations.rename(work, data.raft());
        RefusedCommandsFile.moveIfCorrupt(root, original);
        FileOperations.syncDirectory(original);
        data.marks().clear();
        data.marks().commit(database);
        data.marks().putInDoubt(Doubt.damage("it was salvaged"));
        data.log().accept();
        data.clearQuarantineMark();
        return original;
    }
}
