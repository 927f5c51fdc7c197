package io.stanchion.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Lists, syncs, renames and links files. All methods block. Thread-safe. */
public final class FileOperations {
    private static final int RENAME_ATTEMPTS = 100;
    private static final long RENAME_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private FileOperations() {}

    /** The entries of a directory, in no particular order. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** The names of these entries. */
    public static List<String> listNames(Path directory) throws IOException {
        return list(directory).stream()
                .map(entry -> String.valueOf(entry.getFileName()))
                .toList();
    }

    /** Makes the content of a file survive a crash. */
    public static void syncFile(Path file) throws IOException {
        // Windows flushes only a file that is open for writing, and Java does not report the refusal.
        force(file, Platform.isWindows(file) ? StandardOpenOption.WRITE : StandardOpenOption.READ);
    }

    /**
     * Makes created, renamed and deleted files of a directory survive a crash. Does nothing on Windows, where Java cannot open a directory.
     * NTFS journals these changes in order, and writes the journal when the next file is synced.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!Platform.isWindows(directory)) {
            force(directory, StandardOpenOption.READ);
        }
    }

    /** Makes the new name of a renamed file survive a crash. */
    public static void syncName(Path file) throws IOException {
        if (Platform.isWindows(file)) {
            syncFile(file);
        } else {
            syncDirectory(file.resolveSibling("."));
        }
    }

    private static void force(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel open = FileChannel.open(path, access)) {
            open.force(true);
        }
    }

    /**
     * Renames a file or a directory atomically, and replaces a file that has the new name. Windows refuses this while the replaced file, or
     * a file in the renamed directory, is open. Virus scanners open new files briefly, so this waits for up to two seconds there.
     */
    public static void rename(Path source, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (FileSystemException e) {
                if (!Platform.isWindows(source) || !mayBeInUse(e) || attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(RENAME_RETRY_NANOS);
            }
        }
    }

    /** A sharing violation has no exception type of its own. */
    private static boolean mayBeInUse(FileSystemException failure) {
        return failure instanceof AccessDeniedException || failure.getClass() == FileSystemException.class;
    }

    /**
     * Makes a file readable under a second name. A symbolic link needs a privilege on Windows, so there it is a hard link, or a copy if the
     * names are on different volumes.
     *
     * @param file an absolute path
     */
    public static void link(Path name, Path file) throws IOException {
        if (!Platform.isWindows(name)) {
            Files.createSymbolicLink(name, file);
            return;
        }
        try {
            Files.createLink(name, file);
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.copy(file, name);
        }
    }
}
