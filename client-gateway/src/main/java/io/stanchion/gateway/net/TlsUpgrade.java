package io.stanchion.gateway.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.stanchion.gateway.connection.MeteredSslHandler;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to one client connection. As in nats-server, INFO is usually sent in plain text, and everything after it is encrypted. This
 * handler is needed only if the client's first byte selects the mode: no TLS, or a TLS handshake before INFO. The handler then removes
 * itself from the pipeline.
 */
public final class TlsUpgrade extends ChannelInboundHandlerAdapter {
    /** The first byte of a TLS connection: the content type of a handshake record. */
    static final byte HANDSHAKE = 0x16;

    private final ServerTls tls;
    private boolean greeted;
    private @Nullable Future<?> greeting;

    private TlsUpgrade(ServerTls tls) {
        this.tls = tls;
    }

    /** Adds what is needed to the pipeline of a socket that is not active yet. */
    public static void addTo(ChannelPipeline pipeline, ServerTls tls) {
        TlsSettings settings = tls.settings();
        if (settings.firstMillis() == TlsSettings.ALWAYS) {
            pipeline.addFirst(handler(tls, false));
        } else if (settings.firstMillis() > 0 || settings.allowsPlaintext()) {
            pipeline.addFirst(new TlsUpgrade(tls));
        } else {
            pipeline.addFirst(handler(tls, true));
        }
    }

    /** For a port whose clients start with the TLS handshake, whatever protocol follows. */
    public static void addFirst(ChannelPipeline pipeline, ServerTls tls) {
        pipeline.addFirst(handler(tls, false));
    }

    /** @param isInfoClear whether the first thing that is written, INFO, is not encrypted */
    private static SslHandler handler(ServerTls tls, boolean isInfoClear) {
        SslHandler handler = new MeteredSslHandler(tls.newEngine(), isInfoClear, tls.peerCheck());
        handler.setHandshakeTimeoutMillis(tls.settings().timeoutMillis());
        handler.sslCloseFuture().addListener(TlsUpgrade::onInputEnded);
        return handler;
    }

    /**
     * Treats the client's TLS close_notify as the end of its input. Some clients close the socket only after the server's close_notify.
     * Netty's handler is still running when it reports the event, so the socket may be closed only afterwards.
     */
    private static void onInputEnded(Future<? super Channel> ended) {
        if (ended.isSuccess() && ended.getNow() instanceof Channel socket) {
            socket.eventLoop().execute(() -> {
                if (socket.isActive()) {
                    socket.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
                }
            });
        }
    }

    /** The connection opens and sends INFO on channelActive. So the event is delayed if the client may start with the TLS handshake. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
        long waitMillis = tls.settings().firstMillis();
        if (waitMillis > 0) {
            greeting = context.executor().schedule(() -> greet(context), waitMillis, TimeUnit.MILLISECONDS);
        } else {
            greet(context);
        }
    }

    private void greet(ChannelHandlerContext context) {
        if (greeted || context.isRemoved()) {
            return;
        }
        greeted = true;
        if (tls.settings().allowsPlaintext()) {
            context.fireChannelActive();
        } else {
            context.pipeline().addAfter(context.name(), null, handler(tls, true));
            context.fireChannelActive();
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
            context.pipeline().addAfter(context.name(), null, handler(tls, false));
            if (!greeted) {
                greeted = true;
                context.fireChannelActive();
            }
        } else {
            greet(context);
        }
        context.fireChannelRead(message);
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (greeting != null) {
            greeting.cancel(false);
        }
    }
}
