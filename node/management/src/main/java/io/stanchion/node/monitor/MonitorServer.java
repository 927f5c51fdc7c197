package io.stanchion.node.monitor;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.stanchion.gateway.net.BindFailedException;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the monitoring port. It starts before the node is ready, to say why the node is not ready.
 *
 * <p>One event loop reads requests and writes answers. {@link PageThreads} build the pages.
 */
public final class MonitorServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MonitorServer.class);

    /** Monitoring must not take the file descriptors that clients need. */
    private static final int CONNECTIONS_MAX = 512;

    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final int HEADERS_BYTES_MAX = 64 << 10;
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int CHUNK_BYTES_MAX = 8 << 10;

    private static final long CLOSE_MILLIS_MAX = 1_000;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.numberedDaemons("monitor-io"), NioIoHandler.newFactory());
    private final ChannelGroup sockets = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final IdleConnections idle;
    private final HttpRequestMemoryQuota memory;
    private final PageThreads threads = new PageThreads(CONNECTIONS_MAX);

    /** Called for each connection, because a reload may have changed the certificate. Returns null for plain HTTP. */
    private final Supplier<@Nullable ServerTls> tls;

    private final Channel listener;
    private final MonitorEndpoints pages;
    private final AdminApi api;

    /**
     * @param operator serves admin requests
     * @throws IOException naming the address, if it cannot be listened on
     */
    public static MonitorServer start(
            NodeInfo.Monitor monitor,
            NodeInfo nodeInfo,
            NodeView node,
            InstantSource clock,
            Function<AdminRequest, AdminReply> operator)
            throws IOException {
        MonitorServer started = new MonitorServer(monitor, nodeInfo, node, clock, operator);
        log.info(
                "Starting {} monitor on {}",
                monitor.scheme(),
                monitor.at(started.port()).address());
        log.info("The console is at {}", monitor.at(started.port()).consoleUrl());
        return started;
    }

    private MonitorServer(
            NodeInfo.Monitor monitor,
            NodeInfo nodeInfo,
            NodeView node,
            InstantSource clock,
            Function<AdminRequest, AdminReply> operator)
            throws IOException {
        LimitCounters limitCounters = nodeInfo.memory().limitCounters();
        this.idle = new IdleConnections(nodeInfo.memory());
        this.memory = new HttpRequestMemoryQuota(nodeInfo.memory());
        this.api = new AdminApi(
                monitor.basePath(), node::admin, new LoginThrottle(System::nanoTime, limitCounters), operator);
        this.tls = monitor.secure() ? node::tls : () -> null;
        try {
            this.listener = bind(monitor);
        } catch (IOException e) {
            close(loop);
            throw e;
        }
        this.pages = new MonitorEndpoints(nodeInfo, monitor.at(port()), node, clock);
        listener.config().setAutoRead(true);
    }

    /** Does not accept connections yet, because the pages show the port, which is known only afterwards. */
    private Channel bind(NodeInfo.Monitor monitor) throws IOException {
        NodeInfo.Address address = monitor.address();
        int port = Math.max(0, address.port());
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.AUTO_READ, false) // see HttpConnection
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel socket) {
                        open(socket);
                    }
                })
                .bind(new InetSocketAddress(address.host(), port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new BindFailedException(
                    "monitoring", address.host(), port, monitor.scheme(), monitor.scheme() + "_port", bound.cause());
        }
        return bound.channel();
    }

    private void open(Channel socket) {
        if (sockets.size() >= CONNECTIONS_MAX && !idle.closeOne()) {
            socket.close();
            return;
        }
        sockets.add(socket);
        ServerTls secured = tls.get();
        if (secured != null) {
            SSLEngine engine = secured.newEngine();
            engine.setNeedClientAuth(false); // that is for clients of the other port
            socket.pipeline().addLast(new SslHandler(engine));
        }
        HttpDecoderFlowControl throttle = new HttpDecoderFlowControl(memory);
        socket.pipeline()
                .addLast(throttle)
                .addLast(new HttpServerCodec(LINE_BYTES_MAX, HEADERS_BYTES_MAX, CHUNK_BYTES_MAX))
                .addLast(new HttpServerKeepAliveHandler())
                .addLast(new HttpObjectAggregator(BODY_BYTES_MAX, true))
                .addLast(new HttpConnection(pages, api, threads, idle, throttle));
    }

    /** The actual port, if the configured one was 0 or -1. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    public MonitorEndpoints pages() {
        return pages;
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        sockets.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
        threads.close();
        close(loop);
    }

    private static void close(EventLoopGroup loop) {
        loop.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
