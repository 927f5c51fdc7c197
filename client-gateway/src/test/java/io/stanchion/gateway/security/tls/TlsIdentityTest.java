package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.security.Handshakes;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.gateway.security.tls.TlsIdentity.Files;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Identities from files, with certificates as {@link CertificateAuthority} makes them. */
@InSuite(Suite.SECURITY)
class TlsIdentityTest {
    @TempDir
    private static Path directory;

    private static Instant now;
    private static Path a;
    private static Path b;
    private static Path untrusted;

    @BeforeAll
    static void makeCertificates() throws IOException {
        now = Instant.now();
        CertificateAuthority authority = CertificateAuthority.create(directory, now);
        a = issue(authority, "a");
        b = issue(CertificateAuthority.open(directory, now), "b");
        untrusted = issue(CertificateAuthority.create(directory.resolve("other"), now), "untrusted");
    }

    @Test
    void shouldLetNodesOfTheSameAuthorityMeet() throws Exception {
        assertThat(Handshakes.meet(identity(a), identity(b))).isTrue();
    }

    @Test
    void shouldRefuseACertificateOfAnotherAuthorityOnBothSides() throws Exception {
        assertThat(Handshakes.meet(identity(untrusted), identity(a))).isFalse();
        assertThat(Handshakes.meet(identity(a), identity(untrusted))).isFalse();
    }

    @Test
    void shouldRequireBothTheCertificateAndTheSecret() throws Exception {
        TlsIdentity node = TlsIdentity.of(files(a, a, a), "secret", "c");
        SecretProofVerifier proofs = (SecretProofVerifier) node.trust();
        Files other = files(untrusted, untrusted, untrusted);
        CertifiedKey foreign = CertifiedKey.read(other.certificate(), other.key());
        CertifiedKey copied = new CertifiedKey(foreign.key(), List.of(node.certificate()));

        assertThat(Handshakes.meet(node, TlsIdentity.of(files(b, b, b), "secret", "c")))
                .isTrue();
        for (X509ExtendedKeyManager keys : List.of(
                identity(a).keys(),
                TlsIdentity.of(files(a, a, a), "guess", "c").keys(),
                new CertificateSelector(List.of(proofs.withProof(foreign))),
                new CertificateSelector(List.of(proofs.withProof(copied))))) {
            TlsIdentity intruder =
                    new TlsIdentity(now, () -> new TlsIdentity.Credentials(node.certificate(), keys, proofs));
            assertThat(Handshakes.meet(intruder, node)).isFalse();
            assertThat(Handshakes.meet(node, intruder)).isFalse();
        }
    }

    @Test
    void shouldNotTakeTheAuthorityForTheCertificateOfANode() throws Exception {
        SecretProofVerifier proofs = new SecretProofVerifier(identity(a).trust(), new byte[32]);
        X509Certificate authority =
                PemFiles.certificates("ca", directory.resolve(Names.AUTHORITY).toString())[0];

        for (X500Principal subject : List.of(new X500Principal("CN=somebody"), SecretProofVerifier.NAME)) {
            X509Certificate ofClient =
                    issue(subject, KeyPurposeId.id_kp_clientAuth).certificate();
            assertRefused(proofs, "no login", ofClient, authority, proofs.proofOf(ofClient));
        }
    }

    @Test
    void shouldRefuseTheRecordedProofOfAnotherKey() throws Exception {
        SecretProofVerifier proofs = new SecretProofVerifier(identity(a).trust(), new byte[32]);
        CertifiedKey own =
                issue(new X500Principal("CN=node"), KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth);
        X509Certificate recorded = proofs.withProof(own).chain().get(2);

        assertRefused(proofs, "another login", proofs.withProof(own).certificate(), own.certificate(), recorded);
    }

    private static void assertRefused(SecretProofVerifier proofs, String reason, X509Certificate... chain) {
        assertThatThrownBy(() -> proofs.checkClientTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> proofs.checkServerTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(reason);
    }

    /** A company may have one authority for all its certificates. */
    @Test
    void shouldRefuseACertificateThatIsOnlyForClients() throws Exception {
        assertThat(Handshakes.meet(signedFor(KeyPurposeId.id_kp_clientAuth), identity(a)))
                .isFalse();
        assertThat(Handshakes.meet(
                        signedFor(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth), identity(a)))
                .isTrue();
    }

    private static TlsIdentity signedFor(KeyPurposeId... purposes) throws Exception {
        var credentials = new TlsIdentity.Credentials(
                issue(new X500Principal("CN=somebody"), purposes), identity(a).trust());
        return new TlsIdentity(SharedSecretTls.NO_EXPIRY, () -> credentials);
    }

    private static CertifiedKey issue(X500Principal subject, KeyPurposeId... purposes) throws Exception {
        X509Certificate authority =
                PemFiles.certificates("ca", directory.resolve(Names.AUTHORITY).toString())[0];
        PrivateKey signing =
                PemFiles.privateKey("ca", directory.resolve("ca-key.pem").toString());
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                authority,
                BigInteger.TEN,
                Date.from(now.minusSeconds(60)),
                Date.from(now.plusSeconds(3_600)),
                subject,
                pair.getPublic());
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        X509Certificate certificate = new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signing)));
        return new CertifiedKey(pair.getPrivate(), List.of(certificate));
    }

    @Test
    void shouldUseANewIdentityForTheNextHandshake() throws Exception {
        ReloadableTlsIdentity renewed = Handshakes.renewable(identity(untrusted));
        SSLContext server = Handshakes.contextOf(renewed);
        SSLContext client = Handshakes.contextOf(Handshakes.renewable(identity(a)));
        assertThat(Handshakes.meet(client, server)).isFalse();

        renewed.reload(identity(b));

        assertThat(Handshakes.meet(client, server)).isTrue();
    }

    @Test
    void shouldKeepKeysFromOtherUsers() throws Exception {
        for (Path key : new Path[] {a.resolve(Names.KEY), directory.resolve("ca-key.pem")}) {
            assertThat(PosixFilePermissions.toString(java.nio.file.Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void shouldRefuseFilesThatDoNotFitTogether() {
        assertThatThrownBy(() -> TlsIdentity.of(files(a, b, a)))
                .hasMessage("tls.key_file: " + b.resolve(Names.KEY) + " is not the key of the certificate in "
                        + a.resolve(Names.CERTIFICATE));
        assertThatThrownBy(() -> TlsIdentity.of(files(a, a, untrusted)))
                .hasMessageStartingWith("tls.cert_file: the other nodes would refuse the certificate in "
                        + a.resolve(Names.CERTIFICATE) + ", verified against the authority in "
                        + untrusted.resolve(Names.AUTHORITY) + ": ");
    }

    @Test
    void shouldRefuseACertificateThatHasExpired() throws Exception {
        Instant longAgo = now.minus(Duration.ofDays(2_000));
        Path old = issue(CertificateAuthority.create(directory.resolve("old"), longAgo), "old");

        assertThatThrownBy(() -> identity(old))
                .hasMessageContaining("the other nodes would refuse")
                .hasMessageContaining("NotAfter");
    }

    private static Path issue(CertificateAuthority authority, String node) throws IOException {
        Path own = directory.resolve("node-" + node);
        authority.issue(node, own);
        return own;
    }

    private static TlsIdentity identity(Path node) throws IOException {
        return TlsIdentity.of(files(node, node, node));
    }

    private static Files files(Path certificate, Path key, Path authority) {
        return new Files(
                new Named(
                        "tls.cert_file", certificate.resolve(Names.CERTIFICATE).toString()),
                new Named("tls.key_file", key.resolve(Names.KEY).toString()),
                new Named("tls.ca_file", authority.resolve(Names.AUTHORITY).toString()));
    }
}
