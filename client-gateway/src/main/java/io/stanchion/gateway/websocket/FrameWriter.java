package io.stanchion.gateway.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Wraps each outbound buffer in a WebSocket frame, and responds to ping and close frames (RFC 6455, 5.5). */
public final class FrameWriter extends ChannelOutboundHandlerAdapter {
    static final int PROTOCOL_ERROR = 1002;

    /** The first reserved bit of a frame says that its message is compressed. */
    private static final int COMPRESSED = 4;

    /** Smaller messages do not benefit from compression. */
    private static final int COMPRESSED_MIN_BYTES = 65;

    private static final int STATUS_BYTES = 2;
    private static final int NO_STATUS = 0;
    private static final int REASON_MAX_BYTES = 123;

    private final boolean mayCompress;
    private int inflatedMaxBytes = Integer.MAX_VALUE;
    private Runnable onRead = () -> {};
    private @Nullable ChannelHandlerContext context;

    /**
     * Set if the client has sent a close frame or violated the protocol. Not a frame yet: its buffer would leak if the socket is lost
     * first.
     */
    private @Nullable CloseStatus answer;

    private boolean isOver;
    private boolean isPongOnItsWay;
    private @Nullable ByteBuf nextPong;

    /** The content of the close frame. */
    private record CloseStatus(int status, String reason) {
        CloseWebSocketFrame frame() {
            return status == NO_STATUS
                    ? new CloseWebSocketFrame(true, 0, Unpooled.EMPTY_BUFFER)
                    : new CloseWebSocketFrame(status, reason);
        }
    }

    FrameWriter(boolean mayCompress) {
        this.mayCompress = mayCompress;
    }

    /**
     * Sends a close frame if the socket is a WebSocket. Called on the event loop.
     *
     * @param status a status code of RFC 6455, 7.4.1
     * @return completes when the frame is written
     */
    public static Future<?> end(Channel socket, int status, String reason) {
        FrameWriter writer = socket.pipeline().get(FrameWriter.class);
        return writer == null ? socket.newSucceededFuture() : writer.finish(socket, status, reason);
    }

    private Future<?> finish(Channel socket, int status, String reason) {
        if (isOver || context == null) {
            return socket.newSucceededFuture();
        }
        CloseStatus closeStatus = answer == null ? closeStatus(status, reason) : answer;
        isOver = true;
        return context.writeAndFlush(closeStatus.frame());
    }

    public boolean mayCompress() {
        return mayCompress;
    }

    /** Splits what is compressed into messages of at most this size before compression. */
    public void limitCompressedMessages(int maxBytes) {
        inflatedMaxBytes = Math.max(COMPRESSED_MIN_BYTES, maxBytes);
    }

    /** The listener is called whenever a read is requested. */
    void onRead(Runnable listener) {
        onRead = listener;
    }

    void answer(int status, String reason) {
        answer = closeStatus(status, reason);
    }

    private static CloseStatus closeStatus(int status, String reason) {
        return new CloseStatus(status, reason.substring(0, Math.min(reason.length(), REASON_MAX_BYTES)));
    }

    /** Echoes the status of the client's close frame. */
    void answerClose(ByteBuf payload) {
        if (payload.readableBytes() < STATUS_BYTES) {
            answer = new CloseStatus(NO_STATUS, "");
            return;
        }
        int status = payload.getUnsignedShort(payload.readerIndex());
        if (WebSocketCloseStatus.isValidStatusCode(status)) {
            answer(status, "");
        } else {
            answer(PROTOCOL_ERROR, "invalid status");
        }
    }

    /**
     * Answers a PING. While one answer waits to be written, only the last of further PINGs is answered, as RFC 6455 allows. Otherwise a client
     * that sends PINGs and does not read would fill the memory.
     */
    void pong(ByteBuf payload) {
        if (isOver || context == null || !context.channel().isActive()) {
            return;
        }
        dropNextPong();
        nextPong = payload.copy();
        writePong(context);
    }

    private void writePong(ChannelHandlerContext here) {
        if (isPongOnItsWay || nextPong == null) {
            return;
        }
        isPongOnItsWay = true;
        ByteBuf payload = nextPong;
        nextPong = null;
        here.writeAndFlush(new PongWebSocketFrame(payload)).addListener(written -> {
            isPongOnItsWay = false;
            if (written.isSuccess()) {
                writePong(here);
            }
        });
    }

    private void dropNextPong() {
        if (nextPong != null) {
            nextPong.release();
            nextPong = null;
        }
    }

    @Override
    public void write(ChannelHandlerContext here, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (isOver) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        } else if (mayCompress && bytes.readableBytes() >= COMPRESSED_MIN_BYTES) {
            writeCompressed(here, bytes, promise);
        } else {
            here.write(new BinaryWebSocketFrame(bytes), promise);
        }
    }

    private void writeCompressed(ChannelHandlerContext here, ByteBuf bytes, ChannelPromise promise) {
        try {
            ByteBuf rest = bytes.duplicate();
            while (rest.isReadable()) {
                ByteBuf piece = rest.readSlice(Math.min(rest.readableBytes(), inflatedMaxBytes));
                ByteBuf compressed = MessageDeflater.ofThread().deflate(piece, here.alloc());
                here.write(
                        new BinaryWebSocketFrame(true, COMPRESSED, compressed),
                        rest.isReadable() ? here.voidPromise() : promise);
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void read(ChannelHandlerContext here) {
        here.read();
        onRead.run();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext here) {
        context = here;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext here) {
        dropNextPong();
        context = null;
        isOver = true;
    }
}
