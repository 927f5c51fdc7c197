package io.stanchion.gateway.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TlsRateLimiterTest {
    private static final String REFUSAL = "-ERR 'Connection throttling is active. Please try again later.'\r\n";

    private long nanos;
    private final GatewayContext gateway = new GatewayContext(
            new Accounts(), ConnectionLimits.defaults(), 10, 0, () -> false, () -> true, () -> nanos);
    private final TlsRateLimiter limiter = new TlsRateLimiter(
            gateway,
            gateway.newPort(
                    ConnectionType.STANDARD,
                    ServerInfoFactory.of(GatewayConfig.builder().build(), 1, "N")));

    /** What the limiter answers; empty if it lets the client pass. */
    private String connect(boolean allowsPlaintext, int firstByte) {
        EmbeddedChannel socket = new EmbeddedChannel();
        limiter.addTo(
                socket.pipeline(),
                new TlsSettings(
                        List.of(),
                        "",
                        TlsSettings.ClientCertificate.NONE,
                        "",
                        List.of(),
                        List.of(),
                        Set.of(),
                        1,
                        0,
                        allowsPlaintext,
                        2,
                        OcspPeerSettings.OFF));
        socket.pipeline().fireChannelActive();
        boolean hasPassed =
                socket.isOpen() && socket.writeInbound(Unpooled.wrappedBuffer(new byte[] {(byte) firstByte}));
        String answer = socket.outboundMessages().stream()
                .map(bytes -> ((ByteBuf) bytes).toString(UTF_8))
                .collect(Collectors.joining());
        assertThat(hasPassed).isEqualTo(socket.isOpen()).isEqualTo(answer.isEmpty());
        socket.finishAndReleaseAll();
        return answer;
    }

    @Test
    void shouldRefuseFurtherClientsUntilTheNextSecond() {
        assertThat(connect(false, TlsUpgrade.HANDSHAKE) + connect(false, TlsUpgrade.HANDSHAKE))
                .isEmpty();
        nanos += 999_999_999;
        assertThat(connect(false, TlsUpgrade.HANDSHAKE)).startsWith("INFO {").endsWith(REFUSAL);
        nanos++;
        assertThat(connect(false, TlsUpgrade.HANDSHAKE)).isEmpty();
    }

    @Test
    void shouldNotCountPlainClients() {
        assertThat(connect(true, 'C')
                        + connect(true, TlsUpgrade.HANDSHAKE)
                        + connect(true, TlsUpgrade.HANDSHAKE)
                        + connect(true, 'C'))
                .isEmpty();
        assertThat(connect(true, TlsUpgrade.HANDSHAKE)).isEqualTo(REFUSAL);
    }
}
