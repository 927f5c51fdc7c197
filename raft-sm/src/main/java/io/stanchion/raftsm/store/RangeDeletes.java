package io.stanchion.raftsm.store;

import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Range deletes that do not slow down backward seeks. RocksDB ends such a seek on the key before the one that it has found, even below the lower
 * bound. On the way, it steps over each key that a range delete in the same memtable or file covers. So a seek to the first row of a stream would
 * pass all rows of a deleted neighbor. A point tombstone at the end of the range stops it there.
 */
final class RangeDeletes {
    private RangeDeletes() {}

    /**
     * @param from inclusive, and less than {@code to}
     * @param to exclusive, and as long as {@code from}
     */
    static void add(WriteBatch batch, ColumnFamilyHandle family, byte[] from, byte[] to) throws RocksDBException {
        batch.deleteRange(family, from, to);
        batch.delete(family, keyJustBefore(to));
    }

    /** For example, {@code 06 FF FF} for {@code 07 00}. */
    private static byte[] keyJustBefore(byte[] key) {
        byte[] before = Arrays.copyOf(key, key.length + 1);
        int at = key.length;
        while (before[at] == 0) {
            before[at--] = -1;
        }
        before[at]--;
        return before;
    }
}
