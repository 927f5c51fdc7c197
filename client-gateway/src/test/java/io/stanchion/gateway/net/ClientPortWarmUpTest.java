package io.stanchion.gateway.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.IssuedKey;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClientPortWarmUpTest {
    @Test
    void shouldGetEveryKindOfAnswer() throws IOException {
        assertComplete(ClientPortWarmUp.runSession(TlsSettings.OFF));
    }

    /** Whatever the configuration demands of clients, the warm-up has a certificate that the server trusts. */
    @ParameterizedTest
    @EnumSource
    void shouldGetEveryKindOfAnswerWithTls(ClientCertificate certificate, @TempDir Path directory) throws Exception {
        TestKeys own = TestKeys.generate(directory, "server", "localhost");
        TlsSettings tls = new TlsSettings(
                List.of(new TlsSettings.Files(own.certificateFile(), own.keyFile())),
                "",
                certificate,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of("the sum of another key"),
                2_000,
                0,
                false,
                0,
                OcspPeerSettings.OFF);

        assertComplete(ClientPortWarmUp.runSession(tls));
    }

    @Test
    void shouldGetEveryKindOfAnswerWithACertificateForServersOnly(@TempDir Path directory) throws Exception {
        Instant end = Instant.now().plus(Duration.ofDays(1));
        Extension usage = Extension.create(
                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
        IssuedKey authority = IssuedKey.selfSigned("CN=authority", end);
        String file = authority.issue("CN=server", end, usage).write(directory.resolve("server.pem"), authority);

        List<String> said = ClientPortWarmUp.runSession(verifying(file));

        assertComplete(said);
        assertThat(said.get(0)).contains("\"tls_required\":true");
    }

    @Test
    void shouldGetEveryKindOfAnswerWithAnExpiredCertificate(@TempDir Path directory) throws Exception {
        IssuedKey expired = IssuedKey.selfSigned("CN=server", Instant.now().minus(Duration.ofDays(1)));

        assertComplete(ClientPortWarmUp.runSession(verifying(expired.write(directory.resolve("server.pem")))));
    }

    private static TlsSettings verifying(String file) {
        return new TlsSettings(
                List.of(new TlsSettings.Files(file, file)),
                "",
                ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                2_000,
                0,
                false,
                0,
                OcspPeerSettings.OFF);
    }

    private static void assertComplete(List<String> said) {
        assertThat(said.get(0)).startsWith("INFO {");
        assertThat(said)
                .contains("MSG warm.up.a 1 warm.up.reply 0", "HMSG warm.up.a 1 12 12", "NATS/1.0 503")
                .endsWith("PONG");
        assertThat(said).noneMatch(line -> line.startsWith("-ERR"));
    }
}
