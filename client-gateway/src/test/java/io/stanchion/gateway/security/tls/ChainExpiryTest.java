package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.IssuedKey;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainExpiryTest {
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"10, 20, 30", "20, 10, 30", "30, 20, 10"})
    void shouldEndWithTheFirstCertificateOfThePath(int rootDays, int intermediateDays, int leafDays) throws Exception {
        IssuedKey root = IssuedKey.selfSigned("CN=root", day(rootDays));
        IssuedKey intermediate = root.issue("CN=intermediate", day(intermediateDays));
        String own = intermediate.issue("CN=a", day(leafDays)).write(directory.resolve("a.pem"), intermediate);

        assertThat(endOfIdentity(own, root)).isEqualTo(day(10));
    }

    @Test
    void shouldIgnoreAuthoritiesThatHaveNotSignedTheCertificate() throws Exception {
        IssuedKey root = IssuedKey.selfSigned("CN=root", day(10));
        String own = root.issue("CN=a", day(30)).write(directory.resolve("a.pem"));

        assertThat(endOfIdentity(
                        own, root, IssuedKey.selfSigned("CN=root", day(20)), IssuedKey.selfSigned("CN=other", day(5))))
                .isEqualTo(day(10));
    }

    @Test
    void shouldCountARenewedAuthorityOnlyIfItIsTrusted() throws Exception {
        IssuedKey root = IssuedKey.selfSigned("CN=root", day(10));
        IssuedKey renewed = root.reissue(root, day(20));
        String own = root.issue("CN=a", day(30)).write(directory.resolve("a.pem"), renewed);

        assertThat(endOfIdentity(own, root)).isEqualTo(day(10));
        assertThat(endOfIdentity(own, root, renewed)).isEqualTo(day(20));
    }

    @Test
    void shouldCountTheIssuersThatClientsAreShown() throws Exception {
        IssuedKey intermediate = IssuedKey.selfSigned("CN=root", day(5)).issue("CN=intermediate", day(10));
        String own = intermediate.issue("CN=a", day(30)).write(directory.resolve("a.pem"), intermediate);
        TlsSettings settings = new TlsSettings(
                List.of(new TlsSettings.Files(own, own)),
                "",
                ClientCertificate.NONE,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                2_000,
                0,
                false,
                0,
                OcspPeerSettings.OFF);

        assertThat(ServerTls.load(settings, "tls").expiry()).isEqualTo(day(10));
    }

    private Instant endOfIdentity(String own, IssuedKey authority, IssuedKey... others) throws IOException {
        String trusted = authority.write(directory.resolve("ca.pem"), others);
        return TlsIdentity.of(new TlsIdentity.Files(
                        new Named("cert_file", own), new Named("key_file", own), new Named("ca_file", trusted)))
                .expiry();
    }

    private Instant day(int number) {
        return now.plus(number, ChronoUnit.DAYS);
    }
}
