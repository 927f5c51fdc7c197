package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerNamesTest {
    @TempDir
    private Path directory;

    private static X509Certificate[] chainOf(TestKeys keys) throws Exception {
        return PemFiles.certificates("cert_file", keys.certificateFile());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            a.example, a.example, other,       true
            a.example, b.example, other,       false
            a.example, '',        other,       false
            a.example, '',        A.Example,   true
            *.example, '',        a.example,   true
            *.example, '',        a.b.example, false
            *.example, a.example, example,     false
            """)
    void shouldAdmitTheUserOrAKnownHost(String name, String user, String host, boolean isAdmitted) throws Exception {
        X509Certificate certificate = chainOf(TestKeys.generate(directory, "server", name))[0];

        assertThat(new PeerNames(true, true, user, List.of(host)).admit(certificate))
                .isEqualTo(isAdmitted);
    }

    @Test
    void shouldKeepATrustedCertificateWithAnotherNameOutOfACluster() throws Exception {
        TestKeys own = TestKeys.generate(directory, "server", "own.example");
        TestKeys member = TestKeys.generate(directory, "client", "node.example");
        TestKeys misnamed = TestKeys.generate(directory, "untrusted", "shop.example");
        StringBuilder all = new StringBuilder();
        for (TestKeys keys : List.of(own, member, misnamed)) {
            all.append(Files.readString(Path.of(keys.certificateFile()))).append('\n');
        }
        X509TrustManager trust = TlsIdentity.of(new TlsIdentity.Files(
                        new Named("cert_file", own.certificateFile()),
                        new Named("key_file", own.keyFile()),
                        new Named(
                                "ca_file",
                                Files.writeString(directory.resolve("all.pem"), all)
                                        .toString()),
                        new PeerNames(true, false, "node.example", List.of())))
                .trust();

        trust.checkClientTrusted(chainOf(member), "UNKNOWN");
        assertThatThrownBy(() -> trust.checkClientTrusted(chainOf(misnamed), "UNKNOWN"))
                .hasMessageContaining("verify_and_map");
        assertThatThrownBy(() -> trust.checkServerTrusted(chainOf(misnamed), "UNKNOWN"))
                .hasMessageContaining("verify_and_map");
    }
}
