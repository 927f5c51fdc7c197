package io.stanchion.node.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the other users of this machine out of directories with messages. The mode of a directory protects all files below it. */
public final class PrivateDirectory {
    private static final Logger log = LoggerFactory.getLogger(PrivateDirectory.class);
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("------rwx");

    private PrivateDirectory() {}

    /** Creates the directory for its owner only, unless it exists. Missing parents get the usual mode. */
    public static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.exists(parent)) {
            Files.createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, forOwnerOnly(directory));
        }
    }

    /**
     * Restricts a directory to its owner if everybody has access to it. Access for the group alone stays, because an operator has chosen that. So does
     * the mode of a directory that belongs to another user, such as the root of a volume.
     */
    public static void restrict(Path directory) throws IOException {
        if (!hasModes(directory) || Collections.disjoint(Files.getPosixFilePermissions(directory), OTHERS)) {
            return;
        }
        try {
            Files.setPosixFilePermissions(directory, OWNER);
        } catch (FileSystemException e) {
            log.info("other users can enter {}, and this user cannot change its mode: {}", directory, Reasons.of(e));
        }
    }

    static FileAttribute<?>[] forOwnerOnly(Path place) {
        return hasModes(place)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER)}
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path place) {
        return place.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
