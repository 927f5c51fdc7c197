package io.stanchion.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * The input buffering of a parser whose operations may be split over several reads. Owned by one event loop.
 *
 * <p>The beginning of an incomplete operation is copied to a buffer. That buffer grows with the bytes that arrive, not with the size that
 * the other side has announced, so an announced size costs no memory.
 *
 * @param <S> receives the operations
 */
public abstract class IncrementalParser<S> implements AutoCloseable {
    /** See {@link #awaitedBytes}. */
    protected static final int UP_TO_LINE_END = -1;

    private final ByteBufAllocator allocator;
    private boolean stopped;
    private boolean paused;

    /** The start of an operation whose rest has not arrived. */
    private @Nullable ByteBuf carry;

    protected IncrementalParser(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** Reads one line or one payload. Returns false when more bytes are needed. */
    protected abstract boolean step(ByteBuf in, S sink);

    /** How many bytes the next step needs, or {@link #UP_TO_LINE_END}. */
    protected abstract int awaitedBytes();

    /** Called when the available input is used up. The other side may be silent from now on. */
    protected abstract void releaseLongLine();

    /** Ignores everything from here on; may be called by the sink. */
    public final void stop() {
        stopped = true;
    }

    /** Buffers further input until {@link #resume}; may be called by the sink. */
    public final void pause() {
        paused = true;
    }

    /** Reads what was kept. */
    public final void resume(S sink) {
        paused = false;
        if (carry != null) {
            readCarried(carry, sink);
        }
        discardReadBytes();
        endRead();
    }

    /** Without this, the buffer would grow with each pause. The rest is copied, because the sink may have retained slices of the buffer. */
    private void discardReadBytes() {
        ByteBuf used = carry;
        if (used != null && used.readerIndex() > 0) {
            carry = null;
            keep(used);
            used.release();
        }
    }

    private boolean isRunning() {
        return !stopped && !paused;
    }

    /** Bytes that are kept because their operation is incomplete. */
    public final int carriedBytes() {
        return carry == null ? 0 : carry.readableBytes();
    }

    /** The size of the buffer that holds these bytes. */
    public final int bufferBytes() {
        return carry == null ? 0 : carry.capacity();
    }

    /** Reads all of {@code in}; the caller keeps ownership. */
    public final void feed(ByteBuf in, S sink) {
        while (carry != null && in.isReadable() && isRunning()) {
            feedCarried(carry, in, sink);
        }
        while (isRunning() && in.isReadable() && step(in, sink)) {
            // each step reads one line or one payload
        }
        if (!stopped && in.isReadable()) {
            keep(in);
        }
        endRead();
    }

    private void endRead() {
        releaseLongLine();
        if (stopped) {
            close();
        }
    }

    @Override
    public final void close() {
        stopped = true;
        if (carry != null) {
            carry.release();
            carry = null;
        }
    }

    private void feedCarried(ByteBuf carried, ByteBuf in, S sink) {
        carried.writeBytes(in, Math.min(missingBytes(carried, in), in.readableBytes()));
        readCarried(carried, sink);
    }

    private void readCarried(ByteBuf carried, S sink) {
        while (isRunning() && carried.isReadable() && step(carried, sink)) {
            // each step reads one line or one payload
        }
        if (!carried.isReadable() && carry != null) {
            carry = null;
            carried.release();
        }
    }

    /** Returns how many bytes belong to the incomplete operation. The operations after it are parsed without a copy. */
    private int missingBytes(ByteBuf carried, ByteBuf in) {
        int awaited = awaitedBytes();
        if (awaited != UP_TO_LINE_END) {
            return awaited - carried.readableBytes();
        }
        int end = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
        return end < 0 ? in.readableBytes() : end + 1 - in.readerIndex();
    }

    private void keep(ByteBuf in) {
        if (carry != null) {
            carry.writeBytes(in); // paused
            return;
        }
        int count = in.readableBytes();
        int awaited = awaitedBytes();
        int needed = awaited == UP_TO_LINE_END ? count + 64 : awaited;
        carry = allocator.buffer(Math.max(count, Math.min(needed, 4 * count))).writeBytes(in);
    }
}
