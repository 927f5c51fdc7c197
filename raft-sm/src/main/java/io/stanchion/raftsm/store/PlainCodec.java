package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;

/** Rows and runs without encryption. */
final class PlainCodec implements StorageCodec {
    @Override
    public byte[] key(ChangeSet.Table table, ByteString rowKey) {
        return rowKey.toByteArray();
    }

    @Override
    public byte[] value(ChangeSet.Table table, byte[] storedKey, ByteString rowKey, ByteString value) {
        return value.toByteArray();
    }

    @Override
    public ChangeSet.Row row(ChangeSet.Table table, ByteString storedKey, ByteString storedValue) {
        return new ChangeSet.Row(table, storedKey, storedValue);
    }

    @Override
    public ByteString indexKey(ByteString name, int start, int end) {
        return name.substring(start, end);
    }

    @Override
    public boolean hashesNames() {
        return false;
    }

    @Override
    public byte[] indexValue(byte[] key, ByteString value) {
        return value.toByteArray();
    }

    @Override
    public ByteString readIndexValue(byte[] key, byte[] storedValue) {
        return UnsafeByteOperations.unsafeWrap(storedValue);
    }

    @Override
    public int length(PutRun run) {
        return RunValue.length(run);
    }

    @Override
    public void write(PutRun run, ByteBuffer to) {
        RunValue.write(run, to);
    }

    @Override
    public Run header(long first, byte[] header, int valueLength) {
        return RunValue.header(first, header, valueLength);
    }

    @Override
    public PutRun read(long channelId, long first, byte[] value) {
        return RunValue.read(channelId, first, value);
    }
}
