package io.stanchion.node.resolver;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads stored JWTs. A corrupt file is a fault of its JWT, and not of the directory, so it cannot keep a node from starting. */
final class JwtFile {
    private static final String SUFFIX = ".jwt";

    private JwtFile() {}

    /** @param key a valid public key, so that the path cannot escape the directory */
    static Path of(Path directory, String key) {
        return directory.resolve(key + SUFFIX);
    }

    /** Empty if there is no such directory. */
    static List<Path> allIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return FileOperations.list(directory).stream()
                .filter(file -> file.toString().endsWith(SUFFIX))
                .toList();
    }

    static void checkName(Path file, AccountJwt account) throws JwtException {
        if (!file.endsWith(account.head().subject() + SUFFIX)) {
            throw new JwtException("belongs to another account than its name says");
        }
    }

    /** Of a file that is too long for a JWT, this returns just enough for the decoder to refuse it. */
    static String read(Path file) throws JwtException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(Jwt.BYTES_MAX + 1), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new JwtException("cannot be read: " + IoErrors.of(e));
        }
    }

    static boolean holds(Path file, String token) {
        try {
            return read(file).equals(token);
        } catch (JwtException e) {
            return false;
        }
    }
}
