package io.stanchion.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.memory.ChunkedBuffer;

/** A view of a PUB or HPUB in the input buffer. The parser reuses the object for the next operation. */
public final class PublishFrame {
    private static final byte[] NO_LINE = {};

    private byte[] line = NO_LINE;
    private ByteBuf source = Unpooled.EMPTY_BUFFER;
    private int subjectStart;
    private int subjectLength;
    private int replyStart;
    private int replyLength;
    private int contentStart;
    private int contentLength;
    private int headerBytes;
    private boolean wasPostponed;

    /** The line with the subjects. It is only lent: the next operation overwrites it. */
    public byte[] line() {
        return line;
    }

    public int subjectStart() {
        return subjectStart;
    }

    public int subjectLength() {
        return subjectLength;
    }

    public int replyStart() {
        return replyStart;
    }

    /** 0 if there is no reply subject. */
    public int replyLength() {
        return replyLength;
    }

    /** Length of the header block at the start of the content; 0 if there is none. */
    public int headerBytes() {
        return headerBytes;
    }

    public int contentLength() {
        return contentLength;
    }

    /** Header block and payload, not copied. A caller that keeps the slice must retain it. */
    public ByteBuf content() {
        return contentLength == 0 ? Unpooled.EMPTY_BUFFER : source.slice(contentStart, contentLength);
    }

    /** Whether the content is in a {@link ChunkedBuffer}. */
    public boolean isLarge() {
        return source instanceof ChunkedBuffer;
    }

    /** Whether the sink has got this publish before, see {@link NatsParser#postponePublish}. */
    public boolean wasPostponed() {
        return wasPostponed;
    }

    void setPostponed(boolean isPostponed) {
        wasPostponed = isPostponed;
    }

    void setControlLine(byte[] lent, int[] arguments, int argumentCount, int sizeCount) {
        line = lent;
        subjectStart = arguments[0];
        subjectLength = arguments[1] - arguments[0];
        boolean hasReply = argumentCount - sizeCount == 2;
        replyStart = hasReply ? arguments[2] : 0;
        replyLength = hasReply ? arguments[3] - arguments[2] : 0;
    }

    void fill(ByteBuf buffer, int start, int length, int headerLength) {
        source = buffer;
        contentStart = start;
        contentLength = length;
        headerBytes = headerLength;
    }

    void clear() {
        line = NO_LINE;
        source = Unpooled.EMPTY_BUFFER;
    }
}
