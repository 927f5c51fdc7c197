package io.stanchion.node.cli.backup;

import static io.stanchion.node.cli.backup.BackupStore.BACKUPS;
import static io.stanchion.node.cli.backup.BackupStore.FILES;
import static io.stanchion.node.cli.backup.BackupStore.FILE_NAME;
import static io.stanchion.node.cli.backup.BackupStore.UNFINISHED;

import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A directory with backups of one cluster, on a disk or in a bucket.
 *
 * <pre>
 * backups/      a {@link Manifest} for each backup, named after its time
 * files/        what the backups consist of, each file named after its SHA-256; backups share them
 * unfinished    lists what an interrupted backup has copied, so that the next one need not
 * </pre>
 *
 * A backup exists as soon as its manifest does, which is written last. A file is deleted when no manifest names it. Not thread-safe.
 */
public final class BackupDirectory implements AutoCloseable {
    private final BackupStore store;

    private BackupDirectory(BackupStore store) {
        this.store = store;
    }

    /** Opens the directory for a new backup, and creates it if it does not exist. No other process can write to it meanwhile. */
    public static BackupDirectory openToWrite(Path root) throws IOException {
        return new BackupDirectory(LocalBackupStore.openToWrite(root));
    }

    /** @param tempDirectory for local copies of the files in a bucket */
    public static BackupDirectory openToWrite(RemoteStorageConfig location, Path tempDirectory) throws IOException {
        return location.isS3()
                ? new BackupDirectory(S3BackupStore.openToWrite(location, tempDirectory))
                : openToWrite(Path.of(location.url()));
    }

    public static BackupDirectory openToRead(Path root) throws IOException {
        return new BackupDirectory(LocalBackupStore.openToRead(root));
    }

    /** @param tempDirectory for local copies of the files in a bucket */
    public static BackupDirectory openToRead(RemoteStorageConfig location, Path tempDirectory) throws IOException {
        return location.isS3()
                ? new BackupDirectory(S3BackupStore.openToRead(location, tempDirectory))
                : openToRead(Path.of(location.url()));
    }

    /**
     * All backups. Those of one log are in its order, whatever the clocks of the nodes said. A cluster that was restored or founded again has
     * another log, whose backups follow.
     *
     * @throws IOException also if the manifest of a backup is corrupt, or has another format
     */
    public List<Manifest> backups() throws IOException {
        List<Manifest> found = new ArrayList<>();
        for (String name : store.list(BACKUPS)) {
            String file = BACKUPS + "/" + name;
            String text = store.readText(file);
            try {
                found.add(Manifest.parse(text));
            } catch (Manifest.OtherFormatException e) {
                throw new IOException(
                        store.locate(file) + ": " + e.getMessage()
                                + "; nothing was changed; restore it with the build that wrote it, and choose another"
                                + " directory for new backups",
                        e);
            } catch (IOException e) {
                throw new IOException(
                        "the backup " + store.locate(file) + " is corrupt: " + e.getMessage()
                                + "; delete that file to use the others",
                        e);
            }
        }
        // A log that was founded with a clock in the future keeps that time. But it began before its last backup.
        Map<Long, Instant> begun = new TreeMap<>();
        for (Manifest backup : found) {
            Instant founded = Instant.EPOCH.plusNanos(backup.source().foundedNanos());
            begun.merge(
                    backup.source().foundedNanos(),
                    backup.time().isBefore(founded) ? backup.time() : founded,
                    BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        found.sort(Comparator.comparing(
                        (Manifest backup) -> begun.getOrDefault(backup.source().foundedNanos(), Instant.EPOCH))
                .thenComparingLong(backup -> backup.source().foundedNanos())
                .thenComparing(Manifest::position)
                .thenComparing(Manifest::time));
        return found;
    }

    /**
     * The last backup that was made at or before that time.
     *
     * @throws IOException with the reason, if there is none
     */
    public Manifest latest(Instant until) throws IOException {
        List<Manifest> all = backups();
        if (all.isEmpty()) {
            throw new IOException(store + " holds no backups");
        }
        Instant oldest =
                all.stream().map(Manifest::time).min(Comparator.naturalOrder()).orElseThrow();
        return all.stream()
                .filter(backup -> !backup.time().isAfter(until))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IOException(
                        "the oldest backup in " + store + " is of " + oldest + ", which is later than " + until));
    }

    /** The last term of the cluster that any backup has seen; 0 if there is none. */
    long lastTerm() throws IOException {
        return backups().stream()
                .mapToLong(backup -> backup.position().term())
                .max()
                .orElse(0);
    }

    BackupStore store() {
        return store;
    }

    /** The name in the store of the file with this content. */
    static String fileName(String sha256) {
        return FILES + "/" + sha256;
    }

    /** The path or the URL of the file with this content. */
    String file(String sha256) {
        return store.locate(fileName(sha256));
    }

    /** Whether the content is here. It was synced before it got its name, so its size is all that needs to be compared. */
    boolean has(BackupFileEntry file) {
        return store.size(fileName(file.sha256())) == file.size();
    }

    /**
     * Copies a file, and returns whether its checksum is right.
     *
     * @param onRead receives the size of each part that was read
     */
    boolean copy(BackupFileEntry file, OutputStream target, LongConsumer onRead) throws IOException {
        MessageDigest digest = Platform.sha256();
        store.read(fileName(file.sha256()), (bytes, length) -> {
            digest.update(bytes, 0, length);
            target.write(bytes, 0, length);
            onRead.accept(length);
        });
        return HexFormat.of().formatHex(digest.digest()).equals(file.sha256());
    }

    /** Copies a file into the directory of a database, without syncing it. */
    void extract(BackupFileEntry file, Path database, LongConsumer onRead) throws IOException {
        try (OutputStream out = Files.newOutputStream(database.resolve(file.name()), StandardOpenOption.CREATE_NEW)) {
            if (!copy(file, out, onRead)) {
                throw new IOException(
                        file(file.sha256()) + " is corrupt; restore another backup, see \"stanchion backup verify\"");
            }
        }
    }

    /** A unique time for a new backup: a whole second, not before {@code happened}. */
    Instant free(Instant happened) {
        Instant time = Instant.ofEpochSecond(happened.plusNanos(999_999_999).getEpochSecond());
        while (store.size(manifestName(time)) >= 0) {
            time = time.plusSeconds(1);
        }
        return time;
    }

    /** The path or the URL of a manifest. */
    String manifest(Instant time) {
        return store.locate(manifestName(time));
    }

    private static String manifestName(Instant time) {
        return BACKUPS + "/" + time.toString().replace(":", ""); // not allowed on all file systems
    }

    /** From now on the backup exists. All its files must be here. */
    void add(Manifest made) throws IOException {
        store.writeText(manifestName(made.time()), made.text());
        store.delete(UNFINISHED);
    }

    /**
     * Deletes the oldest backups, and all files that no backup refers to.
     *
     * @param kept how many of the latest backups are kept
     * @param made the newest backup, if any; it is kept even if another backup contains more, and so are {@link #lastOfOtherLogs}
     * @return the backups that were deleted
     */
    public List<Manifest> drop(int kept, @Nullable Manifest made) throws IOException {
        List<Manifest> all = backups();
        List<Manifest> lastCopies = made == null ? List.of() : lastOfOtherLogs(made);
        List<Manifest> dropped = all.subList(0, Math.max(0, all.size() - kept)).stream()
                .filter(backup -> made == null || !backup.time().equals(made.time()))
                .filter(backup -> !lastCopies.contains(backup))
                .toList();
        for (Manifest old : dropped) {
            store.delete(manifestName(old.time()));
        }
        sweep();
        return dropped;
    }

    /**
     * The last backup of each log that this backup does not continue. A cluster that has lost its disks and started empty would otherwise
     * replace the last copy of its messages with empty backups.
     */
    public List<Manifest> lastOfOtherLogs(Manifest made) throws IOException {
        Map<Long, Manifest> lastByLog = new TreeMap<>();
        backups().forEach(backup -> lastByLog.put(backup.source().foundedNanos(), backup));
        lastByLog.remove(made.source().foundedNanos());
        return List.copyOf(lastByLog.values());
    }

    private void sweep() throws IOException {
        Set<String> needed = backups().stream()
                .flatMap(backup -> backup.files().stream())
                .map(BackupFileEntry::sha256)
                .collect(Collectors.toSet());
        for (String name : store.list(FILES)) {
            if (FILE_NAME.matcher(name).matches() && !needed.contains(name)) {
                store.delete(fileName(name));
            }
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
