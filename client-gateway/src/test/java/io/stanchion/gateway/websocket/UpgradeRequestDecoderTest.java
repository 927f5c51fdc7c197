package io.stanchion.gateway.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class UpgradeRequestDecoderTest {
    private static final String LARGE = "Cookie: a=" + "x".repeat(20 << 10) + "\r\n";

    private final Semaphore largeRequests = new Semaphore(1);
    private final LimitCounters limits = new LimitCounters();

    @Test
    void shouldRefuseOnlyLargeRequestsWhileTooManyAreUnfinished() {
        EmbeddedChannel unfinished = send(LARGE);

        assertThat(isDecoded(LARGE)).isFalse();
        assertThat(isDecoded("a:b\r\n".repeat(100))).isFalse();
        assertThat(isDecoded("Cookie: a=b\r\n")).isTrue();

        unfinished.finishAndReleaseAll();
        assertThat(isDecoded(LARGE)).isTrue();
        assertThat(largeRequests.availablePermits()).isOne();
        assertThat(limits.count(Limit.WEBSOCKET_UPGRADES)).isEqualTo(2);
    }

    private boolean isDecoded(String headers) {
        EmbeddedChannel socket = send(headers + "\r\n");
        HttpRequest request = socket.readInbound();
        socket.finishAndReleaseAll();
        return request.decoderResult().isSuccess();
    }

    private EmbeddedChannel send(String headers) {
        EmbeddedChannel socket = new EmbeddedChannel(new UpgradeRequestDecoder(largeRequests, limits));
        socket.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1\r\n" + headers, StandardCharsets.US_ASCII));
        return socket;
    }
}
