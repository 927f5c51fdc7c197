package io.stanchion.node.cli.importer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.util.zip.CRC32;

/**
 * Finds the next record after a corrupt region. Nothing in the file marks where a record begins, but its content must match its checksum. A
 * window of the file is in memory at a time.
 */
final class RecordSearch {
    /** Larger records are not looked for, because random bytes would often pass for their length, and each would cost a checksum. */
    private static final int RECORD_BYTES_MAX = (1 << 20) + (1 << 16);

    /** Most corrupt regions are small. */
    private static final int NEAR_BYTES = 1 << 16;

    private static final int WINDOW_BYTES = 8 * RECORD_BYTES_MAX;

    private final SeekableByteChannel file;
    private final RecordFile.Form form;
    private final CRC32 crc = new CRC32();

    RecordSearch(SeekableByteChannel file, RecordFile.Form form) {
        this.file = file;
        this.form = form;
    }

    /** Returns where it begins, {@code from} or later; -1 if there is none. Moves the position of the file. */
    long next(long from) throws IOException {
        ByteBuffer near = read(from, NEAR_BYTES);
        int found = find(near, near.limit());
        if (found >= 0) {
            return from + found;
        }
        long start = from;
        ByteBuffer window = read(start, WINDOW_BYTES);
        while (window.limit() == WINDOW_BYTES) {
            int end = WINDOW_BYTES - RECORD_BYTES_MAX; // a record behind that may not be here as a whole
            found = find(window, end);
            if (found >= 0) {
                return start + found;
            }
            start += end;
            window = read(start, WINDOW_BYTES);
        }
        found = find(window, window.limit());
        return found < 0 ? -1 : start + found;
    }

    /** Fewer bytes at the end of the file. */
    private ByteBuffer read(long start, int bytes) throws IOException {
        ByteBuffer window = ByteBuffer.allocate((int) Math.max(0, Math.min(bytes, file.size() - start)));
        file.position(start);
        while (window.hasRemaining() && file.read(window) >= 0) {}
        return window.flip().order(ByteOrder.LITTLE_ENDIAN);
    }

    private int find(ByteBuffer window, int end) {
        for (int i = 0; i < Math.min(end, window.limit() - RecordFile.HEADER_LENGTH); i++) {
            if (isRecord(window, i)) {
                return i;
            }
        }
        return -1;
    }

    private boolean isRecord(ByteBuffer window, int start) {
        int first = window.getInt(start);
        int length = form.length(first);
        int content = start + RecordFile.HEADER_LENGTH;
        if (length <= 0 || length > Math.min(RECORD_BYTES_MAX, window.limit() - content) || !form.hasType(first)) {
            return false;
        }
        crc.reset();
        crc.update(window.slice(content, length));
        return (int) crc.getValue() == window.getInt(start + Integer.BYTES);
    }
}
