package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.store.SpaceReclaimer.BlobFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB of this layout. Thread-safe: native code must not run on a closed database, so every use is between {@link #use} and
 * the unlock of what it returned, and closing waits for them.
 */
final class Database implements AutoCloseable {

    /** RocksDB's file that names the current manifest. */
    private static final String LIST_NAME = "CURRENT";

    private final Path directory;
    private final Encryption encryption;
    private final StorageCodec codec;
    private final ColumnFamilies families;
    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> handles;
    private final Map<ChangeSet.Table, ColumnFamilyHandle> tables = new EnumMap<>(ChangeSet.Table.class);
    private final ColumnFamilyHandle messages;
    private final ColumnFamilyHandle blobs;
    private final IndexTable index;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final ReentrantReadWriteLock lifetime = new ReentrantReadWriteLock();
    private final AtomicLong replacedBytes = new AtomicLong();
    private boolean closed;

    private Database(
            Path directory,
            Encryption encryption,
            ColumnFamilies families,
            RocksDB rocks,
            List<ColumnFamilyHandle> handles) {
        this.directory = directory;
        this.encryption = encryption;
        this.codec = encryption.isOn() ? new EncryptedCodec(encryption.key()) : new PlainCodec();
        this.families = families;
        this.rocks = rocks;
        this.handles = handles;
        for (ChangeSet.Table table : ChangeSet.Table.values()) {
            tables.put(table, handles.get(tables.size()));
        }
        messages = handles.get(tables.size());
        blobs = handles.get(tables.size() + 1);
        index = new IndexTable(rocks, handles.get(tables.size() + 2), codec, this::use, families.indexCacheBytes());
    }

    /**
     * Opens the database in this directory, or creates an empty one.
     *
     * @throws DecryptionException if it was written with another encryption
     */
    static Database open(Path directory, StoreSettings settings, Encryption encryption) throws IOException {
        Files.createDirectories(directory);
        refuseTablesWithoutList(directory);
        Database database = open(
                directory,
                encryption,
                new ColumnFamilies(settings),
                (families, handles) ->
                        RocksDB.open(families.options(), directory.toString(), families.descriptors(), handles));
        database.writeFormat();
        return database;
    }

    /** Without a manifest, RocksDB would create an empty database beside the table files. */
    private static void refuseTablesWithoutList(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(LIST_NAME))
                && FileOperations.list(directory).stream()
                        .anyMatch(file ->
                                Checkpoint.isImmutable(file.getFileName().toString()))) {
            throw new CorruptStoreException(directory.resolve(LIST_NAME) + " is missing, and there are tables");
        }
    }

    /** Opens an existing database for reading; nothing else may have it open for writing. */
    static Database openReadOnly(Path directory, Encryption encryption) throws IOException {
        return open(
                directory,
                encryption,
                new ColumnFamilies(StoreSettings.defaults()),
                (families, handles) -> RocksDB.openReadOnly(
                        families.options(), directory.toString(), families.descriptors(), handles));
    }

    @FunctionalInterface
    private interface Opener {
        RocksDB open(ColumnFamilies families, List<ColumnFamilyHandle> handles) throws RocksDBException;
    }

    private static Database open(Path directory, Encryption encryption, ColumnFamilies families, Opener opener)
            throws IOException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        Database database;
        try {
            database = new Database(directory, encryption, families, opener.open(families, handles), handles);
        } catch (RocksDBException e) {
            families.close();
            throw notOpened(directory, e);
        }
        try {
            database.checkFormat();
            database.checkEncryptionKey();
            database.checkBlobFiles();
            return database;
        } catch (IOException | RuntimeException e) {
            database.close();
            throw e;
        }
    }

    private static IOException notOpened(Path directory, RocksDBException e) {
        String what = "can't open the database in " + directory;
        return lacksList(directory)
                ? new CorruptStoreException(what + ": " + e.getMessage(), e)
                : ReadFailureClassifier.checked(what, e);
    }

    /** RocksDB reports a missing manifest as an I/O error, as if it were transient. */
    private static boolean lacksList(Path directory) {
        Path name = directory.resolve(LIST_NAME);
        try {
            return Files.exists(name)
                    && Files.notExists(directory.resolve(Files.readString(name).strip()));
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    private void checkFormat() throws IOException {
        byte[] stored = get(TableKeys.FORMAT);
        if (stored == null) {
            if (position().equals(LogPosition.NONE)) {
                return; // nothing was flushed yet
            }
            throw new CorruptStoreException("the database in " + directory + " does not say which format it has");
        }
        int format = stored.length == Integer.BYTES ? ByteBuffer.wrap(stored).getInt() : -1;
        if (format != DataFormat.VERSION) {
            throw new IOException(DataFormat.refusal("the database in " + directory, format));
        }
    }

    private void checkEncryptionKey() throws IOException {
        byte[] stored = get(TableKeys.KEY_CHECK);
        if (stored == null && encryption.isOn() && !position().equals(LogPosition.NONE)) {
            throw new DecryptionException("the database in " + directory + " is not encrypted, but this node encrypts");
        } else if (stored != null && !encryption.isOn()) {
            throw new DecryptionException("the database in " + directory + " is encrypted: encryption key required");
        } else if (stored != null && !encryption.key().matches(stored)) {
            throw new DecryptionException(
                    "the database in " + directory + " is encrypted with another key than this node's");
        }
    }

    /** RocksDB notices a missing or truncated table when it opens the database, but such a blob file only when it reads that file. */
    private void checkBlobFiles() throws IOException {
        try {
            List<Path> files = liveBlobFiles();
            long expected = blobFiles().bytes();
            long found = 0;
            String problem = "one is truncated";
            for (Path file : files) {
                try {
                    found += Files.size(file);
                } catch (NoSuchFileException e) {
                    problem = file + " is missing";
                }
            }
            // The second listing rules out that a compaction has replaced files meanwhile.
            if (found < expected && files.equals(liveBlobFiles())) {
                throw new CorruptStoreException("the blob files in " + directory + " are incomplete: " + problem);
            }
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.checked("can't list the files of " + directory, e);
        }
    }

    private List<Path> liveBlobFiles() throws RocksDBException {
        return rocks.getLiveFiles(false).files.stream()
                .filter(name -> name.endsWith(".blob"))
                .map(name -> Path.of(directory.toString(), name))
                .toList();
    }

    /** The format reaches the disk in the same flush as the first position. */
    private void writeFormat() throws IOException {
        byte[] format =
                ByteBuffer.allocate(Integer.BYTES).putInt(DataFormat.VERSION).array();
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(family(ChangeSet.Table.META), TableKeys.FORMAT, format);
            if (encryption.isOn()) {
                batch.put(
                        family(ChangeSet.Table.META),
                        TableKeys.KEY_CHECK,
                        encryption.key().check());
            }
            write(batch);
        } catch (RocksDBException e) {
            close();
            throw new IOException("can't write to " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Keeps the database open until the returned lock is unlocked. */
    Lock use() {
        Lock lock = lifetime.readLock();
        lock.lock();
        if (closed) {
            lock.unlock();
            throw new IllegalStateException("the database in " + directory + " is closed");
        }
        return lock;
    }

    /** The last entry that this database has seen. */
    LogPosition position() throws IOException {
        byte[] stored = get(TableKeys.POSITION);
        if (stored == null) {
            return LogPosition.NONE;
        }
        ByteBuffer in = ByteBuffer.wrap(stored);
        return new LogPosition(in.getLong(), in.getLong());
    }

    private byte @Nullable [] get(byte[] key) throws IOException {
        Lock lock = use();
        try {
            return rocks.get(family(ChangeSet.Table.META), key);
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.checked("can't read " + directory, e);
        } finally {
            lock.unlock();
        }
    }

    /** All rows of the small tables, except for the store's own. */
    List<ChangeSet.Row> rows() throws IOException {
        return rows(ChangeSet.Table.values());
    }

    List<ChangeSet.Row> rows(ChangeSet.Table... tables) throws IOException {
        List<ChangeSet.Row> rows = new ArrayList<>();
        Lock lock = use();
        try (ReadOptions options = new ReadOptions()) {
            for (ChangeSet.Table table : tables) {
                readRows(table, options, rows);
            }
            return rows;
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.checked("can't read " + directory, e);
        } finally {
            lock.unlock();
        }
    }

    private void readRows(ChangeSet.Table table, ReadOptions options, List<ChangeSet.Row> rows)
            throws RocksDBException {
        try (RocksIterator rowsOfTable = rocks.newIterator(family(table), options)) {
            for (rowsOfTable.seekToFirst(); rowsOfTable.isValid(); rowsOfTable.next()) {
                ByteString key = UnsafeByteOperations.unsafeWrap(rowsOfTable.key());
                if (!TableKeys.isOwn(table, key)) {
                    rows.add(codec.row(table, key, UnsafeByteOperations.unsafeWrap(rowsOfTable.value())));
                }
            }
            rowsOfTable.status();
        }
    }

    /** A cursor over one channel's runs; {@link #use} the database as long as it is open. */
    RunCursor cursor(long channelId, long readaheadBytes) {
        return new RunCursor(rocks, messages, blobs, codec, channelId, readaheadBytes, null);
    }

    /** As {@link #cursor}, for runs that may be rewritten meanwhile: it sees both tables at the same moment. */
    RunCursor consistentCursor(long channelId, long readaheadBytes) {
        return new RunCursor(rocks, messages, blobs, codec, channelId, readaheadBytes, rocks.getSnapshot());
    }

    /** Reads a run that must be written; null if it is offloaded. Only for the writer, because nobody else changes both tables meanwhile. */
    ChangeSet.@Nullable PutRun readRun(long channelId, long first) throws RocksDBException {
        byte[] key = TableKeys.run(channelId, first);
        Lock lock = use();
        try {
            byte[] value = rocks.get(messages, key);
            if (value != null && value.length == RunBlobReference.LENGTH) {
                value = rocks.get(blobs, key);
            }
            if (value == null) {
                throw new CorruptMessageException("the run of channel " + channelId + " at " + first + " is missing");
            }
            return RunStub.isStub(value, value.length) ? null : codec.read(channelId, first, value);
        } finally {
            lock.unlock();
        }
    }

    IndexTable index() {
        return index;
    }

    /** An iterator over the blobs of all channels; {@link #use} the database as long as it is open. */
    RocksIterator blobIterator(ReadOptions options) {
        return rocks.newIterator(blobs, options);
    }

    /** The current SST files. Compactions may replace them at any time. */
    List<LiveFileMetaData> tables() {
        Lock lock = use();
        try {
            return rocks.getLiveFilesMetaData();
        } finally {
            lock.unlock();
        }
    }

    /** The encoding of rows and runs in this database. */
    StorageCodec codec() {
        return codec;
    }

    ColumnFamilyHandle family(ChangeSet.Table table) {
        return Objects.requireNonNull(tables.get(table));
    }

    ColumnFamilyHandle messages() {
        return messages;
    }

    ColumnFamilyHandle blobs() {
        return blobs;
    }

    /** The size of the small runs that stubs have replaced in the messages table, since {@link SpaceReclaimer} last compacted it. */
    AtomicLong replacedBytes() {
        return replacedBytes;
    }

    BlobFiles blobFiles() throws RocksDBException {
        Lock lock = use();
        try {
            return BlobFiles.of(rocks, blobs);
        } finally {
            lock.unlock();
        }
    }

    /** The size of the SST files of a column family. */
    long tableBytes(ColumnFamilyHandle family) throws RocksDBException {
        Lock lock = use();
        try {
            return rocks.getLongProperty(family, "rocksdb.live-sst-files-size");
        } finally {
            lock.unlock();
        }
    }

    /** Flushes, and rewrites all SST files of a column family without the deleted keys. Blocks; writes continue meanwhile. */
    void compact(ColumnFamilyHandle family, CompactRangeOptions options) throws RocksDBException {
        Lock lock = use();
        try {
            rocks.compactRange(family, null, null, options);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Copies the live blobs of the oldest blob files into new ones, which frees the old files. Blocks; writes continue meanwhile.
     *
     * @param oldestFraction of the number of blob files, from 0 to 1
     */
    void collectBlobs(double oldestFraction, CompactRangeOptions options) throws RocksDBException {
        Lock lock = use();
        try {
            setBlobCollection(oldestFraction);
            compact(blobs, options);
            setBlobCollection(0);
        } finally {
            lock.unlock();
        }
    }

    private void setBlobCollection(double oldestFraction) throws RocksDBException {
        rocks.setOptions(
                blobs,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(oldestFraction > 0)
                        .setBlobGarbageCollectionAgeCutoff(oldestFraction)
                        .build());
    }

    void write(WriteBatch batch) throws RocksDBException {
        Lock lock = use();
        try {
            rocks.write(writeOptions, batch);
        } finally {
            lock.unlock();
        }
    }

    /** Everything written so far is on disk when this returns, all tables at the same position. */
    void flush() throws RocksDBException {
        Lock lock = use();
        // By default a flush first waits for compactions, so as not to slow writes down. Here the writer itself would
        // wait.
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            rocks.flush(options, handles);
        } finally {
            lock.unlock();
        }
    }

    void checkpoint(Path target) throws RocksDBException {
        Lock lock = use();
        try (org.rocksdb.Checkpoint checkpoint = org.rocksdb.Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(target.toString());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        Lock lock = lifetime.writeLock();
        lock.lock();
        try {
            if (!closed) {
                closed = true;
                handles.forEach(ColumnFamilyHandle::close);
                rocks.close();
                writeOptions.close();
                families.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
