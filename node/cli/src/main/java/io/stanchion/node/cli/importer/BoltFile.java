package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bbolt database: a tree of pages, whose leaves hold keys and values in order. A bucket is a value that is the root of another
 * tree. Only what a Raft log needs is here. Numbers have the byte order of the machine that wrote them, which is little-endian wherever the
 * old server was offered. Pages have no checksum: a corrupt page is detected only if it has an invalid reference.
 */
final class BoltFile implements Closeable {
    private static final int MAGIC = 0xED0CDAED;
    private static final int PAGE_HEADER_LENGTH = 16;
    private static final int META_LENGTH = 64;
    private static final int ELEMENT_LENGTH = 16;
    private static final int BUCKET_HEADER_LENGTH = 16;
    private static final int BRANCH = 1;

    /** The page size is that of the machine that made the file. */
    private static final int PAGE_SIZE_MIN = 1 << 12;

    private static final int PAGE_SIZE_MAX = 1 << 16;
    private static final int PAGE_BYTES_MAX = 1 << 30;

    private final Path file;
    private final ReadOptions options;
    private final Consumer<String> notes;
    private final FileChannel channel;
    private final BitSet visited = new BitSet();
    private long newest = -1;
    private int pageSize;
    private long root;

    /** Receives the entries of the leaves. */
    interface Visitor {
        void visit(ByteBuffer key, ByteBuffer value) throws IOException;
    }

    /** @param notes receives a sentence for each page that is left out */
    BoltFile(Path file, ReadOptions options, Consumer<String> notes) throws IOException {
        this.file = file;
        this.options = options;
        this.notes = notes;
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            readMetas();
            if (pageSize == 0) {
                throw new CorruptFileException(file, "this is no Raft log of nats-streaming-server");
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void readMetas() throws IOException {
        readMeta(0);
        for (int size = PAGE_SIZE_MIN; size <= PAGE_SIZE_MAX; size *= 2) {
            if (pageSize == 0 || pageSize == size) {
                readMeta(size);
            }
        }
    }

    /** Whether the file was modified since it was opened. Then pages can be newer than those that point to them. */
    boolean hasChanged() throws IOException {
        long before = newest;
        readMetas();
        return newest != before;
    }

    /** The first two pages name the root, written alternately. The page with the later transaction is valid. */
    private void readMeta(long offset) throws IOException {
        if (offset + PAGE_HEADER_LENGTH + META_LENGTH > channel.size()) {
            return;
        }
        ByteBuffer page = read(offset, PAGE_HEADER_LENGTH + META_LENGTH);
        long transaction = page.getLong(PAGE_HEADER_LENGTH + 48);
        if (page.getInt(PAGE_HEADER_LENGTH) == MAGIC && isIntact(page) && transaction > newest) {
            pageSize = page.getInt(PAGE_HEADER_LENGTH + 8);
            root = page.getLong(PAGE_HEADER_LENGTH + 16);
            newest = transaction;
        }
    }

    /** The checksum is FNV-1a of everything before it. */
    private static boolean isIntact(ByteBuffer page) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < META_LENGTH - Long.BYTES; i++) {
            hash = (hash ^ (page.get(PAGE_HEADER_LENGTH + i) & 0xff)) * 0x100000001b3L;
        }
        return hash == page.getLong(PAGE_HEADER_LENGTH + META_LENGTH - Long.BYTES);
    }

    private ByteBuffer read(long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw new CorruptFileException(file, offset, "the file ends within a page");
            }
        }
        return bytes.flip();
    }

    /** Visits all entries of a bucket in the order of their keys. */
    void forEach(String bucket, Visitor visitor) throws IOException {
        visit(bucket, null, visitor);
    }

    /** Returns null if the bucket does not have this key. */
    @Nullable
    ByteBuffer get(String bucket, ByteBuffer wanted) throws IOException {
        List<ByteBuffer> found = new ArrayList<>();
        visit(bucket, wanted, (key, value) -> {
            if (key.equals(wanted)) {
                found.add(value);
            }
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** @param key limits the visit to the leaf where this key belongs; null for all leaves */
    private void visit(String bucket, @Nullable ByteBuffer key, Visitor visitor) throws IOException {
        ByteBuffer wanted = ByteBuffer.wrap(bucket.getBytes(StandardCharsets.UTF_8));
        visited.clear();
        walk(root, null, (name, value) -> {
            if (name.equals(wanted)) {
                long first = value.getLong(value.position());
                if (first != 0) {
                    walk(first, key, visitor);
                } else { // a small bucket lies within its value
                    visitPage(
                            part(value, BUCKET_HEADER_LENGTH, value.remaining() - BUCKET_HEADER_LENGTH), key, visitor);
                }
            }
        });
    }

    private void walk(long page, @Nullable ByteBuffer key, Visitor visitor) throws IOException {
        try {
            visitPage(readPage(page), key, visitor);
        } catch (IndexOutOfBoundsException e) {
            options.skipOrThrow(corrupt(page), notes);
        } catch (CorruptFileException e) {
            options.skipOrThrow(e, notes);
        }
    }

    private CorruptFileException corrupt(long page) {
        return new CorruptFileException(file, "page " + page + " is corrupt");
    }

    private ByteBuffer readPage(long page) throws IOException {
        if (page < 0 || page >= channel.size() / pageSize || visited.get((int) page)) {
            throw corrupt(page);
        }
        visited.set((int) page);
        ByteBuffer header = read(page * pageSize, PAGE_HEADER_LENGTH);
        int overflow = header.getInt(12);
        long length = (1L + overflow) * pageSize;
        if (header.getLong(0) != page
                || overflow < 0
                || length > Math.min(PAGE_BYTES_MAX, channel.size() - page * pageSize)) {
            throw corrupt(page);
        }
        return read(page * pageSize, (int) length);
    }

    private void visitPage(ByteBuffer page, @Nullable ByteBuffer wanted, Visitor visitor) throws IOException {
        boolean isBranch = (page.getShort(8) & BRANCH) != 0;
        int count = page.getShort(10) & 0xffff;
        for (int i = 0; i < count; i++) {
            int element = PAGE_HEADER_LENGTH + i * ELEMENT_LENGTH;
            if (isBranch && wanted == null) {
                walk(page.getLong(element + 8), null, visitor);
            } else if (isBranch && wanted != null) {
                if (i + 1 == count || isBefore(wanted, page, element + ELEMENT_LENGTH)) {
                    walk(page.getLong(element + 8), wanted, visitor);
                    return;
                }
            } else {
                int key = element + page.getInt(element + 4);
                int keyLength = page.getInt(element + 8);
                visitor.visit(part(page, key, keyLength), part(page, key + keyLength, page.getInt(element + 12)));
            }
        }
    }

    /** Whether a key comes before the first key of the child that an element of a branch names. Bytes compare as unsigned. */
    private static boolean isBefore(ByteBuffer key, ByteBuffer branch, int element) {
        ByteBuffer first = part(branch, element + branch.getInt(element), branch.getInt(element + 4));
        return ByteString.unsignedLexicographicalComparator()
                        .compare(ByteString.copyFrom(key.duplicate()), ByteString.copyFrom(first))
                < 0;
    }

    private static ByteBuffer part(ByteBuffer of, int start, int length) {
        return of.slice(of.position() + start, length).order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
