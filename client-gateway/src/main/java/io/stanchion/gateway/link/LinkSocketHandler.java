package io.stanchion.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.proxy.ProxyConnectionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.websocket.FrameViolation;
import io.stanchion.gateway.websocket.InflationBurstEvent;
import io.stanchion.limit.IsolatedFaults.Unit;
import java.io.IOException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Netty handler of one socket. Forwards events and bytes to a {@link Link}. */
final class LinkSocketHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(LinkSocketHandler.class);

    private final Supplier<Link> opener;
    private @Nullable Link link;

    /** @param opener called when the socket is connected, and a proxy has opened its tunnel */
    LinkSocketHandler(Supplier<Link> opener) {
        this.opener = opener;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (context.pipeline().get(HttpProxyHandler.class) == null) {
            open();
        }
    }

    private void open() {
        link = opener.get();
        link.onConnected();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (link != null) {
                link.input().read((ByteBuf) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (link != null) {
            link.input().onReadComplete();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ProxyConnectionEvent) {
            open();
        } else if (link != null && event == ChannelInputShutdownEvent.INSTANCE) {
            link.input().onEnded();
        } else if (link != null && event instanceof SslHandshakeCompletionEvent handshake) {
            link.tls().onHandshakeEnded(handshake.cause());
        } else if (link != null && event instanceof FrameViolation violation) {
            link.webSocket().onViolation(violation.reason());
        } else if (link != null && event == InflationBurstEvent.INSTANCE) {
            link.webSocket().onInflationBurst();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (link != null) {
            link.onSocketClosed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        SSLException ofTls = cause instanceof DecoderException && cause.getCause() instanceof SSLException e ? e : null;
        if (ofTls == null && !(cause instanceof IOException)) {
            if (link == null) {
                log.error("a link could not be opened", cause);
            } else {
                link.limitCounters().faults().record(Unit.CONNECTION, "closing the link " + link, cause);
            }
        }
        if (link != null && ofTls != null) {
            link.tls().onError(ofTls);
        } else if (link != null && cause instanceof IOException) {
            link.input().onSocketLost(CloseReason.READ_ERROR);
        } else if (link != null) {
            link.close(CloseReason.READ_ERROR);
        }
        var unused = context.close();
    }
}
