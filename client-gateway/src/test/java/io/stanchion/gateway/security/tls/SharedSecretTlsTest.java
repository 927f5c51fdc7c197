package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.Handshakes;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;

class SharedSecretTlsTest {
    private static final String SECRET = "what only the nodes know";

    private static final TlsIdentity OWN = SharedSecretTls.identity(SECRET, "orders");

    @Test
    void shouldLetThoseMeetWhoKnowTheSecret() throws Exception {
        assertThat(Handshakes.meet(SharedSecretTls.identity(SECRET, "orders"), OWN))
                .isTrue();
    }

    @Test
    void shouldRefuseAnotherSecretOnBothSides() throws Exception {
        TlsIdentity untrusted = SharedSecretTls.identity(SECRET + "!", "orders");

        assertThat(Handshakes.meet(untrusted, OWN)).isFalse();
        assertThat(Handshakes.meet(OWN, untrusted)).isFalse();
    }

    @Test
    void shouldRefuseAnotherClusterWithTheSameSecret() throws Exception {
        assertThat(Handshakes.meet(SharedSecretTls.identity(SECRET, "invoices"), OWN))
                .isFalse();
    }

    @Test
    void shouldLetThoseMeetWhoKnowARandomSecret() throws Exception {
        TlsIdentity random = SharedSecretTls.identityOfRandom(SECRET, "orders");

        assertThat(Handshakes.meet(SharedSecretTls.identityOfRandom(SECRET, "orders"), random))
                .isTrue();
        assertThat(Handshakes.meet(SharedSecretTls.identityOfRandom(SECRET + "!", "orders"), random))
                .isFalse();
    }

    @Test
    void shouldMakeACertificateThatIsTheSameEverywhereAndForEver() throws Exception {
        X509Certificate certificate = OWN.certificate();

        certificate.checkValidity();
        certificate.verify(certificate.getPublicKey());
        // A node of the next version must derive the same key, or it could not join the nodes of this one.
        assertThat(certificate.getPublicKey().getEncoded())
                .asHexString()
                .isEqualTo("302A300506032B657003210003DFCD21558A1BCE1158CAABF99FBC7FD79EC98B7C0A0670A1C67089E2516384");
    }
}
