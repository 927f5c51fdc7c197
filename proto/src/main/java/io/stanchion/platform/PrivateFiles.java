package io.stanchion.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;

/**
 * Keeps other users out of files. A private file has an owner-only mode, or on Windows an access control list with only its owner and the
 * administrators. Thread-safe.
 */
public final class PrivateFiles {
    private static final String PRIVATE_FILE = "rw-------";
    private static final String PRIVATE_DIRECTORY = "rwx------";
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("------rwx");
    private static final int STICKY_BIT = 1 << 9;

    private PrivateFiles() {}

    /** Creates an empty private file, which must not exist. */
    public static Path createPrivateFile(Path file) throws IOException {
        return withPrivateAcl(Files.createFile(file, mode(file, PRIVATE_FILE)));
    }

    /** Creates an empty private file with a random name. */
    public static Path createPrivateTempFile(Path directory, String prefix, String suffix) throws IOException {
        return withPrivateAcl(Files.createTempFile(directory, prefix, suffix, mode(directory, PRIVATE_FILE)));
    }

    /** Creates a private directory. Missing parents get the same mode. */
    public static Path createPrivateDirectory(Path directory) throws IOException {
        Files.createDirectories(directory, mode(directory, PRIVATE_DIRECTORY));
        return withPrivateAcl(directory);
    }

    /** Creates a private directory, which must not exist. For a parent in which other users could create it first. */
    public static Path createNewPrivateDirectory(Path directory) throws IOException {
        return withPrivateAcl(Files.createDirectory(directory, mode(directory, PRIVATE_DIRECTORY)));
    }

    /** Creates a private directory with a random name. */
    public static Path createPrivateTempDirectory(Path parent, String prefix) throws IOException {
        return withPrivateAcl(Files.createTempDirectory(parent, prefix, mode(parent, PRIVATE_DIRECTORY)));
    }

    /** Whether this is a private directory, and not a link to one. */
    public static boolean isPrivateDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        return Platform.isWindows(directory)
                ? WindowsAcl.isRestricted(directory)
                : Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS)
                        .equals(PosixFilePermissions.fromString(PRIVATE_DIRECTORY));
    }

    /** Makes an existing directory private. */
    public static void makePrivate(Path directory) throws IOException {
        if (Platform.isWindows(directory)) {
            WindowsAcl.restrict(directory);
        } else {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(PRIVATE_DIRECTORY));
        }
    }

    /** Whether the mode gives all users some access. False on Windows, where the list of an existing directory is the operator's choice. */
    public static boolean isOpenToAll(Path directory) throws IOException {
        return hasModes(directory) && !Collections.disjoint(Files.getPosixFilePermissions(directory), OTHERS);
    }

    /** Whether the directory has the sticky bit, as those have that all users share. */
    public static boolean isSticky(Path directory) throws IOException {
        return hasModes(directory) && ((int) Files.getAttribute(directory, "unix:mode") & STICKY_BIT) != 0;
    }

    /**
     * The attributes that give a new file this mode. There are none on Windows, where the file inherits the list of its directory.
     *
     * @param mode as {@code ls} shows it: {@code rw-r-----}
     */
    public static FileAttribute<?>[] mode(Path file, String mode) {
        return hasModes(file)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static Path withPrivateAcl(Path created) throws IOException {
        if (Platform.isWindows(created)) {
            WindowsAcl.restrict(created);
        }
        return created;
    }
}
