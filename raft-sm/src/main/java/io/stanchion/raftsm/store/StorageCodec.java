package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;

/**
 * The encoding of rows and runs in RocksDB: plain or encrypted. Keys of runs are numbers, and are never encrypted.
 * Thread-safe.
 */
interface StorageCodec {
    /** The key under which RocksDB has a row. */
    byte[] key(ChangeSet.Table table, ByteString rowKey);

    byte[] value(ChangeSet.Table table, byte[] storedKey, ByteString rowKey, ByteString value);

    ChangeSet.Row row(ChangeSet.Table table, ByteString storedKey, ByteString storedValue);

    /** See {@link io.stanchion.raftsm.model.row.IndexStore#keyOf}. */
    ByteString indexKey(ByteString name, int start, int end);

    /** False if {@link #indexKey} returns each part itself. */
    boolean hashesNames();

    /** Encodes the value of a row of the index of streams. */
    byte[] indexValue(byte[] key, ByteString value);

    /** @throws CorruptMessageException if the value is not what was written */
    ByteString readIndexValue(byte[] key, byte[] storedValue);

    /** The length of the encoded run, in bytes. */
    int length(PutRun run);

    /** Writes {@link #length} bytes and leaves the buffer ready to be read. */
    void write(PutRun run, ByteBuffer to);

    /**
     * Decodes the metadata of a run.
     *
     * @param header the value, as far as {@link RunValue#HEADER_LENGTH}
     */
    Run header(long first, byte[] header, int valueLength);

    /** @throws CorruptMessageException if the value is not what was written */
    PutRun read(long channelId, long first, byte[] value);
}
