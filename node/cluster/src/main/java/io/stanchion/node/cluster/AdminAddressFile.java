package io.stanchion.node.cluster;

import io.stanchion.node.config.PeerSecurity;
import io.stanchion.platform.FileOperations;
import io.stanchion.platform.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The file through which local commands find a standalone node, which has no peer port. The node listens on a free loopback port and writes
 * the port number and a connection secret to this file in its data directory. Only users who can read the data directory can use the port.
 *
 * @param secret generated at each start
 */
public record AdminAddressFile(int port, String secret) {
    private static final String NAME = "admin-address";
    private static final int SECRET_BYTES = 32;

    /** Generates a secret. The port is not known yet. */
    static AdminAddressFile begin() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return new AdminAddressFile(0, HexFormat.of().formatHex(secret));
    }

    public PeerSecurity security(String clusterId) {
        return PeerSecurity.ofRandomSecret(clusterId, secret);
    }

    void write(Path directory) throws IOException {
        Path written = PrivateFiles.createPrivateTempFile(directory, NAME, ".new");
        Files.writeString(written, port + " " + secret + "\n");
        FileOperations.rename(written, directory.resolve(NAME));
    }

    /** @throws IOException if the file does not exist, or this user may not read it */
    public static AdminAddressFile read(Path directory) throws IOException {
        String[] words = Files.readString(directory.resolve(NAME)).strip().split(" ", -1);
        try {
            return new AdminAddressFile(Integer.parseInt(words[0]), words[words.length - 1]);
        } catch (NumberFormatException e) {
            throw new IOException(directory.resolve(NAME) + " is corrupt", e);
        }
    }

    /** @throws IOException if the file does not exist */
    public static Instant writtenAt(Path directory) throws IOException {
        return Files.getLastModifiedTime(directory.resolve(NAME)).toInstant();
    }

    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
    }
}
