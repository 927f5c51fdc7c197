package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import org.junit.jupiter.api.Test;

/** Each decoded byte takes a whole turn, and the event loop never grants another one. */
class InboundTimeSliceHandlerTest {
    private long decodedBytes;
    private final TimeSliceScheduler share = new TimeSliceScheduler(
            new EmbeddedChannel().eventLoop(), () -> decodedBytes * TimeSliceScheduler.TURN_NANOS);

    @Test
    void shouldDecodeTheWaitingInputOfAConnectionThatIsReset() {
        EmbeddedChannel socket = socketWithInput(5);
        assertThat(decodedBytes).isOne();

        socket.close().syncUninterruptibly();

        assertThat(decodedBytes).isEqualTo(5);
    }

    @Test
    void shouldLendTenTurnsToAllResetConnectionsOfAnAccountTogether() {
        for (int i = 0; i < 20; i++) {
            socketWithInput(5).close().syncUninterruptibly();
        }

        assertThat(decodedBytes).isEqualTo(1 + 10);
    }

    private EmbeddedChannel socketWithInput(int bytes) {
        EmbeddedChannel socket = new EmbeddedChannel(new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf input) {
                decodedBytes += input.readableBytes();
            }
        });
        InboundTimeSliceHandler.addTo(socket, share);
        for (int i = 0; i < bytes; i++) {
            socket.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        }
        return socket;
    }
}
