package io.stanchion.node.peer;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.stanchion.gateway.net.NettySocketTransport;
import io.stanchion.thread.Threads;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC connection per peer, shared by all calls and streams, with an event loop of its own. gRPC reconnects automatically; streams must be
 * opened again. Peers may be added, removed or moved at any time. Thread-safe.
 */
public final class PeerChannels implements AutoCloseable {
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final int FLOW_CONTROL_WINDOW = 4 << 20;
    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** An event loop exits after this idle time after the connection was closed. */
    private static final long QUIET_MILLIS = 200;

    private static final long END_MILLIS_MAX = 2_000;

    private final NettySocketTransport transport = NettySocketTransport.best();
    private final PeerTls tls;
    private final List<ClientInterceptor> interceptors;
    private final Map<String, Connected> channels = new ConcurrentHashMap<>();

    private record Connected(PeerAddress address, ManagedChannel channel, EventLoopGroup loops) {
        void close() {
            channel.shutdownNow();
            loops.shutdownGracefully(QUIET_MILLIS, END_MILLIS_MAX, TimeUnit.MILLISECONDS);
        }
    }

    public PeerChannels(PeerTls tls, Collection<PeerAddress> peers) {
        this(tls, peers, List.of());
    }

    PeerChannels(PeerTls tls, Collection<PeerAddress> peers, List<ClientInterceptor> interceptors) {
        this.tls = tls;
        this.interceptors = interceptors;
        setPeers(peers);
    }

    /** Replaces the list of peers. Open calls to a peer that was removed or has moved fail. */
    public void setPeers(Collection<PeerAddress> peers) {
        Map<String, PeerAddress> wanted =
                peers.stream().collect(Collectors.toMap(PeerAddress::nodeId, Function.identity()));
        channels.forEach((nodeId, present) -> {
            if (!present.address.equals(wanted.get(nodeId)) && channels.remove(nodeId, present)) {
                present.close();
            }
        });
        wanted.forEach((nodeId, address) -> channels.computeIfAbsent(nodeId, id -> connected(address)));
    }

    private Connected connected(PeerAddress address) {
        ThreadFactory threads = Threads.eventLoopDaemon("peer-" + address.nodeId());
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, threads, transport.newIoHandlers());
        return new Connected(address, newChannel(address, loops), loops);
    }

    /** The connection to a node; null if the node is not a peer. */
    public @Nullable ManagedChannel to(String nodeId) {
        Connected present = channels.get(nodeId);
        return present == null ? null : present.channel;
    }

    /** The event loop that writes to a node; null if the node is not a peer. Its tasks must not block. */
    @Nullable
    EventLoop loopTo(String nodeId) {
        Connected present = channels.get(nodeId);
        return present == null ? null : present.loops.next();
    }

    private ManagedChannel newChannel(PeerAddress peer, EventLoopGroup loops) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(peer.host(), peer.port())
                .eventLoopGroup(loops)
                .executor(GrpcThreads.POOL)
                .offloadExecutor(GrpcThreads.POOL)
                .channelType(transport.socket())
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                // The kernel doubles the time between two attempts, so after a long interruption the next attempt would
                // come late.
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                // A machine that loses power closes no connection. Without keep-alive this would be noticed after
                // minutes.
                .keepAliveTime(1, TimeUnit.SECONDS)
                // On Linux this is also how long the kernel waits for the other node to confirm what was sent.
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .intercept(interceptors)
                .disableRetry();
        tls.secure(builder);
        return builder.build();
    }

    @Override
    public void close() {
        channels.values().forEach(Connected::close);
    }
}
