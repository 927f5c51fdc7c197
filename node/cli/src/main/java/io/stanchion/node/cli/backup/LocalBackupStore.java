package io.stanchion.node.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Backups in a directory. The file {@code lock} is locked while a process uses the directory. */
final class LocalBackupStore implements BackupStore {
    private static final String LOCK = "lock";
    private static final String INCOMING = "incoming";
    private static final Set<String> OWN_FILES =
            Set.of(BACKUPS, FILES, LOCK, INCOMING, UNFINISHED, UNFINISHED + AtomicFileWriter.NEXT);
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path root;
    private final @Nullable FileChannel lockFile;

    private LocalBackupStore(Path root, @Nullable FileChannel lockFile) {
        this.root = root;
        this.lockFile = lockFile;
    }

    /** Opens the directory for a new backup, and creates it if it does not exist. No other process can use it meanwhile. */
    static LocalBackupStore openToWrite(Path root) throws IOException {
        if (Files.isDirectory(root) && !hasManifest(root) && !isUnused(root)) {
            throw new IOException(root + " holds other files; choose an empty directory for the backups");
        }
        PrivateDirectory.create(root);
        PrivateDirectory.restrict(root, name -> OWN_FILES.contains(name) && Files.isRegularFile(root.resolve(LOCK)));
        PrivateDirectory.createChild(root.resolve(BACKUPS));
        PrivateDirectory.createChild(root.resolve(FILES));
        FileChannel lockFile =
                FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return new LocalBackupStore(root, locked(root, lockFile, false));
    }

    /** Opens the directory to read from it. Other processes can read as well, but not write. */
    static LocalBackupStore openToRead(Path root) throws IOException {
        if (!isBackupDirectory(root)) {
            throw new IOException(root + " holds no backups");
        }
        try {
            return new LocalBackupStore(
                    root, locked(root, FileChannel.open(root.resolve(LOCK), StandardOpenOption.READ), true));
        } catch (NoSuchFileException e) {
            return new LocalBackupStore(root, null); // a copy of the directory, which has no writer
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

    @Override
    public List<String> list(String directory) throws IOException {
        return namesIn(root.resolve(directory)).stream()
                .filter(name -> !name.endsWith(AtomicFileWriter.NEXT))
                .toList();
    }

    @Override
    public long size(String name) {
        try {
            return Files.size(root.resolve(name));
        } catch (IOException e) {
            return -1;
        }
    }

    @Override
    public void read(String name, Sink sink) throws IOException {
        try (InputStream in = Files.newInputStream(root.resolve(name))) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                sink.accept(buffer, read);
            }
        }
    }

    @Override
    public String readText(String name) throws IOException {
        return new String(Files.readAllBytes(root.resolve(name)), UTF_8);
    }

    @Override
    public void writeText(String name, String text) throws IOException {
        FileOperations.syncDirectory(root.resolve(FILES));
        AtomicFileWriter.replace(root.resolve(name), text);
    }

    @Override
    public Path incoming() {
        return root.resolve(INCOMING);
    }

    @Override
    public void addIncoming(String name) throws IOException {
        FileOperations.rename(incoming(), root.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        if (Files.deleteIfExists(root.resolve(name)) && name.startsWith(BACKUPS)) {
            FileOperations.syncDirectory(root.resolve(BACKUPS));
        }
    }

    @Override
    public String locate(String name) {
        return root.resolve(name).toString();
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public Path newTempDirectory() throws IOException {
        return Files.createTempDirectory("stanchion-backup-");
    }

    @Override
    public String toString() {
        return root.toString();
    }

    @Override
    public void close() throws IOException {
        if (lockFile != null) {
            lockFile.close();
        }
    }
}
