package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Replaces small files atomically: after a crash a file has either its old or its new content. */
public final class AtomicFileWriter {
    /** Suffix of the temporary file that holds the new content. */
    public static final String NEXT = ".new";

    private AtomicFileWriter() {}

    /** Writes the new content to a temporary file, syncs it, and renames it to the old name. */
    public static void replace(Path file, String text) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + NEXT);
        writeAndSync(next, text);
        FileOperations.rename(next, file);
        FileOperations.syncName(file);
    }

    /** Not atomic: a crash can leave a part of the text. */
    static void writeAndSync(Path file, String text) throws IOException {
        try (FileChannel out = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
    }
}
