package io.stanchion.raftsm.store;

import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.StreamTotals;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.model.version.NewerVersionException;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a copy of a database that no node uses, such as a backup. The copy is not changed. */
public final class OfflineDatabaseReader {
    private OfflineDatabaseReader() {}

    /**
     * What a copy holds.
     *
     * @param position the last entry that was applied to the copy
     * @param objects those of tiered storage that readers of the copy may fetch
     */
    public record Content(
            LogPosition position, MachineTotals totals, StreamTotals streams, List<Tiers.RecordedObject> objects) {
        private static final int PAGE_OBJECTS = 1024;

        public static Content of(MachineState state, LogPosition position) {
            Tiers tiers = new Tiers(state);
            List<Tiers.RecordedObject> objects = new ArrayList<>();
            List<Tiers.RecordedObject> page = tiers.objectsAfter(ObjectId.NONE, PAGE_OBJECTS);
            while (!page.isEmpty()) {
                page.stream().filter(Tiers.RecordedObject::isNeeded).forEach(objects::add);
                page = tiers.objectsAfter(page.get(page.size() - 1).id(), PAGE_OBJECTS);
            }
            return new Content(position, state.totals(), StreamTotals.of(state), objects);
        }
    }

    /** What is done while a copy is open. */
    @FunctionalInterface
    public interface Callback<T> {
        /**
         * @param state may be changed; nothing is stored
         * @param position the last entry that was applied to the state
         */
        T with(MachineState state, LogPosition position) throws IOException;
    }

    /** What is done with the messages of a copy while it is open. */
    @FunctionalInterface
    public interface Reading<T> {
        T with(MachineState state, MessageReader messages) throws IOException;
    }

    /**
     * As {@link #open}, with access to the messages.
     *
     * @param tiered has the offloaded messages. If it is null, reading such a message fails
     */
    public static <T> T read(Path directory, Encryption encryption, @Nullable RemoteStorage tiered, Reading<T> reading)
            throws IOException {
        try (Database database = Database.openReadOnly(directory, encryption)) {
            RunStore runs = new RunStore(database, StoreSettings.defaults());
            runs.fetchFrom(tiered);
            return reading.with(Store.restore(database, runs), WaitingReader.offline(runs));
        } catch (NewerVersionException | CorruptMessageException | NotFetchedException e) {
            throw new IOException(e.getMessage(), e);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e.getCause());
        }
    }

    /** As {@link #open}, to see what the copy holds. Messages are not read. */
    public static Content inspect(Path directory, Encryption encryption) throws IOException {
        return open(directory, encryption, Content::of);
    }

    /**
     * Opens the copy, and restores the machine from it, as a node does at its start.
     *
     * @throws io.stanchion.raftsm.cipher.DecryptionException if it needs another encryption key
     */
    public static <T> T open(Path directory, Encryption encryption, Callback<T> callback) throws IOException {
        try (Database database = Database.openReadOnly(directory, encryption)) {
            MachineState machine = Store.restore(database, new RunStore(database, StoreSettings.defaults()));
            return callback.with(machine, database.position());
        } catch (NewerVersionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Reads all local messages and all other rows of the copy.
     *
     * @throws IOException if any of it can't be read
     */
    public static void readAll(Path directory, Encryption encryption) throws IOException, InterruptedException {
        try (Database database = Database.openReadOnly(directory, encryption)) {
            new StoreScrubber(database, bytes -> {}).run();
        } catch (CorruptMessageException e) {
            throw new IOException(e.getMessage(), e);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e.getCause());
        }
    }
}
