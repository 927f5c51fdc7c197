package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * One file of the Raft log. It has a header of eight bytes, and for each entry a length (a varint), the entry, and a CRC32C of both. The
 * open segment, which Ratis still writes to, may end with preallocated zeros.
 *
 * @param end the last index according to the name of the file; -1 for the open segment
 */
record LogSegmentFile(Path path, long start, long end) {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final String OPEN_PREFIX = "log_inprogress_";
    private static final long OPEN = -1;

    /**
     * The entries of a segment before the first problem.
     *
     * @param last index of the last entry; one less than the first of the segment if it has none
     * @param lastTerm 0 if it has none
     * @param bytes the offset behind the last entry
     * @param problem what is wrong there; empty if the segment is intact
     * @param isTorn whether the problem looks like a write that a crash has interrupted
     */
    record Content(long last, long lastTerm, int bytes, String problem, boolean isTorn) {
        boolean isDamaged() {
            return !problem.isEmpty() && !isTorn;
        }
    }

    /** Empty if this is not the name of a segment. */
    static Optional<LogSegmentFile> of(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) != null
                        ? new LogSegmentFile(path, Long.parseLong(name.group(1)), OPEN)
                        : new LogSegmentFile(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
    }

    long bytes() throws IOException {
        return Files.exists(path) ? Files.size(path) : 0;
    }

    boolean isOpen() {
        return end == OPEN;
    }

    /** Receives each entry of a segment. */
    @FunctionalInterface
    interface EntryReader {
        void read(LogSegmentScanner segment, LogSegmentScanner.Frame entry) throws IOException;
    }

    Content read() throws IOException {
        return read((segment, entry) -> {});
    }

    /**
     * Reads the whole segment.
     *
     * @throws CorruptDataException if an entry is missing or corrupt, except for an incomplete one at the end of the open segment
     */
    Content read(EntryReader reader) throws IOException {
        Content content = readToFirstProblem(reader);
        if (content.isDamaged()) {
            throw new CorruptDataException(content.problem);
        }
        if (!isOpen() && content.last != end) {
            throw new CorruptDataException(path + " ends at entry " + content.last + " and not at " + end);
        }
        return content;
    }

    Content readToFirstProblem(EntryReader reader) throws IOException {
        byte[] bytes = RaftLogStartupCheck.readAll(path);
        LogSegmentScanner segment = new LogSegmentScanner(bytes);
        long last = start - 1;
        long term = 0;
        if (isOpen() && segment.written() == 0) {
            return new Content(last, term, 0, "", false); // created, but not written to
        }
        if (bytes.length < HEADER.length || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            return new Content(last, term, 0, path + " does not begin as a segment of the log does", false);
        }
        int offset = HEADER.length;
        while (offset < segment.written()) {
            LogSegmentScanner.Frame entry = segment.frameAt(offset);
            if (entry == null) {
                String problem = bytes[offset] == 0
                        ? " has a hole after entry " + last
                        : " has an entry after " + last + " that does not match its checksum";
                return new Content(last, term, offset, path + problem, isOpen() && segment.isTornAt(offset, last + 1));
            }
            LogPosition position = entry.position();
            if (position.index() != last + 1 || position.term() < term) {
                String problem = " has " + position.describe() + " after entry " + last + " of term " + term;
                return new Content(last, term, offset, path + problem, false);
            }
            reader.read(segment, entry);
            last = position.index();
            term = position.term();
            offset = entry.end();
        }
        return new Content(last, term, offset, "", false);
    }

    /**
     * Reads all entries that are intact or have one wrong bit, and skips the others. The file is not changed.
     *
     * @return the number of entries that had a wrong bit
     */
    int readPastDamage(EntryReader reader) throws IOException {
        LogSegmentScanner segment = new LogSegmentScanner(RaftLogStartupCheck.readAll(path));
        int repaired = 0;
        long index = start;
        int offset = HEADER.length;
        while (offset < segment.written()) {
            LogSegmentScanner.Frame entry = segment.frameAt(offset);
            if (entry == null) {
                entry = segment.tryRepair(offset, index);
                repaired += entry == null ? 0 : 1;
            }
            if (entry == null) {
                entry = segment.frameBehind(offset, index);
            }
            if (entry == null) {
                break;
            }
            reader.read(segment, entry);
            index = entry.position().index() + 1;
            offset = entry.end();
        }
        return repaired;
    }

    /** Creates an open segment without entries. */
    static LogSegmentFile createOpen(Path directory, long first) throws IOException {
        return new LogSegmentFile(Files.createFile(directory.resolve(OPEN_PREFIX + first)), first, OPEN);
    }

    /** Appends an entry to this open segment, durably. Ratis must not be running. */
    void append(LogEntryProto entry) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        entry.writeDelimitedTo(frame);
        CRC32C checksum = new CRC32C();
        checksum.update(frame.toByteArray());
        int offset = read().bytes;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            if (offset == 0) {
                file.write(HEADER);
            }
            file.write(frame.toByteArray());
            file.writeInt((int) checksum.getValue());
            file.getFD().sync();
        }
    }

    /** Returns empty if this segment has no readable entry with that index. */
    Optional<LogSegmentScanner.Frame> find(long index) throws IOException {
        List<LogSegmentScanner.Frame> entries = new ArrayList<>();
        readToFirstProblem((segment, entry) -> entries.add(entry));
        return entries.stream()
                .filter(entry -> entry.position().index() == index)
                .findFirst();
    }

    /** Makes this last segment the open one, and removes the entry and all that follows, durably. Ratis must not be running. */
    void truncateFrom(LogSegmentScanner.Frame entry) throws IOException {
        Path open = path.resolveSibling(OPEN_PREFIX + start);
        if (!isOpen()) {
            FileOperations.rename(path, open);
            FileOperations.syncName(open);
        }
        try (FileChannel file = FileChannel.open(open, StandardOpenOption.WRITE)) {
            file.truncate(entry.begin()).force(true);
        }
    }

    /** Creates a closed segment, without an fsync. */
    static void write(Path directory, long first, long last, ByteArrayOutputStream entries) throws IOException {
        try (OutputStream out = Files.newOutputStream(directory.resolve("log_" + first + "-" + last))) {
            out.write(HEADER);
            entries.writeTo(out);
        }
    }

    /**
     * Removes what follows the readable entries, with which Ratis would not start, and syncs the rest. A killed process may have written
     * entries without an fsync, and Ratis confirms every entry that it finds.
     */
    void keepOnly(Content content) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            if (!content.problem.isEmpty()) {
                file.truncate(content.bytes);
            }
            file.force(true);
        }
    }
}
