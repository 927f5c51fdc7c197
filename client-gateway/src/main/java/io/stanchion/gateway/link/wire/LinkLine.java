package io.stanchion.gateway.link.wire;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.wire.DecimalCodec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The control line that a {@link LinkParser} is reading, copied to an array and split into arguments. Reused for each line. */
final class LinkLine {
    /** A longer line gets temporary arrays. */
    private static final int KEPT_BYTES = 256;

    /** Most lines end within this many bytes. They are copied first and searched then, which is faster than a search in the buffer. */
    private static final int USUAL_BYTES = 128;

    private static final int KEPT_BOUNDS = 32;

    private byte[] bytes = new byte[KEPT_BYTES];

    /** Without the line end. */
    private int length;

    /** Bytes of an incomplete line that are known to hold no LF. */
    private int scanned;

    /** Start and end of each argument. */
    private int[] bounds = new int[KEPT_BOUNDS];

    private int count;

    /** Consumes the next line. Returns false if it is incomplete; then only its beginning is available, for {@link #verb}. */
    boolean tryRead(ByteBuf in) {
        int start = in.readerIndex();
        int end = findEnd(in, start);
        if (end < 0) {
            scanned = in.readableBytes();
            length = Math.min(scanned, USUAL_BYTES);
            return false;
        }
        scanned = 0;
        length = end > 0 && bytes[end - 1] == '\r' ? end - 1 : end;
        in.readerIndex(start + end + 1);
        return true;
    }

    private int findEnd(ByteBuf in, int start) {
        int copied = Math.min(in.readableBytes(), USUAL_BYTES);
        byte[] line = bytes; // the C1 compiler would reload the field for each byte
        in.getBytes(start, line, 0, copied);
        for (int i = scanned; i < copied; i++) {
            if (line[i] == '\n') {
                return i;
            }
        }
        int lineFeed = in.indexOf(start + Math.max(scanned, copied), in.writerIndex(), (byte) '\n');
        if (lineFeed < 0) {
            return -1;
        }
        if (lineFeed - start > bytes.length) {
            bytes = new byte[lineFeed - start];
        }
        in.getBytes(start, bytes, 0, lineFeed - start);
        return lineFeed - start;
    }

    /** Null if the line does not begin with an operation. */
    @Nullable
    LinkVerb verb() {
        return LinkVerb.of(bytes, length);
    }

    /** Everything after the verb. */
    String text(LinkVerb verb) {
        return new String(bytes, verb.length(), length - verb.length(), StandardCharsets.UTF_8).strip();
    }

    /** Splits everything after the verb at blanks. */
    void split(LinkVerb verb) {
        byte[] line = bytes;
        int end = length;
        count = 0;
        for (int i = verb.length(); i < end; i++) {
            int start = i;
            while (i < end && !isSeparator(line[i])) {
                i++;
            }
            if (i > start) {
                add(start, i);
            }
        }
    }

    private void add(int start, int end) {
        if (2 * count == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length);
        }
        bounds[2 * count] = start;
        bounds[2 * count + 1] = end;
        count++;
    }

    static boolean isSeparator(byte b) {
        return b <= ' ' && (b == ' ' || b == '\t' || b == '\r');
    }

    /** The number of arguments. */
    int count() {
        return count;
    }

    boolean is(int index, char letter) {
        return length(index) == 1 && bytes[bounds[2 * index]] == letter;
    }

    boolean is(int index, Subject subject) {
        return subject.isAt(bytes, bounds[2 * index], length(index));
    }

    Subject subject(int index) {
        return Subject.copyOf(bytes, bounds[2 * index], length(index));
    }

    /** Returns {@code previous} itself if the argument equals it. */
    Subject subject(int index, @Nullable Subject previous) {
        return previous != null && is(index, previous) ? previous : subject(index);
    }

    /** The argument as a number of 0 or more; otherwise {@link DecimalCodec#NO_NUMBER}. */
    int number(int index) {
        return DecimalCodec.parse(bytes, bounds[2 * index], bounds[2 * index + 1]);
    }

    private int length(int index) {
        return bounds[2 * index + 1] - bounds[2 * index];
    }

    void shrink() {
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[KEPT_BYTES];
        }
        if (bounds.length > KEPT_BOUNDS) {
            bounds = new int[KEPT_BOUNDS];
        }
    }
}
