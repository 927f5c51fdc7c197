package io.stanchion.gateway.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelMatcher;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The threads {@code nats-io-N} and their sockets, of clients and of links to other servers. Thread-safe. */
public final class EventLoops {
    private static final int BACKLOG = 4096;
    private static final int READ_MIN_BYTES = 512;
    private static final int READ_INITIAL_BYTES = 2048;
    private static final int READ_MAX_BYTES = 64 << 10;
    private static final long FLUSH_ON_CLOSE_MILLIS = 2000;

    private final NettySocketTransport transport = NettySocketTransport.best();
    private final EventLoopGroup group;
    private final ChannelGroup sockets = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /** @param threads 0 for one thread for each CPU */
    EventLoops(int threads) {
        group = new MultiThreadIoEventLoopGroup(
                threads > 0 ? threads : Runtime.getRuntime().availableProcessors(),
                Threads.numberedDaemons("nats-io"),
                transport.newIoHandlers());
    }

    /** Round-robin. */
    public EventLoop next() {
        return group.next();
    }

    /**
     * Opens a reserved port. Returns whether this call has opened it.
     *
     * @param begin adds the handlers to each accepted socket
     * @throws BindFailedException if another process has bound the port since its reservation
     */
    public boolean listen(Acceptor acceptor, Consumer<ChannelPipeline> begin) throws IOException {
        return acceptor.open(address -> {
            ChannelFuture bound = new ServerBootstrap()
                    .group(group)
                    .channel(transport.serverSocket())
                    .option(ChannelOption.SO_BACKLOG, BACKLOG)
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childHandler(initializer(begin))
                    .bind(address)
                    .awaitUninterruptibly();
            if (!bound.isSuccess()) {
                throw acceptor.failure(bound.cause());
            }
            return bound.channel();
        });
    }

    /** @param address must be resolved, because a lookup would block the event loop, unless a handler passes it to a proxy */
    public ChannelFuture connect(InetSocketAddress address, long timeoutMillis, Consumer<ChannelPipeline> begin) {
        return new Bootstrap()
                .disableResolver()
                .group(group)
                .channel(transport.socket())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(timeoutMillis, Integer.MAX_VALUE))
                .handler(initializer(begin))
                .connect(address);
    }

    private ChannelInitializer<Channel> initializer(Consumer<ChannelPipeline> begin) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel socket) {
                configure(socket.config());
                sockets.add(socket);
                begin.accept(socket.pipeline());
            }
        };
    }

    private static void configure(ChannelConfig config) {
        config.setOption(ChannelOption.TCP_NODELAY, true);
        // Otherwise Netty closes the socket as soon as its input ends, and drops replies that are not written yet.
        config.setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        config.setAllocator(PooledByteBufAllocator.DEFAULT);
        config.setRecvByteBufAllocator(
                new AdaptiveRecvByteBufAllocator(READ_MIN_BYTES, READ_INITIAL_BYTES, READ_MAX_BYTES));
    }

    void closeSockets(ChannelMatcher which) {
        var unused = sockets.close(which);
    }

    /** A loop that shuts down drops unwritten bytes, so this first waits for the sockets to close, for two seconds at most. */
    void shutDown() {
        sockets.newCloseFuture().awaitUninterruptibly(FLUSH_ON_CLOSE_MILLIS);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
