package io.stanchion.gateway.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.concurrent.Semaphore;

/**
 * Decodes the HTTP request of a client that has not logged in. Netty limits only the bytes of the headers, but a header line of three bytes
 * takes more than a hundred bytes of heap. So this decoder also limits the number of lines, and the number of large requests that
 * are unfinished at the same time.
 */
final class UpgradeRequestDecoder extends HttpRequestDecoder {
    private static final int REQUEST_LINE_MAX_BYTES = 4 << 10;

    /** Browsers send all cookies of a domain, also those of other applications. */
    private static final int HEADERS_MAX_BYTES = 32 << 10;

    private static final int LINES_MAX = 128;

    /** A request that exceeds one of these limits counts as large. */
    private static final int SMALL_MAX_BYTES = 4 << 10;

    private static final int SMALL_MAX_LINES = 32;

    private final Semaphore largeRequests;
    private final LimitCounters limitCounters;
    private boolean hasPermit;
    private long received;
    private int lines;

    /** @param largeRequests shared by all connections; a large request holds a permit until its decoder leaves the pipeline */
    UpgradeRequestDecoder(Semaphore largeRequests, LimitCounters limitCounters) {
        super(new HttpDecoderConfig()
                .setMaxInitialLineLength(REQUEST_LINE_MAX_BYTES)
                .setMaxHeaderSize(HEADERS_MAX_BYTES));
        this.largeRequests = largeRequests;
        this.limitCounters = limitCounters;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        ByteBuf bytes = (ByteBuf) message;
        received += bytes.readableBytes();
        bytes.forEachByte(this::countLine);
        boolean isLarge = received > SMALL_MAX_BYTES || lines > SMALL_MAX_LINES;
        if (isLarge && !hasPermit) {
            hasPermit = largeRequests.tryAcquire();
            if (!hasPermit) {
                limitCounters.record(
                        Limit.WEBSOCKET_UPGRADES,
                        "refused a large websocket handshake from {}, because too many are unfinished",
                        context.channel().remoteAddress());
            }
        }
        if (lines > LINES_MAX || (isLarge && !hasPermit)) {
            bytes.release();
            HttpMessage refused = createInvalidMessage();
            refused.setDecoderResult(DecoderResult.failure(new TooLongHttpHeaderException()));
            context.fireChannelRead(refused);
        } else {
            super.channelRead(context, bytes);
        }
    }

    private boolean countLine(byte next) {
        if (next == '\n') {
            lines++;
        }
        return lines <= LINES_MAX;
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        if (hasPermit) {
            hasPermit = false;
            largeRequests.release();
        }
        super.handlerRemoved0(context);
    }
}
