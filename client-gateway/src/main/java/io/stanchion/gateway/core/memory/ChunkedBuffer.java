package io.stanchion.gateway.core.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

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
    private final LargeMessageMemory.@Nullable Reservation reservation;

    /** Shared with the buffers that are made of this one. */
    private final AtomicReference<CompletableFuture<Void>> transfers;

    /** @param onReleased called once, on the thread that releases the buffer last; must not block */
    public ChunkedBuffer(Runnable onReleased) {
        this(null, onReleased);
    }

    /** @param reservation the memory of the content, which {@code onReleased} must release */
    public ChunkedBuffer(LargeMessageMemory.@Nullable Reservation reservation, Runnable onReleased) {
        this(reservation, onReleased, new AtomicReference<>(CompletableFuture.completedFuture(null)));
    }

    private ChunkedBuffer(
            LargeMessageMemory.@Nullable Reservation reservation,
            Runnable onReleased,
            AtomicReference<CompletableFuture<Void>> transfers) {
        super(UnpooledByteBufAllocator.DEFAULT, false, Integer.MAX_VALUE);
        this.onReleased = onReleased;
        this.transfers = transfers;
        this.reservation = reservation;
    }

    /** Whether this is such a buffer, or a slice of one. */
    public static boolean isChunked(ByteBuf content) {
        return content instanceof ChunkedBuffer || content.unwrap() instanceof ChunkedBuffer;
    }

    /** The memory of chunked content; null if it is not known. */
    public static LargeMessageMemory.@Nullable Reservation reservationOf(ByteBuf content) {
        return sourceOf(content).reservation;
    }

    private static ChunkedBuffer sourceOf(ByteBuf content) {
        return content instanceof ChunkedBuffer whole ? whole : (ChunkedBuffer) content.unwrap();
    }

    /** The head, followed by chunked content, which is retained and not copied. The caller releases the result. */
    public static ByteBuf join(byte[] head, ByteBuf content) {
        ChunkedBuffer joined = new ChunkedBuffer(reservationOf(content), () -> {}, sourceOf(content).transfers);
        joined.append(head);
        return joined.addComponent(true, content.retainedSlice());
    }

    /** Retains chunked content for a transfer that later messages can overtake. Releasing the result ends the transfer. */
    public static ByteBuf retainForTransfer(ByteBuf content) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        sourceOf(content).transfers.updateAndGet(earlier -> CompletableFuture.allOf(earlier, ended));
        return new ChunkedBuffer(() -> ended.complete(null)).addComponent(true, content.retainedSlice());
    }

    /** Completes, on any thread, when the transfers of chunked content that have begun so far have ended. */
    public static CompletableFuture<Void> transfersOf(ByteBuf content) {
        return Objects.requireNonNull(sourceOf(content).transfers.get()).copy();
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
