package io.stanchion.gateway.websocket;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.util.ReferenceCountUtil;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the HTTP upgrade request of a leaf node, and checks the response (RFC 6455, 4.1). Then replaces itself with the frame handlers. Netty's
 * handshaker would install its own frame decoder, see {@link FrameReader}. Owned by the socket's event loop.
 */
public final class WebSocketDialHandler extends ChannelInboundHandlerAdapter {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final WebSocketOffer offer;
    private final Runnable onUpgraded;
    private final Consumer<String> onRefused;
    private final String key = newKey();

    private @Nullable HttpHeaders accepted;
    private boolean isRefused;

    /** @param onRefused gets the reason, and must close the socket */
    public WebSocketDialHandler(WebSocketOffer offer, Runnable onUpgraded, Consumer<String> onRefused) {
        this.offer = offer;
        this.onUpgraded = onUpgraded;
        this.onRefused = onRefused;
    }

    private static String newKey() {
        byte[] bytes = new byte[HandshakeResult.KEY_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /**
     * Begins the handshake. The last handler of the pipeline will get the payload of the frames. The caller limits the time.
     *
     * @param pathPrefix for a reverse proxy; empty, or with a slash at its start and none at its end
     */
    public void start(ChannelPipeline pipeline, String address, String pathPrefix) {
        String last = pipeline.lastContext().name();
        pipeline.addBefore(last, null, new HttpResponseDecoder());
        pipeline.addBefore(last, null, new HttpRequestEncoder());
        pipeline.addBefore(last, null, this);
        HttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.GET,
                pathPrefix + HandshakeResult.LEAF_NODE_PATH,
                Unpooled.EMPTY_BUFFER);
        request.headers()
                .set("Host", address)
                .set("Upgrade", "websocket")
                .set("Connection", "Upgrade")
                .set("Sec-WebSocket-Key", key)
                .set("Sec-WebSocket-Version", HandshakeResult.VERSION);
        if (offer.compression()) {
            request.headers().set("Sec-WebSocket-Extensions", HandshakeResult.COMPRESSION);
        }
        if (offer.noMasking()) {
            request.headers().set(HandshakeResult.NO_MASKING, "true");
        }
        var unused = pipeline.writeAndFlush(request);
        pipeline.remove(HttpRequestEncoder.class);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof HttpResponse response && !isRefused) {
                String fault = findFault(response);
                if (fault == null) {
                    accepted = response.headers();
                } else {
                    isRefused = true;
                    onRefused.accept(fault);
                }
            }
            if (message instanceof LastHttpContent && accepted != null) {
                beginFrames(context, accepted);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private @Nullable String findFault(HttpResponse response) {
        HttpHeaders headers = response.headers();
        if (response.decoderResult().isFailure()) {
            return "the response is not HTTP; dial the websocket port of the hub";
        } else if (!response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            return "HTTP status " + response.status().code()
                    + "; check the scheme and the path of the URL, and that the hub has leafnodes.port";
        } else if (!headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                || !headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                || !HandshakeResult.accepted(key).equals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_ACCEPT))) {
            return "the response does not confirm the upgrade; a proxy must pass the WebSocket headers on";
        }
        String extensions = extensionsOf(headers);
        boolean wasOffered = offer.compression()
                && extensions.startsWith("permessage-deflate")
                && extensions.contains("server_no_context_takeover");
        return extensions.isEmpty() || wasOffered
                ? null
                : "the response has an extension that was not offered; turn compression off at the proxy";
    }

    private static String extensionsOf(HttpHeaders headers) {
        return headers.get(HttpHeaderNames.SEC_WEBSOCKET_EXTENSIONS, "").toLowerCase(Locale.ROOT);
    }

    private void beginFrames(ChannelHandlerContext context, HttpHeaders headers) {
        boolean isCompressed = !extensionsOf(headers).isEmpty();
        boolean isMasked = !offer.noMasking() || !"true".equals(headers.get(HandshakeResult.NO_MASKING));
        FrameWriter writer = new FrameWriter(isCompressed);
        ChannelPipeline pipeline = context.pipeline();
        String last = pipeline.lastContext().name();
        pipeline.addBefore(last, null, new WebSocket13FrameEncoder(isMasked));
        pipeline.addBefore(last, null, new FrameReader(writer, isCompressed, true));
        pipeline.addBefore(last, null, writer);
        pipeline.remove(this);
        onUpgraded.run();
        pipeline.remove(HttpResponseDecoder.class); // passes on what it has read beyond the response
    }
}
