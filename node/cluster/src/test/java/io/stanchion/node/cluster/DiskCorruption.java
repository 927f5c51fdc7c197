package io.stanchion.node.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What a bad disk does to a data directory while its node is down. */
enum DiskCorruption {
    LOG_BIT_FLIPPED(DiskCorruption.CLOSED_SEGMENT, Blow.FLIP),
    LOG_SEGMENT_TRUNCATED(DiskCorruption.CLOSED_SEGMENT, Blow.HALVE),
    LOG_SEGMENT_ZEROED(DiskCorruption.CLOSED_SEGMENT, Blow.ZERO),
    OPEN_SEGMENT_ZEROED(DiskCorruption.OPEN_SEGMENT, Blow.ZERO),
    OPEN_SEGMENT_GONE(DiskCorruption.OPEN_SEGMENT, Blow.DELETE),
    OPEN_SEGMENT_BIT_FLIPPED(DiskCorruption.OPEN_SEGMENT, Blow.FLIP_FIRST_ENTRY),
    VOTE_EMPTY(DiskCorruption.VOTE, Blow.EMPTY),
    VOTE_GONE(DiskCorruption.VOTE, Blow.DELETE),
    VOTE_OF_AN_EARLIER_TERM(DiskCorruption.VOTE, Blow.TERM_ZERO),
    GROUP_GARBLED("raft-meta\\.conf", Blow.ZERO),
    GROUP_BIT_FLIPPED("raft-meta\\.conf", Blow.FLIP_ADDRESS),
    TABLE_TRUNCATED(DiskCorruption.TABLE, Blow.HALVE),
    TABLE_BIT_FLIPPED(DiskCorruption.TABLE, Blow.FLIP_FIRST_BLOCK),
    TABLE_GONE(DiskCorruption.TABLE, Blow.DELETE),
    TABLE_ZEROED(DiskCorruption.TABLE, Blow.ZERO),
    LIST_OF_TABLES_GONE(DiskCorruption.LIST_OF_TABLES, Blow.DELETE),
    LIST_OF_TABLES_ZEROED(DiskCorruption.LIST_OF_TABLES, Blow.ZERO),
    NAME_OF_THE_LIST_EMPTY("CURRENT", Blow.EMPTY),
    NAME_OF_THE_LIST_GONE("CURRENT", Blow.DELETE);

    private static final String CLOSED_SEGMENT = "log_\\d+-\\d+";
    private static final String OPEN_SEGMENT = "log_inprogress_\\d+";
    private static final String VOTE = "raft-meta";
    private static final String TABLE = "\\d+\\.sst";
    private static final String LIST_OF_TABLES = "MANIFEST-\\d+";

    private final String victim;
    private final Blow blow;

    /** @param victim a pattern of file names; the largest of these files gets the blow */
    DiskCorruption(String victim, Blow blow) {
        this.victim = victim;
        this.blow = blow;
    }

    private enum Blow {
        FLIP,
        FLIP_FIRST_ENTRY,
        FLIP_FIRST_BLOCK,
        FLIP_ADDRESS,
        HALVE,
        ZERO,
        EMPTY,
        TERM_ZERO,
        DELETE;

        void to(Path file) throws IOException {
            switch (this) {
                case FLIP -> flip(file, Files.size(file) / 2);
                case FLIP_FIRST_ENTRY -> flip(file, 20);
                case FLIP_FIRST_BLOCK -> flip(file, 10);
                case FLIP_ADDRESS ->
                    flip(
                            file,
                            Files.readString(file, StandardCharsets.ISO_8859_1).lastIndexOf("127.0.0."));
                case HALVE -> halve(file);
                case ZERO -> Files.write(file, new byte[(int) Files.size(file)]);
                case EMPTY -> Files.write(file, new byte[0]);
                case TERM_ZERO -> Files.writeString(file, "votedFor=a\nterm=0\n");
                case DELETE -> Files.delete(file);
            }
        }
    }

    void to(Path data) throws IOException {
        blow.to(largest(data, victim));
    }

    /** A power failure may keep only the later pages of a multi-page write. That write was never acknowledged. */
    static void appendWithAHole(Path data) throws IOException {
        Path segment = largest(data, OPEN_SEGMENT);
        byte[] lost = new byte[4096];
        byte[] kept = new byte[4096];
        Arrays.fill(kept, (byte) 'x');
        Files.write(segment, lost, StandardOpenOption.APPEND);
        Files.write(segment, kept, StandardOpenOption.APPEND);
    }

    /** Not harm, but what a process leaves that is killed in the midst of a write. */
    static void appendHalfAnEntry(Path data) throws IOException {
        byte[] torn = new byte[8192];
        torn[0] = 100;
        Arrays.fill(torn, 1, 50, (byte) 'x');
        Files.write(largest(data, OPEN_SEGMENT), torn, StandardOpenOption.APPEND);
    }

    private static Path largest(Path data, String name) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            List<Path> found = all.filter(
                            path -> String.valueOf(path.getFileName()).matches(name))
                    .sorted(Comparator.comparingLong(DiskCorruption::size))
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalStateException("no " + name + " in " + data);
            }
            return found.get(found.size() - 1);
        }
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int before = open.read();
            open.seek(at);
            open.write(before ^ 0x10);
        }
    }

    private static void halve(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(open.length() / 2);
        }
    }
}
