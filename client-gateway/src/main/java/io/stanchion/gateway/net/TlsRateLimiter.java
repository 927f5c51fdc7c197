package io.stanchion.gateway.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import java.util.concurrent.TimeUnit;

/** Enforces {@code tls.connection_rate_limit}: refuses a client before its handshake has cost any CPU time. Thread-safe. */
final class TlsRateLimiter {
    private static final String ERROR = "Connection throttling is active. Please try again later.";
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final GatewayContext gateway;
    private final ClientPortSettings port;

    // Guarded by this.
    private long windowStartNanos;
    private long count;

    TlsRateLimiter(GatewayContext gateway, ClientPortSettings port) {
        this.gateway = gateway;
        this.port = port;
    }

    /** To be called after all other handlers were added. */
    void addTo(ChannelPipeline pipeline, TlsSettings settings) {
        if (settings.connectionsPerSecondMax() > 0) {
            pipeline.addFirst(new Gate(settings));
        }
    }

    private synchronized boolean tryAcquire(long max) {
        long now = gateway.nanoTime();
        if (count == 0 || now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            count = 0;
        }
        return ++count <= max;
    }

    /** Decides when the socket opens. If TLS is optional, it waits for the first byte, because plain connections do not count. */
    private final class Gate extends ChannelInboundHandlerAdapter {
        private final TlsSettings settings;
        private boolean isRefused;

        Gate(TlsSettings settings) {
            this.settings = settings;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (settings.allowsPlaintext()) {
                context.fireChannelActive();
            } else if (tryAcquire(settings.connectionsPerSecondMax())) {
                context.fireChannelActive();
                context.pipeline().remove(this);
            } else {
                if (settings.firstMillis() == 0) {
                    var unused = context.write(Unpooled.wrappedBuffer(
                            port.info().encode(gateway.newId(), "", "", Integer.MAX_VALUE, null)));
                }
                refuse(context);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean isTls = bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == TlsUpgrade.HANDSHAKE;
            if (!isRefused && isTls && !tryAcquire(settings.connectionsPerSecondMax())) {
                refuse(context);
            }
            if (isRefused) {
                bytes.release();
            } else {
                context.fireChannelRead(bytes);
                context.pipeline().remove(this);
            }
        }

        private void refuse(ChannelHandlerContext context) {
            isRefused = true;
            gateway.limitCounters()
                    .record(
                            Limit.TLS_CONNECTION_RATE,
                            "rejected a connection due to TLS rate limiting; tls.connection_rate_limit is {}",
                            settings.connectionsPerSecondMax());
            var unused = context.writeAndFlush(Unpooled.wrappedBuffer(NatsLineEncoder.error(ERROR)));
            unused = context.close();
        }
    }
}
