package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.websocket.FrameReader;
import io.stanchion.gateway.websocket.FrameViolation;
import io.stanchion.gateway.websocket.InflationBurstEvent;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.limit.IsolatedFaults.Unit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The Netty handler of one socket. Forwards events and bytes to a {@link Connection}. */
public final class NatsSocketHandler extends ChannelInboundHandlerAdapter {

    private final GatewayContext gateway;
    private final ClientPortSettings port;
    private final ConnectionSlots.@Nullable Slot slot;
    private UpgradeClientInfo upgradeRequest;
    private @Nullable Connection connection;
    private boolean mayBeProxied;

    /** From a PROXY header that has arrived while TLS delays the start of the connection. */
    private @Nullable InetSocketAddress proxied;

    /** For a client that acquires its connection slot when the socket becomes active. */
    public NatsSocketHandler(GatewayContext gateway, ClientPortSettings port, UpgradeClientInfo upgradeRequest) {
        this(gateway, port, upgradeRequest, null);
    }

    /**
     * @param upgradeRequest what the WebSocket handshake revealed about the client
     * @param slot the slot of the client, if it already has one
     */
    public NatsSocketHandler(
            GatewayContext gateway,
            ClientPortSettings port,
            UpgradeClientInfo upgradeRequest,
            ConnectionSlots.@Nullable Slot slot) {
        this.slot = slot;
        this.gateway = gateway;
        this.port = port;
        this.upgradeRequest = upgradeRequest;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        SocketAddress remote = proxied == null ? context.channel().remoteAddress() : proxied;
        String ip = ipOf(remote);
        connection = new Connection(gateway, port, context.channel(), ip, portOf(remote), upgradeRequest);
        upgradeRequest = UpgradeClientInfo.UNKNOWN; // may hold a password
        connection.open(slot, mayBeProxied && proxied == null ? "" : ip);
    }

    /** Keeps the address of the socket out of the first INFO, because it may be the internal address of a proxy. */
    void expectProxyHeader() {
        mayBeProxied = true;
    }

    void onProxied(InetSocketAddress client) {
        if (connection == null) {
            proxied = client;
        } else {
            connection.onProxied(ipOf(client), client.getPort());
        }
    }

    /** The caller closes the socket. */
    void onInvalidProxyHeader(Channel socket, String reason) {
        gateway.clientErrors()
                .write("Error reading PROXY protocol header from " + ipOf(socket.remoteAddress()) + ": " + reason);
        if (connection != null) {
            connection.close(CloseReason.PROTOCOL_VIOLATION);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (connection != null) {
                connection.read((ByteBuf) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (connection != null) {
            MeteredSslHandler tls = context.pipeline().get(MeteredSslHandler.class);
            FrameReader frames = context.pipeline().get(FrameReader.class);
            connection.onReadComplete(
                    (tls == null ? 0 : tls.bufferBytes()) + (frames == null ? 0 : frames.bufferBytes()));
        }
    }

    /** Detects the end of the client's input. The socket is still open then, so that replies can be written. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (connection == null) {
            return;
        }
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            connection.onInputEnded();
        } else if (event == InflationBurstEvent.INSTANCE) {
            connection.pauseBriefly();
        } else if (event instanceof FrameViolation violation) {
            connection.close("websocket: " + violation.reason(), CloseReason.PROTOCOL_VIOLATION);
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                MeteredSslHandler tls = context.pipeline().get(MeteredSslHandler.class);
                connection.onSecured(tls.session());
            } else {
                connection.onHandshakeFailed(TlsErrors.ofHandshake(handshake.cause()));
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (connection != null) {
            connection.onSocketClosed(CloseReason.CLIENT_CLOSED);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        boolean isTls = cause instanceof DecoderException && cause.getCause() instanceof SSLException;
        if (!isTls && !(cause instanceof IOException)) {
            gateway.limitCounters().faults().record(Unit.CONNECTION, "closing a client connection", cause);
        }
        if (connection != null) {
            connection.onSocketClosed(CloseReason.READ_ERROR);
        }
        var unused = context.close();
    }

    private static int portOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress remote ? remote.getPort() : 0;
    }

    private static String ipOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress remote ? NetUtil.toAddressString(remote.getAddress()) : "";
    }
}
