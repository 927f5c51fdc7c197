package io.stanchion.raftsm.ratis;

import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * The file in which Ratis keeps the latest applied configuration entry. Ratis writes it without a checksum, so one flipped bit could turn the
 * member {@code b} into {@code c}. Therefore the node writes the file again, with a CRC32C in a protobuf field that Ratis ignores. That field
 * comes first, where no damaged length can hide it.
 */
public final class RaftConfigurationFile {
    public static final String NAME = "raft-meta.conf";

    private static final int CHECKSUM_FIELD = 1000;

    private final Path directory;
    private long writtenIndex;

    /** @param directory has the log segments of the group */
    public RaftConfigurationFile(Path directory) {
        this.directory = directory;
    }

    /** Replaces the file atomically, but does not sync the directory. Skips an entry that a later one has overtaken. Blocks; thread-safe. */
    public synchronized void write(LogEntryProto entry) throws IOException {
        if (entry.getIndex() < writtenIndex) {
            return;
        }
        writtenIndex = entry.getIndex();
        Path next = Files.write(directory.resolve(NAME + ".new"), withChecksum(entry));
        FileOperations.syncFile(next);
        FileOperations.rename(next, directory.resolve(NAME));
    }

    /** Returns empty if the content is damaged. Content without a checksum is accepted, because a crash can leave the file as Ratis wrote it. */
    public static Optional<LogEntryProto> parse(byte[] content) {
        try {
            LogEntryProto stored = LogEntryProto.parseFrom(content);
            LogEntryProto entry = stored.toBuilder()
                    .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                    .build();
            boolean isIntact = stored.equals(entry) || Arrays.equals(content, withChecksum(entry));
            return isIntact && entry.hasConfigurationEntry() ? Optional.of(entry) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** Returns the entry if the content has a checksum and exactly one wrong bit. */
    public static Optional<LogEntryProto> repair(byte[] content) {
        for (int bit = 0; bit < content.length * Byte.SIZE; bit++) {
            byte[] candidate = content.clone();
            candidate[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Optional<LogEntryProto> entry = parse(candidate);
            if (entry.isPresent() && Arrays.equals(candidate, withChecksum(entry.get()))) {
                return entry;
            }
        }
        return Optional.empty();
    }

    private static byte[] withChecksum(LogEntryProto entry) {
        CRC32C checksum = new CRC32C();
        checksum.update(entry.toByteArray());
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addFixed32((int) checksum.getValue())
                .build();
        UnknownFieldSet prefix =
                UnknownFieldSet.newBuilder().addField(CHECKSUM_FIELD, field).build();
        return prefix.toByteString().concat(entry.toByteString()).toByteArray();
    }
}
