package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpDecoderFlowControlTest {
    private static final int BYTES_MAX = 64 << 10;
    private static final String GET = "GET /varz HTTP/1.1\r\n";
    private static final String CHUNKED = "POST /api/purge HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n";
    private static final String LARGE = GET + "cookie: " + "x".repeat(60_000) + "\r\n";

    private final MemoryPlan plan = MemoryPlan.ofWholeHeap();
    private final LimitCounters limitCounters = plan.limitCounters();
    private final HttpRequestMemoryQuota memory = new HttpRequestMemoryQuota(plan);
    private final List<Client> clients = new ArrayList<>();

    /** Notes the path of each request, and the status of each refusal. */
    private final class Client extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final List<String> seen = new ArrayList<>();
        private final HttpDecoderFlowControl throttle = new HttpDecoderFlowControl(memory);
        private final EmbeddedChannel socket = new EmbeddedChannel();

        Client send(String text) {
            return send(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
        }

        Client send(ByteBuf bytes) {
            socket.writeInbound(bytes);
            return this;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
            throttle.pause();
            seen.add(request.uri());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            seen.add(((HttpDecoderFlowControl.Refusal) event)
                    .status()
                    .codeAsText()
                    .toString());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            seen.add(cause.toString());
        }
    }

    private Client connect() {
        Client client = new Client();
        client.socket
                .pipeline()
                .addLast(client.throttle, new HttpServerCodec(BYTES_MAX, BYTES_MAX, BYTES_MAX))
                .addLast(new HttpObjectAggregator(BYTES_MAX), client);
        client.throttle.resume();
        clients.add(client);
        return client;
    }

    @AfterEach
    void disconnectAll() {
        clients.forEach(client -> client.socket.finishAndReleaseAll());
        clients.clear();
    }

    @Test
    void shouldRefuseARequestWithThousandsOfTinyParts() {
        assertThat(connect().send(GET + "a:b\r\n".repeat(5_000)).seen).containsExactly("431");
        assertThat(connect().send(CHUNKED + "1\r\nx\r\n".repeat(5_000)).seen).containsExactly("431");
        assertThat(connect().send(CHUNKED + "0\r\n" + "a:b\r\n".repeat(5_000)).seen)
                .containsExactly("431");
    }

    @Test
    void shouldDecodeAPipelinedRequestOnlyWhenItsTurnHasCome() {
        Client client = connect().send("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\nGET /c HTTP/1.1\r\n\r\n");
        assertThat(client.seen).containsExactly("/a");

        client.throttle.resume();

        assertThat(client.seen).containsExactly("/a", "/b");
    }

    @Test
    void shouldNotKeepANetworkBufferForAByteOfABody() {
        ByteBuf network = Unpooled.buffer(BYTES_MAX).writeByte('x');

        connect().send("POST /api/purge HTTP/1.1\r\ncontent-length: 2\r\n\r\n").send(network);

        assertThat(network.refCnt()).isZero();
    }

    @Test
    void shouldTakeOrdinaryRequestsWhileLargeOnesHaveUsedUpTheSharedMemory() {
        for (int i = 0; i < 100; i++) {
            connect().send(LARGE);
        }

        assertThat(connect().send(LARGE).seen).containsExactly("503");
        assertThat(connect().send(GET + "accept: text/plain\r\n".repeat(30) + "\r\n").seen)
                .containsExactly("/varz");
        disconnectAll();
        assertThat(connect().send(LARGE + "\r\n").seen).containsExactly("/varz");
        assertThat(limitCounters.count(Limit.HTTP_MEMORY)).isPositive();
    }
}
