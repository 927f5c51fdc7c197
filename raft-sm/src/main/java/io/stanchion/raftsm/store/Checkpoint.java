package io.stanchion.raftsm.store;

import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A copy of the database at one position, made of hard links. Its files never change. Closing it deletes them. */
public final class Checkpoint implements AutoCloseable {
    private final Path directory;
    private final LogPosition position;
    private final Runnable onClose;

    Checkpoint(Path directory, LogPosition position, Runnable onClose) {
        this.directory = directory;
        this.position = position;
        this.onClose = onClose;
    }

    public Path directory() {
        return directory;
    }

    /** The last entry that was applied to the checkpoint. */
    public LogPosition position() {
        return position;
    }

    /** All its files; there are no subdirectories. */
    public List<Path> files() throws IOException {
        return FileOperations.list(directory).stream().sorted().toList();
    }

    /** Whether a file of this name has the same content in all checkpoints of a database: a table, or a blob file. */
    public static boolean isImmutable(String fileName) {
        return fileName.endsWith(".sst") || fileName.endsWith(".blob");
    }

    /** Never fails: a file that cannot be deleted now is deleted when a later checkpoint is closed, or at the next start. */
    @Override
    public void close() {
        onClose.run();
    }
}
