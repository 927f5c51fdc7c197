package io.stanchion.node.cli.backup;

import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A directory with backups of one cluster.
 *
 * <pre>
 * backups/      a {@link Manifest} for each backup, named after its time
 * files/        what the backups consist of, each file named after its SHA-256; backups share them
 * unfinished    lists what an interrupted backup has copied, so that the next one need not
 * incoming      the file that is being copied
 * lock          held while a process uses the directory
 * </pre>
 *
 * A backup exists as soon as its manifest does, which is written last. A file is deleted when no manifest names it. Not thread-safe.
 */
public final class BackupDirectory implements AutoCloseable {
    private static final String BACKUPS = "backups";
    private static final String FILES = "files";
    private static final String LOCK = "lock";
    private static final String INCOMING = "incoming";
    private static final String UNFINISHED = "unfinished";
    private static final Set<String> OWN_FILES = Set.of(BACKUPS, FILES, LOCK, INCOMING, UNFINISHED);
    private static final Pattern MANIFEST_NAME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d{6}(\\.\\d+)?Z");
    private static final Pattern FILE_NAME = Pattern.compile("[0-9a-f]{64}");

    private final Path root;
    private final @Nullable FileChannel lockFile;

    private BackupDirectory(Path root, @Nullable FileChannel lockFile) {
        this.root = root;
        this.lockFile = lockFile;
    }

    /** Opens the directory for a new backup, and creates it if it does not exist. No other process can use it meanwhile. */
    public static BackupDirectory openToWrite(Path root) throws IOException {
        if (Files.isDirectory(root) && !hasManifest(root) && !isUnused(root)) {
            throw new IOException(root + " holds other files; choose an empty directory for the backups");
        }
        PrivateDirectory.create(root);
        PrivateDirectory.restrict(root, name -> OWN_FILES.contains(name) && Files.isRegularFile(root.resolve(LOCK)));
        PrivateDirectory.createChild(root.resolve(BACKUPS));
        PrivateDirectory.createChild(root.resolve(FILES));
        FileChannel lockFile =
                FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return new BackupDirectory(root, locked(root, lockFile, false));
    }

    /** Opens the directory to read from it. Other processes can read as well, but not write. */
    public static BackupDirectory openToRead(Path root) throws IOException {
        if (!isBackupDirectory(root)) {
            throw new IOException(root + " holds no backups");
        }
        try {
            return new BackupDirectory(
                    root, locked(root, FileChannel.open(root.resolve(LOCK), StandardOpenOption.READ), true));
        } catch (NoSuchFileException e) {
            return new BackupDirectory(root, null); // a copy of the directory, which has no writer
        }
    }

    static boolean isBackupDirectory(Path root) throws IOException {
        return Files.isDirectory(root.resolve(BACKUPS)) && (hasManifest(root) || isUnused(root));
    }

    /** The names of the subdirectories prove nothing: {@code /var} has one named {@code backups}, too. */
    private static boolean hasManifest(Path root) throws IOException {
        return namesIn(root.resolve(BACKUPS)).stream().anyMatch(MANIFEST_NAME.asMatchPredicate());
    }

    /** Whether the directory is empty, except for what an interrupted first backup leaves. */
    private static boolean isUnused(Path root) throws IOException {
        return namesIn(root).stream().allMatch(name -> OWN_FILES.contains(name) || name.equals("lost+found"))
                && namesIn(root.resolve(BACKUPS)).stream().allMatch(name -> name.endsWith(AtomicFileWriter.NEXT))
                && namesIn(root.resolve(FILES)).stream().allMatch(FILE_NAME.asMatchPredicate());
    }

    /** Empty if there is no such directory. */
    private static List<String> namesIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return FileOperations.listNames(directory);
    }

    private static FileChannel locked(Path root, FileChannel lockFile, boolean isShared) throws IOException {
        FileLock lock;
        try {
            lock = lockFile.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException e) {
            lock = null; // held by this process, which counts like another one
        } catch (IOException e) {
            lockFile.close();
            throw new IOException("cannot lock " + root + ": " + e.getMessage(), e);
        }
        if (lock == null) {
            lockFile.close();
            throw new IOException(
                    root + " is in use by another backup command or a restore; wait until that has ended");
        }
        return lockFile;
    }

    /**
     * All backups. Those of one log are in its order, whatever the clocks of the nodes said. A cluster that was restored or founded again has
     * another log, whose backups follow.
     *
     * @throws IOException also if the manifest of a backup is corrupt
     */
    public List<Manifest> backups() throws IOException {
        List<Manifest> found = new ArrayList<>();
        for (Path file : manifests()) {
            try {
                found.add(Manifest.parse(Files.readString(file)));
            } catch (IOException e) {
                throw new IOException(
                        "the backup " + file + " is corrupt: " + e.getMessage()
                                + "; delete that file to use the others",
                        e);
            }
        }
        found.sort(Comparator.comparingLong((Manifest backup) -> backup.source().foundedNanos())
                .thenComparing(Manifest::position)
                .thenComparing(Manifest::time));
        return found;
    }

    private List<Path> manifests() throws IOException {
        return FileOperations.list(root.resolve(BACKUPS)).stream()
                .filter(file -> !file.toString().endsWith(AtomicFileWriter.NEXT))
                .toList();
    }

    /**
     * The last backup that was made at or before that time.
     *
     * @throws IOException with the reason, if there is none
     */
    public Manifest latest(Instant until) throws IOException {
        List<Manifest> all = backups();
        if (all.isEmpty()) {
            throw new IOException(root + " holds no backups");
        }
        Instant oldest =
                all.stream().map(Manifest::time).min(Comparator.naturalOrder()).orElseThrow();
        return all.stream()
                .filter(backup -> !backup.time().isAfter(until))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IOException(
                        "the oldest backup in " + root + " is of " + oldest + ", which is later than " + until));
    }

    /** The last term of the cluster that any backup has seen; 0 if there is none. */
    long lastTerm() throws IOException {
        return backups().stream()
                .mapToLong(backup -> backup.position().term())
                .max()
                .orElse(0);
    }

    /** The path of the file with this content. */
    Path file(String sha256) {
        return root.resolve(FILES).resolve(sha256);
    }

    /** For a file that is being copied. */
    Path incoming() {
        return root.resolve(INCOMING);
    }

    /** The list of the files that a backup has copied so far. */
    Path unfinished() {
        return root.resolve(UNFINISHED);
    }

    /** Whether the content is here. It was synced before it got its name, so its size is all that needs to be compared. */
    boolean has(BackupFileEntry file) {
        try {
            return Files.size(file(file.sha256())) == file.size();
        } catch (IOException e) {
            return false;
        }
    }

    /** A unique time for a new backup: a whole second, not before {@code happened}. */
    Instant free(Instant happened) {
        Instant time = Instant.ofEpochSecond(happened.plusNanos(999_999_999).getEpochSecond());
        while (Files.exists(manifest(time))) {
            time = time.plusSeconds(1);
        }
        return time;
    }

    Path manifest(Instant time) {
        return root.resolve(BACKUPS).resolve(time.toString().replace(":", "")); // not allowed on all file systems
    }

    /** From now on the backup exists. All its files must be here. */
    void add(Manifest made) throws IOException {
        FileOperations.syncDirectory(root.resolve(FILES));
        AtomicFileWriter.replace(manifest(made.time()), made.text());
        Files.deleteIfExists(unfinished());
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
            Files.delete(manifest(old.time()));
        }
        FileOperations.syncDirectory(root.resolve(BACKUPS));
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
        for (String name : namesIn(root.resolve(FILES))) {
            if (FILE_NAME.matcher(name).matches() && !needed.contains(name)) {
                Files.delete(file(name));
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (lockFile != null) {
            lockFile.close();
        }
    }
}
