package io.stanchion.node.cli.importer;

import io.stanchion.platform.FileOperations;
import io.stanchion.proto.filestore.RaftSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a node of a cluster. Each has a directory, with the state, and a description in JSON that holds a checksum of the state.
 */
final class OldRaftSnapshots {
    /** Term, index and time. */
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})-\\d+");

    private static final Pattern CHECKSUM = Pattern.compile("\"CRC\":\"([A-Za-z0-9+/]{11}=)\"");

    private static final Pattern VOTER = Pattern.compile("\"Suffrage\":0,\"ID\":\"([^\"]*)\"");

    /** CRC-64 of ECMA-182, for the lowest bit first. */
    private static final long POLYNOMIAL = 0xC96C5795D7870F42L;

    private final List<Named> all;

    /** Why the newest snapshot is unusable; empty if it can be read. */
    private String corruption = "";

    private record Named(Path directory, long term, long index) {}

    /**
     * @param index the last entry of the log that it contains
     * @param voters node IDs of the voting members at that entry
     */
    record Snapshot(RaftSnapshot state, long term, long index, Set<String> voters) {}

    /** @param dir may be missing */
    OldRaftSnapshots(Path dir) throws IOException {
        if (!Files.isDirectory(dir)) {
            all = List.of();
            return;
        }
        all = FileOperations.list(dir).stream()
                .flatMap(OldRaftSnapshots::named)
                .sorted(Comparator.comparingLong(Named::index).reversed())
                .toList();
    }

    private static Stream<Named> named(Path dir) {
        Matcher name = NAME.matcher(String.valueOf(dir.getFileName()));
        return name.matches()
                ? Stream.of(new Named(dir, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Stream.empty();
    }

    /**
     * The newest snapshot that is not corrupt; null if there is none. An older one is good enough if the log still holds all entries since
     * then.
     */
    @Nullable
    Snapshot newest() {
        for (Named snapshot : all) {
            try {
                String description = Files.readString(snapshot.directory.resolve("meta.json"));
                Set<String> voters = VOTER.matcher(description)
                        .results()
                        .map(voter -> voter.group(1))
                        .collect(Collectors.toCollection(TreeSet::new));
                return new Snapshot(read(snapshot.directory, description), snapshot.term, snapshot.index, voters);
            } catch (IOException e) {
                corruption = corruption.isEmpty()
                        ? "the snapshot " + snapshot.directory + " cannot be read: " + e.getMessage()
                        : corruption;
            }
        }
        return null;
    }

    String corruption() {
        return corruption;
    }

    private static RaftSnapshot read(Path dir, String description) throws IOException {
        byte[] state = Files.readAllBytes(dir.resolve("state.bin"));
        Matcher checksum = CHECKSUM.matcher(description);
        if (!checksum.find()
                || ByteBuffer.wrap(Base64.getDecoder().decode(checksum.group(1)))
                                .getLong()
                        != crc(state)) {
            throw new IOException("it does not match its checksum");
        }
        ByteBuffer bytes = ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.remaining() < Integer.BYTES || bytes.getInt() != bytes.remaining()) {
            throw new IOException("it is incomplete");
        }
        return RaftSnapshot.parseFrom(bytes);
    }

    private static long crc(byte[] bytes) {
        long crc = -1;
        for (byte next : bytes) {
            crc ^= next & 0xff;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc & 1) == 0 ? crc >>> 1 : crc >>> 1 ^ POLYNOMIAL;
            }
        }
        return ~crc;
    }
}
