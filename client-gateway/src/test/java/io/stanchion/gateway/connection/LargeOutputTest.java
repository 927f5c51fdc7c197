package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory.Usage;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that gets one large message through many subscriptions, and reads a little more than a megabyte per second. */
class LargeOutputTest {
    private static final int MESSAGE_BYTES = 2 << 20;

    private final ConnectionLimits limits =
            TestLimits.withPendingMaxBytes(ConnectionLimits.defaults().withPayloadMaxBytes(MESSAGE_BYTES), 4 << 20);
    private final GatewayContext gateway =
            new GatewayContext(new Accounts(), limits, 10, 0, () -> false, () -> true, () -> 0);
    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final Queue<ChannelPromise> unreadBatches = new ArrayDeque<>();

    @BeforeEach
    void connect() {
        ClientPortSettings port = gateway.newPort(
                ConnectionType.STANDARD,
                new ServerInfo(
                        "N", "n", "2", "", 1, MESSAGE_BYTES, "", List.of(), false, ServerInfo.Requirements.NONE, null));
        socket.freezeTime();
        socket.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                ReferenceCountUtil.release(bytes);
                if (!promise.isVoid()) {
                    unreadBatches.add(promise);
                }
            }
        });
        socket.pipeline().addLast(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        socket.pipeline().fireChannelActive();
    }

    @AfterEach
    void close() {
        socket.finishAndReleaseAll();
    }

    @Test
    void shouldServeAClientThatKeepsThePaceAndCountNothingAfterwards() {
        publishTo(3);
        assertThat(gateway.metrics().largeMessages()).isEqualTo(new Usage(MESSAGE_BYTES, 0));

        readForSeconds(20);

        assertThat(gateway.metrics().largeMessages()).isEqualTo(Usage.NONE);
        assertThat(gateway.connections())
                .singleElement()
                .extracting(Connection::heldBytes)
                .isEqualTo(0L);
    }

    @Test
    void shouldNotLetSubscriptionsExtendTheTimeForWhichTheMemoryIsHeld() {
        publishTo(50);

        readForSeconds(20);

        assertThat(gateway.metrics().largeMessages()).isEqualTo(Usage.NONE);
        assertThat(gateway.metrics().slowConsumers()).isEqualTo(1);
    }

    @Test
    void shouldLimitHowManyCopiesWait() {
        publishTo(5_000);

        assertThat(gateway.metrics().slowConsumers()).isEqualTo(1);
    }

    private void publishTo(int subscriptions) {
        StringBuilder input = new StringBuilder("CONNECT {\"verbose\":false}\r\n");
        for (int sid = 0; sid < subscriptions; sid++) {
            input.append("SUB a ").append(sid).append("\r\n");
        }
        input.append("PUB a " + MESSAGE_BYTES + "\r\n")
                .append("x".repeat(MESSAGE_BYTES))
                .append("\r\n");
        socket.writeInbound(Unpooled.copiedBuffer(input, StandardCharsets.US_ASCII));
        socket.runPendingTasks();
    }

    private void readForSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            if (!unreadBatches.isEmpty()) {
                var unused = unreadBatches.remove().setSuccess();
            }
            socket.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            socket.runPendingTasks();
        }
    }
}
