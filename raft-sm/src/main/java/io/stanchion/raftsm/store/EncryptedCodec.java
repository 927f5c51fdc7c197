package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.NameHash;
import io.stanchion.raftsm.cipher.ValueCipher;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Rows and runs, encrypted, each bound to its table and key.
 *
 * <p>Keys of rows may be names of clients, so RocksDB has a hash instead, and the value holds key (length, 4 bytes;
 * then the key) and value together. A run's time and the number of its messages stay readable, because trimming asks
 * for them and not for the messages; its records are encrypted, and the authentication tag covers both values too,
 * instead of a checksum.
 *
 * <p>Still visible are the number and the sizes of rows and messages, their channel IDs, and their timestamps. The keys of the index of
 * streams have a hash for each token of a subject, so they show which subjects begin with the same tokens.
 */
final class EncryptedCodec implements StorageCodec {
    private final ValueCipher rows;
    private final ValueCipher runs;
    private final ValueCipher index;
    private final NameHash names;

    EncryptedCodec(DataKey key) {
        rows = key.valueCipher("rows");
        runs = key.valueCipher("runs");
        index = key.valueCipher("index");
        names = key.nameHash();
    }

    @Override
    public byte[] key(ChangeSet.Table table, ByteString rowKey) {
        return names.of(associatedData(table, rowKey.toByteArray()));
    }

    @Override
    public byte[] value(ChangeSet.Table table, byte[] storedKey, ByteString rowKey, ByteString value) {
        ByteBuffer row = ByteBuffer.allocate(Integer.BYTES + rowKey.size() + value.size());
        row.putInt(rowKey.size());
        rowKey.copyTo(row);
        value.copyTo(row);
        return rows.encrypt(row.array(), associatedData(table, storedKey));
    }

    @Override
    public ChangeSet.Row row(ChangeSet.Table table, ByteString storedKey, ByteString storedValue) {
        byte[] row;
        try {
            row = rows.decrypt(storedValue.asReadOnlyByteBuffer(), associatedData(table, storedKey.toByteArray()));
        } catch (DecryptionException e) {
            throw new DecryptionException("a row of " + table + " " + e.getMessage());
        }
        int keyLength = ByteBuffer.wrap(row).getInt();
        int valueAt = Integer.BYTES + keyLength;
        return new ChangeSet.Row(
                table,
                ByteString.copyFrom(row, Integer.BYTES, keyLength),
                UnsafeByteOperations.unsafeWrap(row, valueAt, row.length - valueAt));
    }

    private static byte[] associatedData(ChangeSet.Table table, byte[] key) {
        byte[] name = table.name().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(name.length + 1 + key.length)
                .put(name)
                .put((byte) 0) // where the name ends
                .put(key)
                .array();
    }

    @Override
    public ByteString indexKey(ByteString name, int start, int end) {
        byte[] input = new byte[1 + end]; // begins with a zero, unlike the name of any table
        name.substring(0, end).copyTo(input, 1);
        return UnsafeByteOperations.unsafeWrap(names.of(input));
    }

    @Override
    public boolean hashesNames() {
        return true;
    }

    @Override
    public byte[] indexValue(byte[] key, ByteString value) {
        return index.encrypt(value.toByteArray(), key);
    }

    @Override
    public ByteString readIndexValue(byte[] key, byte[] storedValue) {
        try {
            return UnsafeByteOperations.unsafeWrap(index.decrypt(ByteBuffer.wrap(storedValue), key));
        } catch (DecryptionException e) {
            throw new CorruptMessageException("a row of the index of streams " + e.getMessage());
        }
    }

    @Override
    public int length(PutRun run) {
        return RunValue.length(run) + ValueCipher.OVERHEAD;
    }

    @Override
    public void write(PutRun run, ByteBuffer to) {
        to.clear().putLong(run.timestampNanos()).putInt(run.count()).putInt(0);
        runs.encrypt(run.records().asReadOnlyByteBuffer(), associatedData(run), to);
        to.flip();
    }

    @Override
    public Run header(long first, byte[] header, int valueLength) {
        return RunValue.header(first, header, valueLength - ValueCipher.OVERHEAD);
    }

    @Override
    public PutRun read(long channelId, long first, byte[] value) {
        if (value.length < RunValue.HEADER_LENGTH) {
            throw new CorruptMessageException(
                    RunValue.describeLocation(channelId, first) + " has only " + value.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        PutRun empty = new PutRun(channelId, first, in.getInt(Long.BYTES), in.getLong(0), ByteString.EMPTY);
        try {
            byte[] records = runs.decrypt(in.position(RunValue.HEADER_LENGTH), associatedData(empty));
            return new PutRun(
                    channelId, first, empty.count(), empty.timestampNanos(), UnsafeByteOperations.unsafeWrap(records));
        } catch (DecryptionException e) {
            throw new CorruptMessageException(RunValue.describeLocation(channelId, first) + " " + e.getMessage());
        }
    }

    private static byte[] associatedData(PutRun run) {
        return ByteBuffer.allocate(TableKeys.RUN_LENGTH + Long.BYTES + Integer.BYTES)
                .putLong(run.channelId())
                .putLong(run.first())
                .putLong(run.timestampNanos())
                .putInt(run.count())
                .array();
    }
}
