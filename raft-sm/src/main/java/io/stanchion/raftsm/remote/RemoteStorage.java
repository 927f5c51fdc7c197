package io.stanchion.raftsm.remote;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;

/**
 * Objects below one location: a prefix in an S3 bucket, or a directory. {@code toString} names the location, and has no secrets.
 *
 * <p>A key consists of segments between slashes. A segment has letters, digits and {@code ._-}, and does not start with a dot. No key may be
 * the parent of another key.
 *
 * <p>Thread-safe. All methods block. A put or a delete that has failed may still take effect later. Callers must verify the bytes that they read.
 */
public interface RemoteStorage extends AutoCloseable {
    /** How much {@link #startsWith} reads at once. */
    int COMPARED_BYTES = 128 << 10;

    /** @param modified by the clock of the storage, which may have whole seconds only */
    record Entry(String key, long size, Instant modified) {}

    /** Receives the objects of a listing. It may use the storage, for example to delete the object. */
    @FunctionalInterface
    interface Visitor {
        void visit(Entry object) throws IOException;
    }

    /** Creates or replaces an object atomically. The object is durable when this returns. */
    void put(String key, byte[] content) throws IOException;

    /**
     * Reads exactly {@code length} bytes, at least one.
     *
     * @throws NoSuchFileException if there is no such object
     * @throws IOException also if the object ends before the range does
     */
    byte[] get(String key, long offset, int length) throws IOException;

    /**
     * Whether an object begins with these bytes, at least one. Holds no second copy of them in memory.
     *
     * @throws IOException as {@link #get} does
     */
    boolean startsWith(String key, byte[] content) throws IOException;

    /** Visits all objects whose keys start with the prefix, in no particular order. */
    void list(String prefix, Visitor visitor) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String key) throws IOException;

    @Override
    void close();
}
