package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class PatientConnectionsTest {
    private static final int HALF = PatientConnections.ANSWER_BYTES_MAX / 2;

    private final PatientConnections patient = new PatientConnections();

    @Test
    void shouldCloseTheConnectionWithTheOldestUnreadAnswerWhenAnswersTakeTooMuchMemory() {
        ChannelHandlerContext hasRead = answered(HALF);
        patient.begin(hasRead);
        ChannelHandlerContext oldest = answered(HALF);
        ChannelHandlerContext second = answered(HALF);

        ChannelHandlerContext newest = answered(PatientConnections.SMALL_ANSWER_BYTES_MAX + 1);

        assertThat(oldest.channel().isOpen()).isFalse();
        assertThat(new ChannelHandlerContext[] {hasRead, second, newest})
                .allMatch(each -> each.channel().isOpen());
    }

    @Test
    void shouldNeitherCountASmallAnswerNorCloseAConnectionForIt() {
        ChannelHandlerContext probe = answered(PatientConnections.SMALL_ANSWER_BYTES_MAX);
        ChannelHandlerContext download = answered(PatientConnections.ANSWER_BYTES_MAX + 1);

        answered(PatientConnections.SMALL_ANSWER_BYTES_MAX);

        assertThat(probe.channel().isOpen()).isTrue();
        assertThat(download.channel().isOpen()).isTrue();
    }

    private ChannelHandlerContext answered(int bytes) {
        ChannelHandlerContext connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter())
                .pipeline()
                .firstContext();
        patient.begin(connection);
        patient.holdAnswer(connection, bytes);
        return connection;
    }
}
