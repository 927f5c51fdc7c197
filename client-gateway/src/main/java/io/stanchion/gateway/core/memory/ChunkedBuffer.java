package io.stanchion.gateway.core.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * The content of a large message, in many small arrays. One array of this size would need contiguous heap, which can take a full garbage
 * collection. The memory is reserved in a {@link LargeMessageMemory} until the last receiver has released the buffer.
 *
 * <p>One thread fills it. Afterwards any thread may read it with absolute indices, or through a slice.
 */
public final class ChunkedBuffer extends CompositeByteBuf {
    /** A message of more bytes is large. */
    public static final int SMALL_BYTES_MAX = 1 << 20;

    /** A size for the arrays that leaves little unused in a region of the G1 collector. */
    public static final int CHUNK_BYTES = 250 << 10;

    private final Runnable onReleased;

    /** @param onReleased called once, on the thread that releases the buffer last; must not block */
    public ChunkedBuffer(Runnable onReleased) {
        super(UnpooledByteBufAllocator.DEFAULT, false, Integer.MAX_VALUE);
        this.onReleased = onReleased;
    }

    /** Whether this is such a buffer, or a slice of one. */
    public static boolean isChunked(ByteBuf content) {
        return content instanceof ChunkedBuffer || content.unwrap() instanceof ChunkedBuffer;
    }

    /** Appends an array without a copy. */
    public void append(byte[] chunk) {
        addComponent(true, Unpooled.wrappedBuffer(chunk));
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        onReleased.run();
    }
}
