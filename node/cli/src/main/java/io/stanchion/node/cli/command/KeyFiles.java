package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.node.config.io.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the files of {@link NkeyCommand}. A key may be on any line, so credentials files work too. Errors never contain a key. */
final class KeyFiles {
    private KeyFiles() {}

    static NkeyPair readSeed(Path file) throws IOException {
        return lines(file)
                .map(NkeyPair::parse)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IOException(name(file) + " has no line with a seed, which begins with S"));
    }

    static Nkey readPublicKey(Path file) throws IOException {
        return lines(file)
                .flatMap(line -> Stream.of(Role.values())
                        .filter(role -> role != Role.CURVE)
                        .map(role -> Nkey.parse(role, line)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IOException(name(file) + " has no line with a public key that can sign"));
    }

    static Stream<String> lines(Path file) throws IOException {
        return new String(read(file), StandardCharsets.UTF_8).lines().map(String::strip);
    }

    static byte[] read(Path file) throws IOException {
        return read(file, Integer.MAX_VALUE);
    }

    /** Reads the start of a file, which may be a pipe or a device. */
    static byte[] read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        } catch (IOException e) {
            throw new IOException("cannot read " + name(file) + ": " + IoErrors.of(e), e);
        }
    }

    /** A user may have given a seed in place of its file. */
    private static String name(Path file) {
        return NkeyPair.parse(file.toString()) == null ? file.toString() : "a file that is named like a seed";
    }
}
