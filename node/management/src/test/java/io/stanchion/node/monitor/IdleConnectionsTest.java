package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    private static final int ANSWER_BYTES_MAX = (int) MemoryPlan.ofWholeHeap().bytes(MemoryPool.HTTP_RESPONSES);
    private static final int HALF = ANSWER_BYTES_MAX / 2;

    private final MemoryPlan plan = MemoryPlan.ofWholeHeap();
    private final LimitCounters limitCounters = plan.limitCounters();
    private final IdleConnections idle = new IdleConnections(plan);

    @Test
    void shouldCloseTheConnectionWithTheOldestUnreadAnswerWhenAnswersTakeTooMuchMemory() {
        ChannelHandlerContext hasRead = answered(HALF);
        idle.begin(hasRead);
        ChannelHandlerContext oldest = answered(HALF);
        ChannelHandlerContext second = answered(HALF);

        ChannelHandlerContext newest = answered(IdleConnections.SMALL_ANSWER_BYTES_MAX + 1);

        assertThat(oldest.channel().isOpen()).isFalse();
        assertThat(new ChannelHandlerContext[] {hasRead, second, newest})
                .allMatch(each -> each.channel().isOpen());
        assertThat(limitCounters.count(Limit.HTTP_MEMORY)).isPositive();
    }

    @Test
    void shouldNeitherCountASmallAnswerNorCloseAConnectionForIt() {
        ChannelHandlerContext probe = answered(IdleConnections.SMALL_ANSWER_BYTES_MAX);
        ChannelHandlerContext download = answered(ANSWER_BYTES_MAX + 1);

        answered(IdleConnections.SMALL_ANSWER_BYTES_MAX);

        assertThat(probe.channel().isOpen()).isTrue();
        assertThat(download.channel().isOpen()).isTrue();
        assertThat(limitCounters.count(Limit.HTTP_MEMORY)).isZero();
    }

    private ChannelHandlerContext answered(int bytes) {
        ChannelHandlerContext connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter())
                .pipeline()
                .firstContext();
        idle.begin(connection);
        idle.holdAnswer(connection, bytes);
        return connection;
    }
}
