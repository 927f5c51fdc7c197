package io.stanchion.node.cli.importer;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;

/**
 * Reads the records of one file of the old store. All numbers in it are little-endian: a version (4 bytes), then for each record its length
 * (4), the CRC-32 of its content (4), and the content. What cannot be read is reported once, and can be skipped.
 */
final class RecordFile implements Closeable {
    static final int VERSION_LENGTH = 4;
    static final int HEADER_LENGTH = 8;

    private static final int VERSION = 1;
    private static final int BUFFER_BYTES = 1 << 20;
    /** No NATS server takes a larger message, and a wrong length must not fill the memory. */
    private static final int CONTENT_BYTES_MAX = 65 << 20;

    private static final int TYPE_SHIFT = 24;
    private static final int TYPE_MAX = 5;

    private final Path file;
    private final Form form;
    private final long fileLength;
    private final SeekableByteChannel channel;
    private final CRC32 crc = new CRC32();
    private InputStream in;
    private byte[] content = new byte[1 << 10];
    private int length;
    private int type;
    private long offset;
    private long next;
    private boolean isCut;

    /** What the first number of a record says. */
    enum Form {
        /** Its length. */
        PLAIN {
            @Override
            int length(int first) {
                return first;
            }

            @Override
            boolean hasType(int first) {
                return true;
            }
        },

        /** Its type in the highest byte, and its length. */
        TYPED {
            @Override
            int length(int first) {
                return first & ((1 << TYPE_SHIFT) - 1);
            }

            @Override
            boolean hasType(int first) {
                int type = first >>> TYPE_SHIFT;
                return type > 0 && type <= TYPE_MAX;
            }
        };

        abstract int length(int first);

        abstract boolean hasType(int first);
    }

    RecordFile(Path file, Form form) throws IOException {
        this.file = file;
        this.form = form;
        this.fileLength = Files.size(file);
        this.channel = Files.newByteChannel(file);
        this.in = newStream();
    }

    private InputStream newStream() {
        return new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES);
    }

    /**
     * Steps to the next record. Returns false at the end, which can also be a record that was written in part, or space that was reserved
     * and never written.
     *
     * @throws CorruptFileException if there is something else; the next call steps to the next whole record
     */
    boolean next() throws IOException {
        if (next == 0) {
            readVersion();
        }
        if (next + HEADER_LENGTH > fileLength) {
            isCut = next < fileLength;
            return false;
        }
        ByteBuffer header = numbers(in.readNBytes(HEADER_LENGTH));
        int first = header.getInt();
        int checksum = header.getInt();
        offset = next;
        length = form.length(first);
        boolean isEmpty = first == 0 && checksum == 0;
        if (isEmpty || length < 0 || length > Math.min(CONTENT_BYTES_MAX, fileLength - next - HEADER_LENGTH)) {
            if (stepOver()) {
                throw new CorruptFileException(file, offset, "there is no record, but others follow");
            }
            isCut = !isEmpty;
            return false;
        }
        type = first >>> TYPE_SHIFT;
        next += HEADER_LENGTH + length;
        if (!readContent(checksum)) {
            if (!stepOver()) {
                next = fileLength;
            }
            throw new CorruptFileException(file, offset, "the record does not match its checksum");
        }
        return true;
    }

    private void readVersion() throws IOException {
        byte[] version = in.readNBytes(VERSION_LENGTH);
        next = version.length;
        if (version.length == VERSION_LENGTH && numbers(version).getInt() != VERSION) {
            throw new CorruptFileException(
                    file, 0, "this is no file of nats-streaming-server, or of an unknown version");
        }
    }

    private static ByteBuffer numbers(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Moves to the next record that is not corrupt; returns false if there is none. The length of the present one may be wrong, so it does
     * not tell where the next one begins.
     */
    private boolean stepOver() throws IOException {
        long found = new RecordSearch(channel, form).next(offset + 1);
        if (found < 0) {
            return false;
        }
        next = found;
        channel.position(next);
        in = newStream();
        return true;
    }

    private boolean readContent(int checksum) throws IOException {
        if (content.length < length) {
            content = new byte[Math.max(length, 2 * content.length)];
        }
        in.readNBytes(content, 0, length);
        crc.reset();
        crc.update(content, 0, length);
        return (int) crc.getValue() == checksum;
    }

    Path file() {
        return file;
    }

    int type() {
        return type;
    }

    /** Valid until the next call of {@link #next}; only the first {@link #length} bytes count. */
    byte[] content() {
        return content;
    }

    int length() {
        return length;
    }

    /** Where the present record begins. */
    long offset() {
        return offset;
    }

    /** After the end: how many bytes of an incomplete record there are. */
    long cutBytes() {
        return isCut ? fileLength - next : 0;
    }

    /** After the end: where it is. */
    long end() {
        return next;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
