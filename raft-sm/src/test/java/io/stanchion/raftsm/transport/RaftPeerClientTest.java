package io.stanchion.raftsm.transport;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The other server is played by the test, which reads frames and answers as it likes. */
class RaftPeerClientTest {

    private final EventLoopGroup loops = new BalancedEventLoopGroup("test", 1, NioIoHandler.newFactory());
    private ServerSocket other;
    private RaftPeerClient link;

    @BeforeEach
    void open() throws IOException {
        other = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        other.setSoTimeout(TIMEOUT_MILLIS);
        Bootstrap bootstrap = new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        connection.pipeline().addLast(new LengthFieldBasedFrameDecoder(1 << 20, 0, 4, 0, 4));
                    }
                });
        link = new RaftPeerClient(
                "other",
                () -> new InetSocketAddress(InetAddress.getLoopbackAddress(), other.getLocalPort()),
                bootstrap,
                loops.next(),
                loops.next(),
                () -> true,
                () -> 600);
    }

    @AfterEach
    void close() throws IOException {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        other.close();
    }

    @Test
    void shouldConnectBeforeThereIsAnythingToSay() throws Exception {
        try (Socket connection = other.accept()) {
            assertThat(readCall(connection).kind()).isEqualTo(RaftCallType.PING.kind());
        }
    }

    @Test
    void shouldTellAnswersApartThoughTheyComeInAnotherOrder() throws Exception {
        try (Socket connection = other.accept()) {
            readCall(connection);
            CompletableFuture<RequestVoteReplyProto> first = askForVote();
            CompletableFuture<RequestVoteReplyProto> second = askForVote();
            long firstId = readCall(connection).callId();
            long secondId = readCall(connection).callId();

            answer(connection, secondId, 2);
            answer(connection, firstId, 1);

            assertThat(first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getTerm())
                    .isEqualTo(1);
            assertThat(second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getTerm())
                    .isEqualTo(2);
        }
    }

    @Test
    void shouldPassOnWhyARequestFailed() throws Exception {
        try (Socket connection = other.accept()) {
            readCall(connection);
            CompletableFuture<RequestVoteReplyProto> vote = askForVote();
            write(
                    connection,
                    RaftCallType.failure(
                            allocator(), readCall(connection).callId(), "not ready".getBytes(StandardCharsets.UTF_8)));

            assertThatThrownBy(() -> vote.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasRootCauseInstanceOf(IOException.class)
                    .hasRootCauseMessage("not ready");
        }
    }

    @Test
    void shouldFailWhatIsPendingWhenTheConnectionEndsAndOpenANewOne() throws Exception {
        CompletableFuture<RequestVoteReplyProto> lost;
        try (Socket connection = other.accept()) {
            readCall(connection);
            lost = askForVote();
            readCall(connection);
        }
        assertThatThrownBy(() -> lost.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(IOException.class);

        CompletableFuture<RequestVoteReplyProto> next = askForVote();
        try (Socket connection = other.accept()) {
            answer(connection, readCall(connection).callId(), 7);
            assertThat(next.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getTerm())
                    .isEqualTo(7);
        }
    }

    /** As after a failure of the network, of which neither side was told. */
    @Test
    void shouldGiveUpAConnectionOnWhichNothingIsAnswered() throws Exception {
        try (Socket silent = other.accept()) {
            CompletableFuture<RequestVoteReplyProto> vote = askForVote();
            assertThatThrownBy(() -> vote.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasRootCauseMessage("the connection was closed");
        }
    }

    @Test
    void shouldBringWorkForTheLogInItsOrderAndApartFromVotes() throws Exception {
        try (Socket votes = other.accept()) {
            readCall(votes);
            for (int i = 1; i <= 200; i++) {
                link.submit(RaftClientRequestProto.getDefaultInstance()).isDone();
            }
            try (Socket work = other.accept()) {
                assertThat(readCall(work)).isEqualTo(new Call(RaftCallType.OPEN_LOG_CONNECTION.kind(), 1));
                for (int i = 2; i <= 201; i++) {
                    assertThat(readCall(work)).isEqualTo(new Call(RaftCallType.SUBMIT.kind(), i));
                }
            }
        }
    }

    private CompletableFuture<RequestVoteReplyProto> askForVote() {
        return link.request(RaftCallType.REQUEST_VOTE, RequestVoteRequestProto.getDefaultInstance());
    }

    private record Call(int kind, long callId) {}

    private static Call readCall(Socket connection) throws IOException {
        connection.setSoTimeout(TIMEOUT_MILLIS);
        DataInputStream in = new DataInputStream(connection.getInputStream());
        int bytes = in.readInt();
        Call call = new Call(in.readUnsignedByte(), in.readLong());
        in.skipNBytes(bytes - 9);
        return call;
    }

    private static void answer(Socket connection, long callId, long term) throws IOException {
        RequestVoteReplyProto reply =
                RequestVoteReplyProto.newBuilder().setTerm(term).build();
        write(connection, RaftCallType.frame(allocator(), RaftCallType.REQUEST_VOTE.kind(), callId, reply));
    }

    private static void write(Socket connection, ByteBuf frame) throws IOException {
        frame.readBytes(connection.getOutputStream(), frame.readableBytes());
        frame.release();
    }

    private static ByteBufAllocator allocator() {
        return ByteBufAllocator.DEFAULT;
    }
}
