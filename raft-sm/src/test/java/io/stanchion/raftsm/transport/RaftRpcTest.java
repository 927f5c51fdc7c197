package io.stanchion.raftsm.transport;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.raftsm.transport.TransportSettings.Sockets;
import io.stanchion.testkit.LoopbackPorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

/** The test is another server, and plays Ratis, which has no group yet. */
class RaftRpcTest {
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

    private final RaftServer ratis = (RaftServer) Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (self, method, arguments) -> method.getName().equals("getProperties") ? new RaftProperties() : List.of());

    /** A node that lost its data starts again in the same process, so the kernel does not close what the node has left open. */
    @Test
    void shouldCloseItsConnectionsThoughAnEventLoopIsBusy() throws Exception {
        int port = LoopbackPorts.free(1);
        Sockets sockets = new Sockets(NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
        TransportSettings settings =
                new TransportSettings(HOST, port, sockets, Optional.empty(), MemoryPlan.ofWholeHeap());
        RaftRpc rpc = new RaftRpc(new NettyRpcType(), ratis, settings);
        rpc.start();
        try (Socket log = new Socket(HOST, port)) {
            log.setSoTimeout(TIMEOUT_MILLIS);
            DataInputStream answers = new DataInputStream(log.getInputStream());
            carryLog(log);
            answers.skipNBytes(answers.readInt());

            EventLoop loop = rpc.link(RaftPeer.newBuilder()
                            .setId("other")
                            .setAddress(HOST + ":" + port)
                            .build())
                    .loop();
            loop.execute(() -> await().until(loop::isShuttingDown));
            rpc.close();

            assertThat(answers.read()).isEqualTo(-1);
        }
    }

    @Test
    void shouldNotListenWithoutPeers() throws Exception {
        Sockets sockets = new Sockets(NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
        String foreignAddress = "192.0.2.1"; // binding it would fail
        RaftRpc rpc = new RaftRpc(
                new NettyRpcType(),
                ratis,
                new TransportSettings(
                        foreignAddress,
                        TransportSettings.NO_PORT,
                        sockets,
                        Optional.empty(),
                        MemoryPlan.ofWholeHeap()));

        assertThatCode(rpc::start).doesNotThrowAnyException();
        rpc.close();
    }

    private static void carryLog(Socket connection) throws IOException {
        ByteBuf call = RaftCallType.frame(
                ByteBufAllocator.DEFAULT,
                RaftCallType.OPEN_LOG_CONNECTION.kind(),
                1,
                RaftRpcRequestProto.getDefaultInstance());
        call.readBytes(connection.getOutputStream(), call.readableBytes());
        call.release();
    }
}
