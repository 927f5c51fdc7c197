package io.stanchion.node.cli.backup;

import io.stanchion.proto.peer.CheckpointFile;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of one node that earlier backups have copied, so that the next one need not copy them again.
 *
 * @param directoryId the ID of the node's data directory. Another directory has other files under the same names
 */
record BackedUpFiles(String nodeId, String directoryId, List<BackupFileEntry> files) {
    private static final String SOURCE = "source ";
    private static final BackedUpFiles NOTHING = new BackedUpFiles("", "", List.of());

    /** The files of the latest backup, or of an interrupted backup if that has copied more. */
    static BackedUpFiles find(BackupDirectory directory) throws IOException {
        List<Manifest> backups = directory.backups();
        BackedUpFiles last = backups.isEmpty() ? NOTHING : of(backups.get(backups.size() - 1));
        return Stream.of(last, read(directory.store()))
                .map(backedUpFiles -> backedUpFiles.onlyIn(directory))
                .max(Comparator.comparingLong(BackedUpFiles::bytes))
                .orElse(NOTHING);
    }

    private static BackedUpFiles of(Manifest backup) {
        return new BackedUpFiles(backup.source().nodeId(), backup.source().directoryId(), backup.files());
    }

    /** Reads the list of an interrupted backup. Its last line may be cut off, and does not count then. */
    private static BackedUpFiles read(BackupStore store) throws IOException {
        if (store.size(BackupStore.UNFINISHED) < 0) {
            return NOTHING;
        }
        String text = store.readText(BackupStore.UNFINISHED);
        List<String> lines =
                text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        String[] source = lines.isEmpty() ? new String[0] : lines.get(0).split(" ", -1);
        return source.length == 3 && lines.get(0).startsWith(SOURCE)
                ? new BackedUpFiles(
                        source[1],
                        source[2],
                        lines.stream()
                                .map(BackupFileEntry::parse)
                                .flatMap(Optional::stream)
                                .toList())
                : NOTHING;
    }

    private BackedUpFiles onlyIn(BackupDirectory directory) {
        return new BackedUpFiles(
                nodeId, directoryId, files.stream().filter(directory::has).toList());
    }

    private long bytes() {
        return files.stream().mapToLong(BackupFileEntry::size).sum();
    }

    /** The files, keyed by the description that a node sends. */
    Map<CheckpointFile, BackupFileEntry> byDescription() {
        Map<CheckpointFile, BackupFileEntry> described = new HashMap<>();
        files.forEach(file -> described.put(file.announced(), file));
        return described;
    }

    /** Stores this as the list of an interrupted backup. */
    void save(BackupStore store) throws IOException {
        StringBuilder text = new StringBuilder(SOURCE + nodeId + " " + directoryId + "\n");
        files.forEach(file -> text.append(file.line()).append('\n'));
        store.writeText(BackupStore.UNFINISHED, text.toString());
    }
}
