package io.stanchion.gateway.websocket;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.stanchion.gateway.security.ClientErrorLogger;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.limit.LimitCounters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to the HTTP upgrade request of a WebSocket. Then replaces itself in the pipeline with the frame handlers and the client's
 * handler, for which the connection starts only now.
 */
public final class WebSocketUpgradeHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(WebSocketUpgradeHandler.class);

    /** For the whole process, like the heap that it protects. Each of them can hold about 100 KB. */
    private static final Semaphore LARGE_REQUESTS = new Semaphore(128);

    private final HandshakeSettings rules;
    private final boolean isSecure;
    private final long timeoutMillis;
    private final ClientErrorLogger clientErrors;
    private final Function<UpgradeClientInfo, @Nullable ChannelHandler> newClient;

    private @Nullable HttpRequest request;
    private @Nullable SslHandshakeCompletionEvent secured;
    private @Nullable Future<?> timeLimit;
    private boolean hasMore;
    private boolean isOver;

    private WebSocketUpgradeHandler(
            HandshakeSettings rules,
            boolean isSecure,
            long timeoutMillis,
            ClientErrorLogger clientErrors,
            Function<UpgradeClientInfo, @Nullable ChannelHandler> newClient) {
        this.rules = rules;
        this.isSecure = isSecure;
        this.timeoutMillis = timeoutMillis;
        this.clientErrors = clientErrors;
        this.newClient = newClient;
    }

    /**
     * Adds the handlers for a new socket.
     *
     * @param tlsMillis the time allowed for the TLS handshake before HTTP starts; 0 without TLS
     * @param newClient creates the handler that reads and writes the payload of the frames; null if the path is not served
     */
    public static void addTo(
            ChannelPipeline pipeline,
            HandshakeSettings rules,
            long tlsMillis,
            ClientErrorLogger clientErrors,
            LimitCounters limitCounters,
            Function<UpgradeClientInfo, @Nullable ChannelHandler> newClient) {
        pipeline.addLast(new UpgradeRequestDecoder(LARGE_REQUESTS, limitCounters));
        pipeline.addLast(new HttpResponseEncoder());
        pipeline.addLast(new WebSocketUpgradeHandler(
                rules, tlsMillis > 0, tlsMillis + rules.timeoutMillis(), clientErrors, newClient));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timeLimit = context.executor()
                .schedule(
                        () -> refuse(context, HttpResponseStatus.REQUEST_TIMEOUT),
                        timeoutMillis,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (isOver) {
                return;
            }
            if (message instanceof HttpRequest first) {
                request = first;
            } else if (!(message instanceof HttpContent content)
                    || content.content().isReadable()) {
                hasMore = true;
            }
            boolean isUnreadable = message instanceof HttpRequest begun
                    && begun.decoderResult().isFailure();
            if (request != null && (isUnreadable || message instanceof LastHttpContent)) {
                answer(context, request);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void answer(ChannelHandlerContext context, HttpRequest asked) {
        try {
            if (asked.decoderResult().isFailure()) {
                boolean isTooLong = asked.decoderResult().cause() instanceof TooLongFrameException;
                throw new HandshakeException(
                        isTooLong ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE : HttpResponseStatus.BAD_REQUEST,
                        isTooLong ? "the request is too long" : "this is not HTTP");
            }
            HandshakeResult handshakeResult = HandshakeResult.on(asked, rules, isSecure);
            context.pipeline().remove(UpgradeRequestDecoder.class); // passes on what it has read beyond the request
            if (hasMore) {
                throw new HandshakeException(
                        HttpResponseStatus.BAD_REQUEST, "client sent data before handshake is complete");
            }
            begin(context, handshakeResult);
        } catch (HandshakeException e) {
            clientErrors.write(nameOf(context) + " - websocket handshake error: " + e.getMessage());
            refuse(context, e.status());
        }
    }

    private void begin(ChannelHandlerContext context, HandshakeResult handshakeResult) throws HandshakeException {
        ChannelHandler client = newClient.apply(handshakeResult.upgradeRequest());
        if (client == null) {
            throw new HandshakeException(
                    HttpResponseStatus.NOT_FOUND,
                    isMqtt(handshakeResult)
                            ? "this node does not accept MQTT clients; set mqtt.port"
                            : "this node does not accept leaf nodes; set leafnodes.port");
        }
        end();
        var unused = context.writeAndFlush(response(handshakeResult));
        ChannelPipeline pipeline = context.pipeline();
        pipeline.remove(HttpResponseEncoder.class);
        FrameWriter writer = new FrameWriter(handshakeResult.isCompressed());
        FrameReader reader = new FrameReader(writer, handshakeResult.isCompressed(), handshakeResult.isUnmasked());
        pipeline.addLast(new WebSocket13FrameEncoder(false), reader, writer, client);
        ChannelHandlerContext frames = pipeline.context(reader);
        pipeline.remove(this);
        frames.fireChannelActive();
        if (secured != null) {
            frames.fireUserEventTriggered(secured);
        }
    }

    private static boolean isMqtt(HandshakeResult handshakeResult) {
        return handshakeResult.upgradeRequest().protocol() == UpgradeClientInfo.Protocol.MQTT;
    }

    private FullHttpResponse response(HandshakeResult handshakeResult) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS, Unpooled.EMPTY_BUFFER);
        response.headers()
                .set("Upgrade", "websocket")
                .set("Connection", "Upgrade") // client libraries compare the whole line
                .set("Sec-WebSocket-Accept", handshakeResult.key());
        if (handshakeResult.isCompressed()) {
            response.headers().set("Sec-WebSocket-Extensions", HandshakeResult.COMPRESSION);
        }
        if (handshakeResult.isUnmasked()) {
            response.headers().set(HandshakeResult.NO_MASKING, "true");
        }
        if (isMqtt(handshakeResult)) {
            response.headers().set("Sec-WebSocket-Protocol", "mqtt");
        }
        rules.headers().forEach(response.headers()::set);
        return response;
    }

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status) {
        end();
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, ByteBufUtil.writeAscii(context.alloc(), status.reasonPhrase() + "\n"));
        response.headers()
                .set("Content-Type", "text/plain; charset=utf-8")
                .set("Content-Length", response.content().readableBytes())
                .set("Connection", "close")
                .set("Sec-WebSocket-Version", "13");
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private static String nameOf(ChannelHandlerContext context) {
        return context.channel().remoteAddress() instanceof InetSocketAddress client
                ? NetUtil.toSocketAddressString(client)
                : "";
    }

    private void end() {
        isOver = true;
        if (timeLimit != null) {
            timeLimit.cancel(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                secured = handshake;
            } else {
                clientErrors.write(
                        nameOf(context) + " - TLS handshake error: " + TlsErrors.ofHandshake(handshake.cause()));
            }
        } else if (event == ChannelInputShutdownEvent.INSTANCE && !isOver) {
            var unused = context.close(); // the client is not waiting for a response
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) && !(cause.getCause() instanceof IOException)) {
            log.error("closing a connection after an internal error", cause);
        }
        var unused = context.close();
    }
}
