package io.stanchion.node.peer;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.thread.Threads;
import java.util.List;

/** The event loops of a gRPC server whose connections are counted by a {@link TlsHandshakeQuota} before anything is read from them. */
final class ConnectionLimitedPort implements AutoCloseable {
    private final TlsHandshakeQuota quota;
    private final EventLoopGroup accepting = newLoops("peer-accept", 1);
    private final EventLoopGroup serving =
            newLoops("peer-io", Runtime.getRuntime().availableProcessors());

    ConnectionLimitedPort(TlsHandshakeQuota quota) {
        this.quota = quota;
    }

    private static EventLoopGroup newLoops(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(threads, Threads.numberedDaemons(name), NioIoHandler.newFactory());
    }

    void limit(NettyServerBuilder server) {
        server.bossEventLoopGroup(accepting).workerEventLoopGroup(serving).channelFactory(Listener::new);
    }

    @Override
    public void close() {
        accepting.shutdownGracefully();
        serving.shutdownGracefully();
    }

    private final class Listener extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws Exception {
            int count = super.doReadMessages(accepted);
            if (count <= 0) {
                return count;
            }
            // An import or a backup may follow, and the JDK's cryptography is too slow for them.
            NativeCryptography.begin();
            SocketChannel connection = (SocketChannel) accepted.get(accepted.size() - 1);
            if (quota.tryAcquire(connection, connection.remoteAddress().getAddress())) {
                return count;
            }
            accepted.remove(accepted.size() - 1);
            connection.unsafe().closeForcibly();
            return 0;
        }
    }
}
