package io.stanchion.node.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.raftsm.transport.TransportSettings;
import java.net.InetAddress;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Limits the unfinished TLS handshakes at one port, so that unauthenticated peers cannot take all file descriptors. Thread-safe.
 *
 * <p>A member cannot be distinguished from an attacker before its handshake has ended. So at the limit a new connection is admitted, and
 * the oldest handshake of the {@link AddressLimitKey} with the most handshakes is closed. Authenticated connections do not count, and are
 * never closed.
 */
final class TlsHandshakeQuota implements TransportSettings.Quota {
    static final int HANDSHAKES_MAX = 1_000;

    /** A flood can bring connections faster than the event loops begin and close their handshakes. */
    private final Semaphore sockets = new Semaphore(2 * HANDSHAKES_MAX);

    private final ConnectionSlots unfinished = new ConnectionSlots(HANDSHAKES_MAX, Long.MAX_VALUE);
    private final LimitCounters limitCounters;

    TlsHandshakeQuota(LimitCounters limitCounters) {
        this.limitCounters = limitCounters;
    }

    @Override
    public boolean tryAcquire(Channel connection, InetAddress from) {
        if (!sockets.tryAcquire()) {
            limitCounters.record(
                    Limit.PEER_CONNECTIONS,
                    "refused a connection to a port for other nodes from {}, because too many arrive",
                    from);
            return false;
        }
        Handshake handshake = new Handshake(connection, from);
        connection.pipeline().addFirst(handshake);
        connection.closeFuture().addListener(closed -> handshake.end());
        return true;
    }

    /** One connection until it is authenticated or closed. Owned by its event loop. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final Channel connection;
        private final InetAddress from;
        private ConnectionSlots.@Nullable Slot slot;
        private boolean hasEnded;

        Handshake(Channel connection, InetAddress from) {
            this.connection = connection;
            this.from = from;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            if (!hasEnded) {
                Runnable evict = () -> connection.eventLoop().execute(this::abort);
                slot = unfinished.tryAcquire(AddressLimitKey.of(from.getAddress()), 0, evict);
            }
            ctx.fireChannelActive();
        }

        /** Looks for TLS only now, because gRPC adds it to the pipeline when the connection is active. */
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            if (tls != null) {
                tls.handshakeFuture().addListener(handshake -> {
                    if (handshake.isSuccess()) {
                        end();
                    }
                });
                ctx.pipeline().remove(this);
            }
            ctx.fireChannelRead(bytes);
        }

        private void abort() {
            if (!hasEnded) {
                limitCounters.record(
                        Limit.PEER_CONNECTIONS,
                        "closed a connection to a port for other nodes from {}, because too many TLS handshakes are unfinished",
                        from);
                connection.close();
            }
        }

        private void end() {
            if (!hasEnded) {
                hasEnded = true;
                if (slot != null) {
                    slot.release();
                }
                sockets.release();
            }
        }
    }
}
