package io.stanchion.node.cli.backup;

import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Verifies the integrity of backups. */
public final class BackupVerifier {
    private final BackupDirectory directory;

    public BackupVerifier(BackupDirectory dir) {
        this.directory = dir;
    }

    /**
     * Reads each file once, and compares its checksum.
     *
     * @return for each corrupt or missing file a sentence that names the backups that need it; empty if all files are intact
     */
    public List<String> compareFiles(ProgressListener progress) throws IOException {
        Map<BackupFileEntry, List<String>> users =
                new TreeMap<>((a, b) -> a.sha256().compareTo(b.sha256()));
        for (Manifest backup : directory.backups()) {
            for (BackupFileEntry file : backup.files()) {
                users.computeIfAbsent(file, any -> new ArrayList<>())
                        .add(backup.time().toString());
            }
        }
        LongConsumer onRead = progress.begin(
                "comparing checksums",
                users.keySet().stream().mapToLong(BackupFileEntry::size).sum());
        List<String> corrupt = new ArrayList<>();
        for (Map.Entry<BackupFileEntry, List<String>> entry : users.entrySet()) {
            String problem = problem(entry.getKey(), onRead);
            if (!problem.isEmpty()) {
                corrupt.add(directory.file(entry.getKey().sha256()) + " " + problem + "; the backups of "
                        + String.join(", ", entry.getValue())
                        + " need it; delete it, and the next backup copies it again if the node still has it");
            }
        }
        return corrupt;
    }

    private String problem(BackupFileEntry file, LongConsumer onRead) throws IOException {
        if (directory.store().size(BackupDirectory.fileName(file.sha256())) < 0) {
            return "is missing";
        }
        try {
            return directory.copy(file, OutputStream.nullOutputStream(), onRead) ? "" : "is corrupt";
        } catch (IOException e) {
            if (!directory.store().isLocal()) {
                throw e; // a failed request says nothing about the object, so nobody must be told to delete it
            }
            return "cannot be read: " + e.getMessage();
        }
    }

    /**
     * Opens the database of a backup as a node would, and reads all messages.
     *
     * @throws IOException if that is not possible
     */
    public OfflineDatabaseReader.Content open(Manifest backup, Encryption encryption)
            throws IOException, InterruptedException {
        try (TempDatabase tempDatabase = new TempDatabase(directory, backup.files())) {
            OfflineDatabaseReader.Content content = OfflineDatabaseReader.inspect(tempDatabase.directory(), encryption);
            OfflineDatabaseReader.readAll(tempDatabase.directory(), encryption);
            return content;
        } catch (DecryptionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
