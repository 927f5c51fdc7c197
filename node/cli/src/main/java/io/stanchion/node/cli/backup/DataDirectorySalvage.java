package io.stanchion.node.cli.backup;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogSalvage;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.node.storage.StoppedNode;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes the damaged data directory of a stopped node usable again, with all that is readable. */
public final class DataDirectorySalvage {
    private DataDirectorySalvage() {}

    /** @param onNote receives what was found on the way */
    public static LogSalvage.Result run(Path root, Encryption encryption, Consumer<String> onNote)
            throws IOException, InterruptedException {
        try (DataDirectory data = LogSalvage.open(root, encryption)) {
            LogPosition database = endOfDatabase(root, encryption, onNote);
            Optional<String> failure = StoppedNode.applyFailure(root);
            if (failure.isPresent() && database != null && isLogIntact(data, database)) {
                throw new IOException("The data is not damaged, so there is nothing to salvage. " + failure.get());
            }
            return new LogSalvage(data, database == null ? LogPosition.NONE : database).run();
        }
    }

    private static boolean isLogIntact(DataDirectory data, LogPosition database) throws IOException {
        try {
            RaftLogStartupCheck.LogRange log = RaftLogStartupCheck.readUnchanged(data.raft());
            RaftLogStartupCheck.compare(log, database.index(), false);
            return log.last() >= data.marks().confirmed()
                    && data.quarantineReason().isEmpty();
        } catch (CorruptDataException e) {
            return false;
        }
    }

    /** Null if the database is damaged. */
    private static @Nullable LogPosition endOfDatabase(Path root, Encryption encryption, Consumer<String> onNote)
            throws InterruptedException {
        try (TempDatabase copy = new TempDatabase(DataDirectory.databaseIn(root))) {
            OfflineDatabaseReader.readAll(copy.directory(), encryption);
            return OfflineDatabaseReader.inspect(copy.directory(), encryption).position();
        } catch (IOException e) {
            onNote.accept("the database must be built again from the log: " + IoErrors.of(e));
            return null;
        }
    }
}
