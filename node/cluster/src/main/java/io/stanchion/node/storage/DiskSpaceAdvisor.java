package io.stanchion.node.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** What fills the disk of the data directory. */
record DiskSpaceAdvisor(Path directory) {
    /** What takes most of the space, and what an operator can do about that. */
    String advice() {
        long log = new DirectorySize(directory.resolve("raft")).bytes();
        long quarantined = quarantined();
        long messages = new DirectorySize(directory).bytes() - log - quarantined;
        long others = used() - log - quarantined - messages;
        String use = "messages take " + mb(messages) + ", the Raft log " + mb(log) + ", quarantined data "
                + mb(quarantined) + ", files of other programs " + mb(others);
        return use + "; " + advice(messages, quarantined, others);
    }

    static String advice(long messages, long quarantined, long others) {
        if (quarantined >= Math.max(messages, others)) {
            return "delete the directories " + QuarantineDirectory.DIRECTORY_PREFIX + "*";
        }
        return messages >= others
                ? "lower the limits of channels, or use a larger disk"
                : "delete other files, or use a larger disk";
    }

    private long quarantined() {
        long bytes = 0;
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(directory, QuarantineDirectory.DIRECTORY_PREFIX + "*")) {
            for (Path dir : found) {
                bytes += new DirectorySize(dir).bytes();
            }
            return bytes;
        } catch (IOException e) {
            return bytes;
        }
    }

    private long used() {
        try {
            return DiskSpaceMonitor.total(directory)
                    - Files.getFileStore(directory).getUnallocatedSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    private static String mb(long bytes) {
        return (Math.max(0, bytes) >> 20) + " MB";
    }
}
