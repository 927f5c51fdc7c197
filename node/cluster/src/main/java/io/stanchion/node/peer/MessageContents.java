package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

/** Contents of messages that another node has sent. */
public final class MessageContents {
    private static final int POOLED_MIN_BYTES = 16 << 10;

    private MessageContents() {}

    /**
     * Returns a buffer that the caller has to release. A large message may wait for long until slow clients have read it. So the buffer is
     * off-heap, like those of this node's own clients.
     */
    public static ByteBuf copyOf(ByteString content) {
        return content.size() < POOLED_MIN_BYTES
                ? Unpooled.wrappedBuffer(content.toByteArray())
                : PooledByteBufAllocator.DEFAULT
                        .directBuffer(content.size())
                        .writeBytes(content.asReadOnlyByteBuffer());
    }
}
