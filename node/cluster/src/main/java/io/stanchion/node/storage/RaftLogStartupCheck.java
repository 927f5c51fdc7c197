package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.RaftConfigurationFile;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.util.ProtoUtils;

/**
 * Checks the files of Ratis before Ratis starts. Ratis itself would start with an unreadable vote or a shortened log as if this node had
 * never voted or acknowledged anything.
 */
public final class RaftLogStartupCheck {
    private static final String METADATA = "raft-meta";
    private static final long NONE = -1;

    /** The text of EIO in libc, which is all that Java passes on. The launcher sets the locale, so it is in English. */
    private static final String BAD_SECTOR = "Input/output error";

    private RaftLogStartupCheck() {}

    /**
     * The extent of a log.
     *
     * @param first index of the first entry; 0 if there is none
     * @param last index of the last entry; -1 if there is none
     * @param lastTerm term of the last entry; 0 if there is none
     * @param term the highest term that this node has seen; 0 if none
     */
    public record LogRange(long first, long last, long lastTerm, long term) {
        static final LogRange NOTHING = new LogRange(0, NONE, 0, 0);

        public LogPosition end() {
            return new LogPosition(lastTerm, last);
        }

        /** No entry and no vote: this is the first start, or the disk has lost everything. */
        public boolean isNothing() {
            return equals(NOTHING);
        }
    }

    /** Decides about the unreadable end of the open segment. */
    @FunctionalInterface
    interface TailCheck {
        /** Returns if the end may be cut off. */
        void beforeCut(Path segment, LogSegmentFile.Content readable) throws IOException;
    }

    /**
     * Reads the whole log, and cuts off an incomplete entry at its end.
     *
     * @param raft the directory of Ratis
     * @throws CorruptDataException if something is missing or corrupt
     */
    public static LogRange read(Path raft) throws IOException {
        return read(raft, (segment, readable) -> {
            if (readable.isDamaged()) {
                throw new CorruptDataException(readable.problem());
            }
        });
    }

    /** As {@link #read(Path)}, but an incomplete entry counts as corrupt, so nothing is cut off. */
    public static LogRange readUnchanged(Path raft) throws IOException {
        return read(raft, (segment, readable) -> {
            throw new CorruptDataException(readable.problem());
        });
    }

    static LogRange read(Path raft, TailCheck tailCheck) throws IOException {
        Optional<Path> current = current(raft);
        if (current.isEmpty()) {
            return LogRange.NOTHING;
        }
        Path directory = current.get();
        List<LogSegmentFile> segments = segments(directory);
        long term = term(directory, segments.isEmpty());
        readConfiguration(directory); // checks that it can be read
        long next = segments.isEmpty() ? 0 : segments.get(0).start();
        long first = next;
        long lastTerm = 0;
        for (LogSegmentFile segment : segments) {
            if (segment.start() != next) {
                throw new CorruptDataException(
                        "the Raft log in " + directory + " lacks the entries " + next + " to " + (segment.start() - 1));
            }
            LogSegmentFile.Content content = segment.isOpen() ? readOpen(segment, tailCheck) : segment.read();
            next = content.last() + 1;
            lastTerm = Math.max(lastTerm, content.lastTerm());
        }
        if (lastTerm > term) {
            throw new CorruptDataException(directory.resolve(METADATA)
                    + " is older than the log beside it: its term is " + term + ", the log's " + lastTerm);
        }
        return new LogRange(first, next - 1, lastTerm, term);
    }

    private static LogSegmentFile.Content readOpen(LogSegmentFile segment, TailCheck tailCheck) throws IOException {
        LogSegmentFile.Content content = segment.readToFirstProblem((bytes, entry) -> {});
        if (!content.problem().isEmpty()) {
            tailCheck.beforeCut(segment.path(), content);
        }
        segment.keepOnly(content);
        return content;
    }

    /**
     * Whether the file with the term and the vote exists. Ratis writes it when it first starts, so a log that has this file and
     * {@link LogRange#isNothing is nothing} was not lost: its node was stopped before the first election.
     */
    public static boolean hasMetadata(Path raft) throws IOException {
        return current(raft)
                .filter(directory -> Files.exists(directory.resolve(METADATA)))
                .isPresent();
    }

    /** Replaces the term and the vote in the directory of a group. Ratis must not be running. */
    static void writeVote(Path directory, long term, String votedFor) throws IOException {
        Properties vote = new Properties();
        vote.setProperty("term", Long.toString(term));
        vote.setProperty("votedFor", votedFor);
        StringWriter text = new StringWriter();
        vote.store(text, null);
        AtomicFileWriter.replace(directory.resolve(METADATA), text.toString());
    }

    /** The directory of the Raft group, of which there is one. */
    static Optional<Path> current(Path raft) throws IOException {
        if (!Files.isDirectory(raft)) {
            return Optional.empty();
        }
        return FileOperations.list(raft).stream()
                .map(group -> group.resolve("current"))
                .filter(Files::isDirectory)
                .findFirst();
    }

    /** As {@link #current}, given a data directory. */
    static Path requireCurrent(Path root) throws IOException {
        return current(DataDirectory.logIn(root)).orElseThrow(() -> new IOException(root + " has no Raft log"));
    }

    /** The segments that Ratis no longer writes to. */
    static List<LogSegmentFile> closedSegments(Path raft) throws IOException {
        Optional<Path> current = current(raft);
        return current.isEmpty()
                ? List.of()
                : segments(current.get()).stream()
                        .filter(segment -> !segment.isOpen())
                        .toList();
    }

    /** The segment that Ratis writes to, if there is one. */
    static List<LogSegmentFile> openSegments(Path raft) throws IOException {
        Optional<Path> current = current(raft);
        return current.isEmpty()
                ? List.of()
                : segments(current.get()).stream()
                        .filter(LogSegmentFile::isOpen)
                        .toList();
    }

    /** Deletes all entries, but not the vote and the members. */
    static void deleteSegments(Path raft) throws IOException {
        Optional<Path> current = current(raft);
        if (current.isPresent()) {
            for (LogSegmentFile segment : segments(current.get())) {
                Files.delete(segment.path());
            }
        }
    }

    static List<LogSegmentFile> segments(Path current) throws IOException {
        return FileOperations.list(current).stream()
                .map(LogSegmentFile::of)
                .flatMap(Optional::stream)
                .sorted(Comparator.comparingLong(LogSegmentFile::start))
                .toList();
    }

    static long term(Path directory, boolean isNew) throws IOException {
        Path file = directory.resolve(METADATA);
        if (!Files.exists(file)) {
            if (isNew) {
                return 0;
            }
            throw new CorruptDataException(file + " is missing");
        }
        Properties stored = new Properties();
        try {
            stored.load(new StringReader(textOf(readAll(file))));
            if (!stored.containsKey("votedFor")) {
                throw new CorruptDataException(file + " does not say whom this node has voted for");
            }
            return Long.parseLong(stored.getProperty("term", ""));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new CorruptDataException(file + " does not hold a term and a vote", e);
        }
    }

    private static String textOf(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }

    /**
     * The content of a file.
     *
     * @throws CorruptDataException if the disk reports a read error twice; a single one can come from a cable or a network
     */
    static byte[] readAll(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            if (!isBadSector(e)) {
                throw e;
            }
        }
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            if (isBadSector(e)) {
                throw new CorruptDataException(file + " can't be read from the disk: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private static boolean isBadSector(IOException failure) {
        return BAD_SECTOR.equals(failure.getMessage());
    }

    /**
     * The members after the last change that was applied here; empty if there was none.
     *
     * @param raft the directory of Ratis
     */
    public static List<GroupMember> members(Path raft) throws IOException {
        Optional<Path> current = current(raft);
        return current.isEmpty()
                ? List.of()
                : readConfiguration(current.get()).getPeersList().stream()
                        .map(ProtoUtils::toRaftPeer)
                        .map(GroupMember::of)
                        .toList();
    }

    static RaftConfigurationProto readConfiguration(Path directory) throws IOException {
        Path file = directory.resolve(RaftConfigurationFile.NAME);
        if (!Files.exists(file)) {
            return RaftConfigurationProto.getDefaultInstance();
        }
        return RaftConfigurationFile.parse(readAll(file))
                .orElseThrow(() -> new CorruptDataException(file + " does not hold the members of the group"))
                .getConfigurationEntry();
    }

    /**
     * Checks that this log and the database fit together.
     *
     * @param position index of the last entry in the database
     * @param isInstalled whether the database was copied from another node and not changed since, so that it may be ahead of the log
     * @throws CorruptDataException if entries are missing between the database and the log, or at the end of the log
     */
    public static void compare(LogRange log, long position, boolean isInstalled) throws CorruptDataException {
        if (log.last < position && !isInstalled) {
            throw new CorruptDataException("the Raft log ends at entry " + log.last + ", but entry " + position
                    + " was applied: the log has lost its end");
        }
        if (log.last >= log.first && log.first > position + 1) {
            throw new CorruptDataException("the database ends at entry " + position + ", but the Raft log begins at "
                    + log.first + ": the database is older than the log");
        }
    }
}
