package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the other users of this machine out of directories with messages. The mode of a directory protects all files below it. */
public final class PrivateDirectory {
    private static final Logger log = LoggerFactory.getLogger(PrivateDirectory.class);

    private PrivateDirectory() {}

    /** Creates the directory for its owner only, unless it exists. Missing parents get the usual mode. */
    public static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.exists(parent)) {
            Files.createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createPrivateDirectory(directory);
        }
    }

    /**
     * Restricts a directory to its owner if everyone has access to it. Access for only the group stays, because an operator has chosen
     * that. So does the mode of a directory that belongs to another user, such as the root of a volume. A directory that has other purposes
     * is never changed: one with foreign files, one with the sticky bit such as {@code /tmp}, and the home directory.
     *
     * @param isOwn whether a file with this name belongs to this program
     */
    public static void restrict(Path directory, Predicate<String> isOwn) throws IOException {
        if (!PrivateFiles.isOpenToAll(directory)) {
            return;
        }
        if (isShared(directory) || !holdsOnly(directory, isOwn)) {
            log.info("other users can enter {}; its mode stays, because it may have other purposes", directory);
            return;
        }
        try {
            PrivateFiles.makePrivate(directory);
        } catch (FileSystemException e) {
            log.info("other users can enter {}, and this user cannot change its mode: {}", directory, IoErrors.of(e));
        }
    }

    private static boolean isShared(Path directory) throws IOException {
        File home = new File(System.getProperty("user.home"));
        return PrivateFiles.isSticky(directory)
                || directory.toRealPath().toString().equals(home.getCanonicalPath());
    }

    private static boolean holdsOnly(Path directory, Predicate<String> isOwn) throws IOException {
        return FileOperations.listNames(directory).stream().allMatch(isOwn.or("lost+found"::equals));
    }

    /** Creates a subdirectory that the group can read, unless it exists. So the mode of the parent decides whether the group has access. */
    public static void createChild(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, PrivateFiles.mode(directory, "rwxr-x---"));
        }
    }
}
