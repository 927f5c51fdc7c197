package io.stanchion.node.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.gateway.service.RateLimitedLogger;
import io.stanchion.raftsm.transport.TransportSettings;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the unfinished TLS handshakes at one port, so that unauthenticated peers cannot take all file descriptors. Thread-safe.
 *
 * <p>A member cannot be distinguished from an attacker before its handshake has ended. So at the limit a new connection is admitted, and
 * the oldest handshake of the {@link AddressLimitKey} with the most handshakes is closed. Authenticated connections do not count, and are
 * never closed.
 */
final class TlsHandshakeQuota implements TransportSettings.Quota {
    static final int HANDSHAKES_MAX = 1_000;

    private static final Logger log = LoggerFactory.getLogger(TlsHandshakeQuota.class);
    private static final RateLimitedLogger REFUSALS = new RateLimitedLogger(log::warn);

    /** A flood can bring connections faster than the event loops begin and close their handshakes. */
    private final Semaphore sockets = new Semaphore(2 * HANDSHAKES_MAX);

    private final Object lock = new Object();

    /** By network, the oldest first; never an empty set. Guarded by the lock, as is their count. */
    private final Map<Long, Set<Handshake>> unfinished = new LinkedHashMap<>();

    private int count;

    @Override
    public boolean tryAcquire(Channel connection, InetAddress from) {
        if (!sockets.tryAcquire()) {
            REFUSALS.write("refused a connection to a port for other nodes from {}, because too many arrive", from);
            return false;
        }
        Handshake handshake = new Handshake(connection, from);
        connection.pipeline().addFirst(handshake);
        connection.closeFuture().addListener(closed -> handshake.end());
        return true;
    }

    /** Returns the handshake that must be evicted for the new handshake, if any. */
    private @Nullable Handshake add(Handshake added) {
        synchronized (lock) {
            unfinished
                    .computeIfAbsent(added.network, first -> new LinkedHashSet<>())
                    .add(added);
            if (++count <= HANDSHAKES_MAX) {
                return null;
            }
            Handshake oldest = Collections.max(unfinished.values(), Comparator.comparingInt(Set::size))
                    .iterator()
                    .next();
            remove(oldest);
            return oldest;
        }
    }

    private void remove(Handshake removed) {
        synchronized (lock) {
            Set<Handshake> ofNetwork = unfinished.get(removed.network);
            if (ofNetwork != null && ofNetwork.remove(removed)) {
                count--;
                if (ofNetwork.isEmpty()) {
                    unfinished.remove(removed.network);
                }
            }
        }
    }

    /** One connection until it is authenticated or closed. Owned by its event loop. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final Channel connection;
        private final InetAddress from;
        private final long network;
        private boolean hasEnded;

        Handshake(Channel connection, InetAddress from) {
            this.connection = connection;
            this.from = from;
            this.network = AddressLimitKey.of(from.getAddress());
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            Handshake evicted = hasEnded ? null : add(this);
            if (evicted != null) {
                evicted.connection.eventLoop().execute(evicted::abort);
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
                REFUSALS.write(
                        "closed a connection to a port for other nodes from {}, because too many TLS handshakes are unfinished",
                        from);
                connection.close();
            }
        }

        private void end() {
            if (!hasEnded) {
                hasEnded = true;
                remove(this);
                sockets.release();
            }
        }
    }
}
