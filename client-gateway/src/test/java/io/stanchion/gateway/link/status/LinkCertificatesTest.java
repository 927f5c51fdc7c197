package io.stanchion.gateway.link.status;

import static io.stanchion.gateway.link.wire.LinkProtocol.LEAF;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.status.LinkCertificates.OfRemote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LinkCertificatesTest {
    @Test
    void shouldReportTheCertificateThatExpiresFirst() {
        Instant end = Instant.parse("2030-01-01T00:00:00Z");
        LinkCertificates certificates = new LinkCertificates(
                List.of(),
                List.of(
                        new OfRemote(LEAF, "first.pem", end),
                        new OfRemote(LEAF, "later.pem", end.plus(Duration.ofDays(90)))));

        assertThat(certificates.expiries()).isEqualTo(Map.of(LEAF, end));
        assertThat(certificates.expiryWarnings(end.minus(Duration.ofDays(31)))).isEmpty();
        assertThat(certificates.expiryWarnings(end.minus(Duration.ofDays(29))))
                .containsExactly("a certificate in first.pem expires at 2030-01-01T00:00:00Z; replace it");
    }
}
