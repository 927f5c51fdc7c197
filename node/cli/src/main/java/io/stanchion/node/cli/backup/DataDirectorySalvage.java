package io.stanchion.node.cli.backup;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogSalvage;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Makes the damaged data directory of a stopped node usable again, with all that is readable. */
public final class DataDirectorySalvage {
    private DataDirectorySalvage() {}

    /** @param onNote receives what was found on the way */
    public static LogSalvage.Result run(Path root, Encryption encryption, Consumer<String> onNote)
            throws IOException, InterruptedException {
        try (DataDirectory data = LogSalvage.open(root, encryption)) {
            return new LogSalvage(data, endOfDatabase(root, encryption, onNote)).run();
        }
    }

    private static LogPosition endOfDatabase(Path root, Encryption encryption, Consumer<String> onNote)
            throws InterruptedException {
        try (TempDatabase copy = new TempDatabase(DataDirectory.databaseIn(root))) {
            OfflineDatabaseReader.readAll(copy.directory(), encryption);
            return OfflineDatabaseReader.inspect(copy.directory(), encryption).position();
        } catch (IOException e) {
            onNote.accept("the database must be built again from the log: " + IoErrors.of(e));
            return LogPosition.NONE;
        }
    }
}
