package io.stanchion.node.sql;

import io.stanchion.node.storage.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The directory for the cache of a server without {@code dir}. It is passed from one node to the next in the same process, so that a restart after
 * an outage need not load the database again. Thread-safe.
 */
public final class TemporaryCache implements AutoCloseable {
    private @Nullable MemoryStore kept;
    private boolean isClosed;

    /** The directory of the previous node, or an empty one. If this process is killed, the next process deletes it. */
    synchronized MemoryStore take() throws IOException {
        MemoryStore taken = kept;
        kept = null;
        return taken != null ? taken : MemoryStore.create(Path.of(System.getProperty("java.io.tmpdir")));
    }

    synchronized void giveBack(MemoryStore directory) throws IOException {
        kept = directory;
        if (isClosed) {
            close();
        }
    }

    /** No further node starts. Deletes the directory now, or when the last node gives it back. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (kept != null) {
            take().close();
        }
    }
}
