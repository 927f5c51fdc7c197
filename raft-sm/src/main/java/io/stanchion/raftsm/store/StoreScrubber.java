package io.stanchion.raftsm.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Reads all files of a database to find corruption. Each file is opened separately, because the database itself may
 * read from its cache. Blobs are read through the database, which has no cache for them. The page cache of the kernel can still hide corruption until it drops the file.
 */
final class StoreScrubber {
    private static final long PAGE_BYTES = 1 << 20;

    private final Database database;
    private final Throttle throttle;

    StoreScrubber(Database database, Throttle throttle) {
        this.database = database;
        this.throttle = throttle;
    }

    /**
     * @throws io.stanchion.raftsm.store.CorruptMessageException if a block or a run is corrupt
     * @throws java.io.UncheckedIOException if a read failed for a reason that may be transient
     */
    void run() throws InterruptedException {
        try (BlockCacheFree options = new BlockCacheFree()) {
            for (LiveFileMetaData table : database.tables()) {
                Path file = Path.of(table.path(), table.fileName());
                try {
                    read(file, table, options);
                } catch (RocksDBException e) {
                    if (Files.exists(file)) { // otherwise a compaction has replaced the file meanwhile
                        throw ReadFailureClassifier.unchecked("a table of the database can't be read", e);
                    }
                }
            }
            byte[] next = TableKeys.channelStart(0);
            while (next != null) {
                next = readBlobs(next);
            }
        }
    }

    /** Reads one page of blobs, and returns the key to continue with; null after the last page. No file is pinned between pages. */
    private byte @Nullable [] readBlobs(byte[] from) throws InterruptedException {
        long bytes = 0;
        byte[] next = null;
        Lock open = database.use();
        try (ReadOptions options = new ReadOptions().setFillCache(false);
                RocksIterator blobs = database.blobIterator(options)) {
            for (blobs.seek(from); blobs.isValid(); blobs.next()) {
                byte[] key = blobs.key();
                byte[] value = blobs.value();
                checkRun(key, value);
                bytes += key.length + value.length;
                if (bytes >= PAGE_BYTES) {
                    next = TableKeys.run(TableKeys.channelOf(key), TableKeys.first(key) + 1);
                    break;
                }
            }
            blobs.status();
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.unchecked("a blob file of the database can't be read", e);
        } finally {
            open.unlock();
        }
        throttle.acquire(bytes);
        return next;
    }

    private void checkRun(byte[] key, byte[] value) {
        database.codec().read(TableKeys.channelOf(key), TableKeys.first(key), value);
    }

    private void read(Path file, LiveFileMetaData table, BlockCacheFree options)
            throws RocksDBException, InterruptedException {
        try (SstFileReader reader = new SstFileReader(options.opening)) {
            open(reader, file);
            if (Arrays.equals(table.columnFamilyName(), ColumnFamilies.BLOBS)) {
                reader.verifyChecksum(); // a reader of a single table cannot iterate over references to blob files
                throttle.acquire(table.size());
            } else {
                readRows(reader, table.columnFamilyName(), options);
            }
        }
    }

    private void readRows(SstFileReader reader, byte[] family, BlockCacheFree options)
            throws RocksDBException, InterruptedException {
        boolean hasRuns = Arrays.equals(family, ColumnFamilies.MESSAGES);
        boolean isIndex = Arrays.equals(family, RocksDB.DEFAULT_COLUMN_FAMILY);
        try (SstFileReaderIterator rows = reader.newIterator(options.reading)) {
            long bytes = 0;
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                byte[] value = rows.value();
                if (hasRuns && value.length != RunBlobReference.LENGTH && !RunStub.isStub(value, value.length)) {
                    checkRun(key, value);
                } else if (isIndex) {
                    database.codec().readIndexValue(key, value);
                }
                bytes += key.length + value.length;
                if (bytes >= PAGE_BYTES) {
                    throttle.acquire(bytes);
                    bytes = 0;
                }
            }
            rows.status();
            throttle.acquire(bytes);
        }
    }

    /**
     * Opens the file while the database is open, so that it cannot belong to a checkpoint that has replaced the
     * database.
     */
    private void open(SstFileReader reader, Path file) throws RocksDBException {
        Lock open = database.use();
        try {
            reader.open(file.toString());
        } finally {
            open.unlock();
        }
    }

    /** Options that bypass the block cache. */
    private static final class BlockCacheFree implements AutoCloseable {
        private final Options opening =
                new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
        private final ReadOptions reading =
                new ReadOptions().setVerifyChecksums(true).setReadaheadSize(PAGE_BYTES);

        @Override
        public void close() {
            opening.close();
            reading.close();
        }
    }
}
