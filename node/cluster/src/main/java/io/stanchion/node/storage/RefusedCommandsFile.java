package io.stanchion.node.storage;

import com.google.protobuf.TextFormat;
import io.stanchion.platform.FileOperations;
import io.stanchion.proto.mark.RefusedCommandsRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** The file of {@link RefusedCommands}: a line with a checksum, and the record as text. It exists only if apply has ever thrown in the cluster. */
final class RefusedCommandsFile {
    static final String NAME = "refused-commands";

    private RefusedCommandsFile() {}

    static RefusedCommandsRecord read(Path root) throws IOException {
        Path file = root.resolve(NAME);
        if (Files.notExists(file)) {
            return RefusedCommandsRecord.getDefaultInstance();
        }
        String content = new String(RaftLogStartupCheck.readAll(file), StandardCharsets.UTF_8);
        String text = content.substring(content.indexOf('\n') + 1);
        if (!content.equals(withChecksum(text))) {
            throw new CorruptDataException(file + " does not match its checksum");
        }
        return TextFormat.parse(text, RefusedCommandsRecord.class);
    }

    static void write(Path root, RefusedCommandsRecord record) throws IOException {
        AtomicFileWriter.replace(
                root.resolve(NAME), withChecksum(TextFormat.printer().printToString(record)));
    }

    /** Without the file, a single node stops at a refused command again if it replays that entry. */
    static void moveIfCorrupt(Path root, Path target) throws IOException {
        try {
            read(root);
        } catch (CorruptDataException e) {
            FileOperations.rename(root.resolve(NAME), target.resolve(NAME));
        }
    }

    private static String withChecksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return "# checksum " + crc.getValue() + "\n" + text;
    }
}
