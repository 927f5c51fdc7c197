package io.stanchion.node.cli.backup;

import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the state and the messages in a backup, without restoring it. */
public final class BackupReader {
    private BackupReader() {}

    /** @throws IOException also if the backup is corrupt, or needs another key */
    public static <T> T read(
            BackupDirectory directory,
            Manifest backup,
            Encryption encryption,
            @Nullable RemoteStorage tiered,
            OfflineDatabaseReader.Reading<T> reading)
            throws IOException {
        try (TempDatabase database = new TempDatabase(directory, backup.files())) {
            return OfflineDatabaseReader.read(database.directory(), encryption, tiered, reading);
        } catch (DecryptionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
