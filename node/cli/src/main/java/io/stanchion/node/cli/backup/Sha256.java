package io.stanchion.node.cli.backup;

import io.stanchion.platform.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/** The checksum of all files of a backup. */
final class Sha256 {
    private static final int BUFFER_BYTES = 1 << 20;

    private Sha256() {}

    /**
     * Copies a file, and returns its checksum in hexadecimal digits.
     *
     * @param onRead receives the size of each part that was read
     */
    static String copy(Path file, OutputStream target, LongConsumer onRead) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest digest = Platform.sha256();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                digest.update(buffer, 0, read);
                target.write(buffer, 0, read);
                onRead.accept(read);
            }
            return hex(digest.digest());
        }
    }

    static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }
}
