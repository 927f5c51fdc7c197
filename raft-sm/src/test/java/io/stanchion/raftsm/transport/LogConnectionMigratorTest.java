package io.stanchion.raftsm.transport;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogConnectionMigratorTest {
    private static final int TIMEOUT_SECONDS = (int) TIMEOUT.toSeconds();

    private final EventLoopGroup others = new BalancedEventLoopGroup("others", 2, NioIoHandler.newFactory());
    private final EventLoopGroup log = new BalancedEventLoopGroup("log", 1, NioIoHandler.newFactory());
    private final EventLoop logLoop = log.next();
    private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
    private InetSocketAddress address;

    private record Received(int kind, long callId, boolean isOnLogLoop) {}

    @BeforeEach
    void open() {
        address = (InetSocketAddress) new ServerBootstrap()
                .group(others)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        connection
                                .pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(TIMEOUT_SECONDS),
                                        new LengthFieldBasedFrameDecoder(1 << 20, 0, 4, 0, 4),
                                        new LogConnectionMigrator(logLoop, TIMEOUT_SECONDS),
                                        new Recorder());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel()
                .localAddress();
    }

    @AfterEach
    void close() {
        others.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        log.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Recorder extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext connection, ByteBuf frame) {
            received.add(new Received(frame.readUnsignedByte(), frame.readLong(), logLoop.inEventLoop()));
        }
    }

    @Test
    void shouldMoveAConnectionForTheLogWithAllCallsThatCameBeforeTheMove() throws Exception {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            call(socket, RaftCallType.OPEN_LOG_CONNECTION, 1);
            for (int id = 2; id <= 500; id++) {
                call(socket, RaftCallType.PING, id);
            }
            assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .isEqualTo(new Received(RaftCallType.OPEN_LOG_CONNECTION.kind(), 1, true));
            for (int id = 2; id <= 500; id++) {
                assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .isEqualTo(new Received(RaftCallType.PING.kind(), id, true));
            }
        }
    }

    @Test
    void shouldLeaveOtherConnectionsWhereTheyAre() throws Exception {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            for (int id = 1; id <= 3; id++) {
                call(socket, RaftCallType.PING, id);
                assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .isEqualTo(new Received(RaftCallType.PING.kind(), id, false));
            }
        }
    }

    private static void call(Socket socket, RaftCallType<?, ?> call, long id) throws IOException {
        ByteBuf frame =
                RaftCallType.frame(ByteBufAllocator.DEFAULT, call.kind(), id, RaftRpcRequestProto.getDefaultInstance());
        OutputStream out = socket.getOutputStream();
        frame.readBytes(out, frame.readableBytes());
        frame.release();
    }
}
