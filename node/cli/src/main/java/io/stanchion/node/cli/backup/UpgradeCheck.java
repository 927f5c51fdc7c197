package io.stanchion.node.cli.backup;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.OfflineReplay;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Checks whether this version can continue with the data that another version has written. Does not modify the data. */
public final class UpgradeCheck {
    private final Keys keys;

    /** Finds the key of a cluster. */
    @FunctionalInterface
    public interface Keys {
        Encryption of(String clusterId) throws IOException;
    }

    /**
     * What this version has read.
     *
     * @param what the data, in words
     * @param logEntries 0 for a backup, which has no log
     */
    public record Result(String what, Manifest.Totals totals, long logEntries) {}

    public UpgradeCheck(Keys keys) {
        this.keys = keys;
    }

    /**
     * Reads everything, and applies the log in memory.
     *
     * @param directory the data directory of a stopped node, or a backup directory
     * @throws IOException with the reason, if this version can't use the data
     */
    public Result read(Path directory) throws IOException, InterruptedException {
        if (LocalBackupStore.isBackupDirectory(directory)) {
            try (BackupDirectory backups = BackupDirectory.openToRead(directory)) {
                return read(backups);
            }
        }
        try {
            return readNode(directory);
        } catch (DecryptionException e) {
            throw new IOException("the data " + e.getMessage(), e);
        }
    }

    /** Reads the latest backup. */
    public Result read(BackupDirectory backups) throws IOException, InterruptedException {
        Manifest latest = backups.latest(Instant.MAX);
        Encryption encryption = keys.of(latest.source().clusterId());
        Manifest.Totals totals = Manifest.Totals.of(new BackupVerifier(backups).open(latest, encryption));
        return new Result(
                "the backup of " + latest.time() + ", which version "
                        + latest.source().version() + " has written",
                totals,
                0);
    }

    private Result readNode(Path root) throws IOException, InterruptedException {
        String clusterId = DataDirectory.clusterOf(root);
        Encryption encryption = keys.of(clusterId);
        try (StoppedNode node = new StoppedNode(root, "stop that node, or name a directory with backups instead");
                TempDatabase copy = new TempDatabase(DataDirectory.databaseIn(root))) {
            OfflineDatabaseReader.readAll(copy.directory(), encryption);
            return OfflineDatabaseReader.open(copy.directory(), encryption, (state, position) -> {
                OfflineReplay replay = new OfflineReplay(
                        state, position, encryption, node.readRefusedCommands().all());
                node.replay(replay, Long.MAX_VALUE);
                return new Result(
                        "the data of cluster " + clusterId,
                        Manifest.Totals.of(OfflineDatabaseReader.Content.of(state, position)),
                        replay.entries());
            });
        }
    }
}
