package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.security.IssuedKey;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateChainVerifierTest {
    @Test
    void shouldStopTrustingAnAuthorityThatExpiresWhileTheNodeRuns(@TempDir Path directory) throws Exception {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        X509Certificate[] chain = {
            CertificateAuthority.create(directory, now.get()).issue("a", directory.resolve("a"))
        };
        X509Certificate authority = PemFiles.certificates(
                "ca_file", directory.resolve(Names.AUTHORITY).toString())[0];
        Instant end = authority.getNotAfter().toInstant();
        CertificateChainVerifier authorities = new CertificateChainVerifier(List.of(authority), now::get);
        authorities.checkClientTrusted(chain, "EC");

        now.set(end.plusSeconds(1));

        String reason = "the authority CN=Stanchion cluster authority expired at " + end;
        assertThatThrownBy(() -> authorities.checkClientTrusted(chain, "EC")).hasMessage(reason);
        assertThatThrownBy(() -> authorities.checkServerTrusted(chain, "UNKNOWN"))
                .hasMessage(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CN=admin,O=Ops", "CN=admin", "CN=admin,OU=Finance,O=Shop"})
    void shouldApplyNameConstraintsToTheSubject(String forbidden) throws Exception {
        Instant end = Instant.now().plus(Duration.ofDays(1));
        var constraints =
                new org.bouncycastle.asn1.x509.NameConstraints(subtree("O=Shop"), subtree("OU=Finance,O=Shop"));
        IssuedKey authority =
                IssuedKey.selfSigned("CN=shop", end, Extension.create(Extension.nameConstraints, true, constraints));
        CertificateChainVerifier authorities =
                new CertificateChainVerifier(List.of(authority.certificate()), Instant::now);
        X509Certificate[] inside = {authority.issue("CN=admin,O=Shop", end).certificate()};
        X509Certificate[] outside = {authority.issue(forbidden, end).certificate()};

        authorities.checkClientTrusted(inside, "EC");
        assertThatThrownBy(() -> authorities.checkClientTrusted(outside, "EC"))
                .hasMessage("the authority CN=shop may not sign certificates with these names");
    }

    private static GeneralSubtree[] subtree(String name) {
        X500Name encoded = X500Name.getInstance(new X500Principal(name).getEncoded());
        return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(encoded))};
    }
}
