package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * The file {@code cipher} of a data directory. It exists if the data is encrypted, and holds a check value that verifies the key. It is
 * written once, before the file {@code identity}: a directory cannot be encrypted or decrypted later.
 */
final class EncryptionKeyCheckFile {
    static final String NAME = "cipher";

    private static final String LINE = "key_check=";

    private EncryptionKeyCheckFile() {}

    /** For a directory without an identity. Replaces what an interrupted first start may have left. */
    static void begin(Path root, Encryption encryption) throws IOException {
        if (!encryption.isOn()) {
            Files.deleteIfExists(root.resolve(NAME));
            return;
        }
        String text = "# the data here is encrypted; do not edit\n" + LINE + checkOf(encryption) + "\n";
        AtomicFileWriter.writeAndSync(root.resolve(NAME), text);
        FileOperations.syncDirectory(root);
    }

    /** For a directory with an identity. Writes nothing. */
    static void check(Path root, Encryption encryption) throws IOException {
        Path file = root.resolve(NAME);
        boolean isEncrypted = Files.exists(file);
        if (!isEncrypted && encryption.isOn()) {
            throw new DataDirectoryException("data directory " + root + " was begun without encryption and stays so;"
                    + " remove encrypt and the key, or choose an empty directory with dir");
        } else if (isEncrypted && !encryption.isOn()) {
            throw new DataDirectoryException("data directory " + root + " is encrypted: encryption key required;"
                    + " set encrypt, and the key with the environment variable NATS_STREAMING_ENCRYPTION_KEY");
        } else if (isEncrypted && !encryption.key().matches(stored(root, file))) {
            throw new DataDirectoryException("data directory " + root + " is encrypted with another key;"
                    + " use the key that it was created with, or choose an empty directory with dir");
        }
    }

    private static byte[] stored(Path root, Path file) throws IOException {
        try {
            String check = Files.readString(file)
                    .lines()
                    .filter(line -> line.startsWith(LINE))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no " + LINE));
            return HexFormat.of().parseHex(check.substring(LINE.length()));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new DataDirectoryException(
                    "data directory " + root + ": its file \"" + NAME
                            + "\" is corrupt; restore that file or choose an empty directory with dir",
                    e);
        }
    }

    /** A value that differs between keys and does not reveal them; empty without encryption. */
    static String checkOf(Encryption encryption) {
        return encryption.isOn() ? HexFormat.of().formatHex(encryption.key().check()) : "";
    }
}
