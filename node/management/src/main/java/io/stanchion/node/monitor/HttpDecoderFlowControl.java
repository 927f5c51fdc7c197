package io.stanchion.node.monitor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Passes one request at a time to the HTTP decoder, and charges it to the {@link HttpRequestMemoryQuota}. Owned by the event loop of its socket.
 *
 * <p>The limits of the decoder count bytes on the wire. But each header line, chunk and pipelined request becomes objects that are up to fifty times
 * larger. So the decoder gets its input line by line, and none while a request is being answered.
 */
final class HttpDecoderFlowControl extends ChannelInboundHandlerAdapter {
    /** Enough for the longest request line, headers and body together, or for 3 000 short header lines. */
    private static final long REQUEST_BYTES_MAX = 1 << 20;

    /** The objects for one header line, or for one part of a body. */
    private static final int PART_BYTES = 256;

    /** The decoder has each byte in its input, in a buffer that grows by doubling, and in the request. */
    private static final int COPIES = 4;

    private final HttpRequestMemoryQuota memory;

    /** At most the bytes of one socket read. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>();

    private @Nullable ChannelHandlerContext context;
    private boolean isPaused = true;
    private boolean isPassing;
    private long requestBytes;

    /** The charge for the largest request so far, because the decoder never shrinks its buffer. */
    private long chargedBytes;

    /** The user event for a request that is not read to its end. */
    record Refusal(HttpResponseStatus status) {}

    HttpDecoderFlowControl(HttpRequestMemoryQuota memory) {
        this.memory = memory;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /** Reads the next request, until {@link #pause} is called. */
    void resume() {
        isPaused = false;
        requestBytes = 0;
        if (!isPassing) { // a request can be answered while its last line is being passed
            ChannelHandlerContext ctx = Objects.requireNonNull(context);
            pass(ctx);
            readUnlessPaused(ctx);
        }
    }

    void pause() {
        isPaused = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        unread.add((ByteBuf) bytes);
        pass(ctx);
    }

    /** Not passed on: the decoder and the aggregator would read the socket by themselves whenever they have a part of a request. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        readUnlessPaused(ctx);
    }

    private void readUnlessPaused(ChannelHandlerContext ctx) {
        if (!isPaused) {
            ctx.read();
        }
    }

    private void pass(ChannelHandlerContext ctx) {
        isPassing = true;
        while (!isPaused && !unread.isEmpty() && ctx.channel().isActive()) {
            ByteBuf part = takeLine();
            HttpResponseStatus refusal = charge(part.readableBytes());
            if (refusal == null) {
                ctx.fireChannelRead(part);
            } else {
                part.release();
                pause();
                ctx.fireUserEventTriggered(new Refusal(refusal));
            }
        }
        isPassing = false;
    }

    /** Returns a copy, because a slice of one byte in a body would keep a whole network buffer in memory. */
    private ByteBuf takeLine() {
        ByteBuf first = unread.element();
        int beforeEnd = first.bytesBefore((byte) '\n');
        ByteBuf line = Unpooled.copiedBuffer(first.readSlice(beforeEnd < 0 ? first.readableBytes() : beforeEnd + 1));
        if (!first.isReadable()) {
            unread.remove().release();
        }
        return line;
    }

    /** Returns the status for the client if there is no memory for this part of its request. */
    private @Nullable HttpResponseStatus charge(int length) {
        requestBytes += PART_BYTES + (long) COPIES * length;
        if (requestBytes > REQUEST_BYTES_MAX) {
            return HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
        }
        if (requestBytes > chargedBytes) {
            if (!memory.tryRaise(chargedBytes, requestBytes)) {
                return HttpResponseStatus.SERVICE_UNAVAILABLE;
            }
            chargedBytes = requestBytes;
        }
        return null;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        memory.release(chargedBytes);
        unread.forEach(ByteBuf::release);
        unread.clear();
    }
}
