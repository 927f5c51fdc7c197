package io.stanchion.node.cli.backup;

import io.stanchion.proto.peer.CheckpointFile;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of the database, as a backup lists it.
 *
 * @param modifiedNanos when the node wrote it. Tables never change, so the same time, size and name stand for the same content
 * @param sha256 of the content, in hexadecimal digits; also its name among the shared files
 */
record BackupFileEntry(String name, long size, long modifiedNanos, String sha256) {
    private static final Pattern LINE =
            Pattern.compile("file ([0-9a-f]{64}) ([0-9]{1,18}) ([0-9]{1,19}) ([A-Za-z0-9_-][A-Za-z0-9._-]*)");

    /** As a line of a manifest. */
    String line() {
        return "file " + sha256 + " " + size + " " + modifiedNanos + " " + name;
    }

    /** Empty if the line does not describe a file. */
    static Optional<BackupFileEntry> parse(String line) {
        Matcher parts = LINE.matcher(line);
        return parts.matches()
                ? Optional.of(new BackupFileEntry(
                        parts.group(4), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)), parts.group(1)))
                : Optional.empty();
    }

    /** As a node describes it. */
    CheckpointFile announced() {
        return CheckpointFile.newBuilder()
                .setName(name)
                .setSize(size)
                .setModifiedNanos(modifiedNanos)
                .build();
    }
}
