package io.stanchion.gateway.security.ocsp;

import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files in which responses survive a restart. They are caches, so a failure only causes a warning. */
final class OcspFiles {
    private static final Logger log = LoggerFactory.getLogger(OcspFiles.class);
    private static final int FILE_BYTES_MAX = 4 << 20;

    private OcspFiles() {}

    /** Empty if there is no such file. */
    static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(FILE_BYTES_MAX);
        } catch (NoSuchFileException e) {
            return new byte[0];
        } catch (IOException e) {
            log.warn("cannot read the OCSP responses in {}, so they are fetched again: {}", file, e.toString());
            return new byte[0];
        }
    }

    /** Replaces the file atomically. Returns whether that has succeeded. */
    static boolean tryWrite(Path file, byte[] content) {
        try {
            Path directory = Files.createDirectories(
                    Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Path temporary = PrivateFiles.createPrivateTempFile(directory, "ocsp", ".tmp");
            try {
                Files.write(temporary, content);
                FileOperations.syncFile(temporary);
                FileOperations.rename(temporary, file);
            } finally {
                Files.deleteIfExists(temporary);
            }
            return true;
        } catch (IOException e) {
            log.warn("cannot write {}, so a restart fetches its OCSP responses again: {}", file, e.toString());
            return false;
        }
    }
}
