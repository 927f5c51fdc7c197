package io.stanchion.node.cli.logging;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.stanchion.gateway.net.NettySocketTransport;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.node.config.SyslogConfig;
import io.stanchion.platform.Platform;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection to a syslog server. It uses Netty, because Java has no Unix datagram sockets, and {@code /dev/log} is one. Owned by one
 * thread; its calls block for a few seconds at most.
 */
final class SyslogSocket implements AutoCloseable {
    private static final List<String> LOCAL_PATHS = Platform.syslogSockets();
    private static final int TIMEOUT_MILLIS = 2_000;

    private final SyslogConfig config;
    private final NettySocketTransport transport = NettySocketTransport.best();
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.numberedDaemons("syslog-io"), transport.newIoHandlers());
    private @Nullable Channel socket;

    /** Discards input. An error closes the socket, so that the next message opens a new one. */
    private static final class Discard extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object input) {}

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }

    SyslogSocket(SyslogConfig config) {
        this.config = config;
    }

    /** Connects if necessary. A failed write is repeated once on a new connection, because the server may have restarted. */
    void send(byte[] message) throws IOException {
        Channel present = socket;
        if (present != null && present.isActive() && tryWrite(present, message)) {
            return;
        }
        Channel opened = connect();
        socket = opened;
        if (!tryWrite(opened, message)) {
            throw new IOException("the server takes no messages");
        }
    }

    private static boolean tryWrite(Channel to, byte[] message) {
        ChannelFuture written = to.writeAndFlush(Unpooled.wrappedBuffer(message));
        if (written.awaitUninterruptibly(TIMEOUT_MILLIS) && written.isSuccess()) {
            return true;
        }
        to.close();
        return false;
    }

    private Channel connect() throws IOException {
        boolean isNative = transport == NettySocketTransport.EPOLL;
        return switch (config.network()) {
            case LOCAL ->
                connectUnix(LOCAL_PATHS.stream()
                        .filter(path -> Files.exists(Path.of(path)))
                        .findFirst()
                        .orElse(LOCAL_PATHS.get(0)));
            case UNIX -> connectUnix(config.address());
            case UDP -> connect(isNative ? EpollDatagramChannel.class : NioDatagramChannel.class, resolve());
            case TCP -> connect(transport.socket(), resolve());
        };
    }

    private SocketAddress resolve() throws IOException {
        int colon = config.address().lastIndexOf(':');
        return new InetSocketAddress(
                InetAddress.getByName(config.address().substring(0, colon)),
                Integer.parseInt(config.address().substring(colon + 1)));
    }

    /** The path does not tell a datagram socket from a stream socket. */
    private Channel connectUnix(String path) throws IOException {
        if (!Files.exists(Path.of(path))) {
            throw new IOException("there is no such socket");
        } else if (transport != NettySocketTransport.EPOLL) {
            return connect(NioDomainSocketChannel.class, UnixDomainSocketAddress.of(path));
        }
        try {
            return connect(EpollDomainDatagramChannel.class, new DomainSocketAddress(path));
        } catch (IOException e) {
            return connect(EpollDomainSocketChannel.class, new DomainSocketAddress(path));
        }
    }

    private Channel connect(Class<? extends Channel> type, SocketAddress address) throws IOException {
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(type)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
                .handler(new Discard())
                .connect(address)
                .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException(reasonOf(connected.cause()));
        }
        return connected.channel();
    }

    /** Netty's native sockets put the system call before the reason. */
    private static String reasonOf(Throwable failure) {
        return TlsErrors.of(failure).replaceFirst(".* failed with error\\(-?\\d+\\): ", "");
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
