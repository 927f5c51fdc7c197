package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.TablePropertiesCollectorFactory;

/**
 * The tables and how RocksDB is to keep them. Owns the native options, which must live as long as the database.
 *
 * <p>The order of the descriptors is that of {@link ChangeSet.Table}, then the messages, then the blobs, then RocksDB's own default family.
 * The default family holds the index of streams.
 *
 * <p>The messages table has a key for each run. The value is the run if it is small, and otherwise a reference to the same key in the
 * table of blobs. That table keeps its values in blob files, which compactions do not rewrite.
 */
final class ColumnFamilies implements AutoCloseable {
    static final byte[] MESSAGES = "messages".getBytes(StandardCharsets.UTF_8);
    static final byte[] BLOBS = "blobs".getBytes(StandardCharsets.UTF_8);

    /** Smaller runs stay in the messages table, where one read of a block brings many of them. Each blob takes a read of its own. */
    static final int BLOB_BYTES_MIN = 1 << 10;

    private static final int BLOCK_BYTES = 16 << 10;

    /** The index is read one row at a time. */
    private static final int INDEX_BLOCK_BYTES = 4 << 10;

    /** One lookup in a hundred reads a block for a key that a table does not have. */
    private static final int BLOOM_BITS_PER_KEY = 10;

    /** The part of the index's memtable that is a Bloom filter: about 10 bits for each message ID. Nearly all lookups of an ID find nothing. */
    private static final double MEMTABLE_BLOOM_RATIO = 0.02;

    /**
     * A seek steps over each tombstone, and an idle database keeps them for ever. So a table file is compacted as soon as it has this many
     * tombstones among twice as many consecutive keys.
     */
    private static final int DENSE_TOMBSTONES = 16_384;

    /** The first read after a range delete sorts all range deletes of the memtable, so it is flushed when it has this many. */
    private static final int RANGE_DELETES_MAX = 10_000;

    private final long indexCacheBytes;
    private final DBOptions options;
    private final Cache blockCache;
    private final Filter bloomFilter;
    private final List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();

    ColumnFamilies(StoreSettings settings) {
        NativeLibrary.load();
        indexCacheBytes = settings.indexCacheBytes();
        blockCache = new LRUCache(settings.blockCacheBytes());
        bloomFilter = new BloomFilter(BLOOM_BITS_PER_KEY);
        options = new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without it, and with the WAL off, a crash may bring back messages without the position, or the
                // reverse.
                .setAtomicFlush(true)
                // One flush and two compactions, so that a long collection of blobs does not stall writes.
                .setMaxBackgroundJobs(3)
                .setBytesPerSync(1 << 20)
                // Otherwise the thread that closes the last cursor on replaced files deletes them. That may be apply.
                .setAvoidUnnecessaryBlockingIO(true)
                // Tables and blob files together. It also bounds the memory for the indexes of tables.
                .setMaxOpenFiles(512)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
        for (ChangeSet.Table table : ChangeSet.Table.values()) {
            add(table.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8), settings.memtableBytes() / 4);
        }
        add(MESSAGES, settings.memtableBytes());
        add(BLOBS, settings.memtableBytes())
                .setEnableBlobFiles(true)
                .setBlobFileSize(settings.memtableBytes())
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                // A flush adds few keys, but of all channels. Each compaction of level 0 rewrites the whole next level.
                .setTargetFileSizeBase(4 << 20)
                .setMaxBytesForLevelBase(8 << 20);
        add(RocksDB.DEFAULT_COLUMN_FAMILY, settings.memtableBytes() / 2)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO)
                .setMemtableWholeKeyFiltering(true)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockSize(INDEX_BLOCK_BYTES)
                        .setBlockCache(blockCache)
                        .setFilterPolicy(bloomFilter));
    }

    private ColumnFamilyOptions add(byte[] name, long memtableBytes) {
        BlockBasedTableConfig blocks =
                new BlockBasedTableConfig().setBlockSize(BLOCK_BYTES).setBlockCache(blockCache);
        ColumnFamilyOptions family = compactingTombstones()
                .setMemtableMaxRangeDeletions(RANGE_DELETES_MAX)
                .setWriteBufferSize(memtableBytes)
                .setMaxWriteBufferNumber(3)
                .setTargetFileSizeBase(32 << 20)
                .setMaxBytesForLevelBase(128 << 20)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(blocks);
        descriptors.add(new ColumnFamilyDescriptor(name, family));
        return family;
    }

    /** The Java API has this setting only in the options for a whole database. */
    private static ColumnFamilyOptions compactingTombstones() {
        try (Options whole = new Options();
                TablePropertiesCollectorFactory collector =
                        TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                                2L * DENSE_TOMBSTONES, DENSE_TOMBSTONES, 0)) {
            whole.setTablePropertiesCollectorFactory(List.of(collector));
            return new ColumnFamilyOptions(whole);
        }
    }

    long indexCacheBytes() {
        return indexCacheBytes;
    }

    DBOptions options() {
        return options;
    }

    List<ColumnFamilyDescriptor> descriptors() {
        return descriptors;
    }

    @Override
    public void close() {
        descriptors.forEach(descriptor -> descriptor.getOptions().close());
        options.close();
        blockCache.close();
        bloomFilter.close();
    }
}
