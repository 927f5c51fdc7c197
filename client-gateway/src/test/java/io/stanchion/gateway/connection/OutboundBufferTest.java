package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A link that takes one batch in five seconds, on a manual clock. */
class OutboundBufferTest {
    private final Queue<ChannelPromise> batches = new ArrayDeque<>();
    private final List<CloseReason> closed = new ArrayList<>();
    private final EmbeddedChannel socket = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
            ReferenceCountUtil.release(bytes);
            if (!promise.isVoid()) {
                batches.add(promise);
            }
        }
    });

    @Test
    void shouldCloseASlowLinkOnlyWhenAnotherAccountWaitsForTheMemoryOfItsMessage() throws Exception {
        GatewayConfig config =
                GatewayConfig.builder().address("127.0.0.1", 0).threads(1).build();
        try (NatsServer server = NatsServer.start(config, new Accounts(), () -> false, () -> true)) {
            socket.freezeTime();
            var link = new OutboundBuffer(
                    socket,
                    new EventLoopContext(socket.eventLoop(), server.state()),
                    server.limits().withWriteDeadline(10_000, true),
                    closed::add);
            LargeMessageMemory memory = server.state().largeMessages();
            LargeMessageMemory.Reservation held = reserveAll(memory, "A", "ann");
            ChunkedBuffer content = new ChunkedBuffer(held, held::release);
            content.append(new byte[4 << 20]);
            link.append(new byte[1], 1, content, content.readableBytes());
            content.release();

            LargeMessageMemory.Reservation sameAccount = reserveAll(memory, "A", "bob");
            takeBatches(10);
            assertThat(closed).isEmpty();

            sameAccount.release();
            var unused = reserveAll(memory, "B", "eve");
            takeBatches(1);
            assertThat(closed).containsExactly(CloseReason.SLOW_CONSUMER_WRITE_DEADLINE);

            link.dispose();
            assertThat(memory.usage().waiting()).isZero();
        }
    }

    private static LargeMessageMemory.Reservation reserveAll(LargeMessageMemory memory, String account, String user) {
        return memory.reserve(Owner.of(account, user, 0), Integer.MAX_VALUE, granted -> {});
    }

    private void takeBatches(int count) {
        for (int i = 0; i < count; i++) {
            socket.advanceTimeBy(5, TimeUnit.SECONDS);
            socket.runPendingTasks();
            var unused = batches.remove().setSuccess();
        }
    }
}
