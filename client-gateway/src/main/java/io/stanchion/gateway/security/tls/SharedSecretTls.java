package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.tls.TlsIdentity.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.X509TrustManager;

/**
 * Mutual TLS for nodes that share a secret instead of having certificates.
 *
 * <p>An Ed25519 key pair is derived from the secret, so it is the same on all nodes. Each side shows a certificate for this key, and accepts
 * only the same certificate. The TLS handshake proves that both sides have the private key. So the secret never leaves a node, and a
 * recorded handshake is of no use to anybody.
 *
 * <p>Anybody who connects sees the certificate, and can compare it with those of guessed secrets. Therefore a secret must be long, and each
 * guess costs {@value #ITERATIONS} rounds of PBKDF2. A random secret cannot be guessed, so it needs no such rounds.
 */
public final class SharedSecretTls {
    static final int ITERATIONS = 100_000;
    private static final int KEY_BITS = 256;

    /** The end of a certificate that never expires (RFC 5280, 4.1.2.5). */
    static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

    private SharedSecretTls() {}

    /**
     * Takes a quarter of a second.
     *
     * @param clusterId clusters with the same secret have different keys
     */
    public static TlsIdentity identity(String secret, String clusterId) {
        Credentials derived = derive(secret, clusterId, ITERATIONS);
        return new TlsIdentity(NO_EXPIRY, () -> derived);
    }

    /**
     * The key is derived at the first handshake, so a node whose admin port is never used does not load Bouncy Castle. Both sides must
     * derive the key in this way.
     *
     * @param secret of at least 128 random bits
     */
    public static TlsIdentity identityOfRandom(String secret, String clusterId) {
        return new TlsIdentity(NO_EXPIRY, () -> derive(secret, clusterId, 1));
    }

    static byte[] stretch(String secret, String clusterId, int iterations) {
        byte[] salt = ("stanchion cluster " + clusterId).getBytes(StandardCharsets.UTF_8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(secret.toCharArray(), salt, iterations, KEY_BITS))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no PBKDF2", e); // it is part of Java 17
        }
    }

    private static Credentials derive(String secret, String clusterId, int iterations) {
        try {
            CertifiedKey own = DeterministicCertificate.of(stretch(secret, clusterId, iterations), NO_EXPIRY);
            return new Credentials(own, new PinnedTrustManager(own.certificate()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no Ed25519", e); // it is part of Java 17
        }
    }

    /** Accepts one certificate. */
    private record PinnedTrustManager(X509Certificate certificate) implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (!chain[0].equals(certificate)) {
                throw new CertificateException("it has another cluster secret or another cluster ID");
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
