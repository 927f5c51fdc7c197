package io.stanchion.gateway.security.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Requires a shared secret in addition to a certificate. Each side makes its handshakes with a random key, and both credentials vouch for it.
 * The chain has a certificate for the random key that the configured key has signed, then the configured chain, and last a certificate that is
 * derived from an HMAC of the random public key. A recorded chain is of no use without the random private key. Thread-safe.
 */
final class SecretProofVerifier implements X509TrustManager {
    /** As subject and issuer, keeps an ordinary certificate, followed by its authority, from passing for that of a random key. */
    static final X500Principal NAME = new X500Principal("CN=handshake key of a Stanchion node");

    private final X509TrustManager authorities;
    private final SecretKeySpec key;

    SecretProofVerifier(X509TrustManager authorities, byte[] key) {
        this.authorities = authorities;
        this.key = new SecretKeySpec(key, "HmacSHA256");
    }

    CertifiedKey withProof(CertifiedKey own) throws IOException {
        String algorithm = switch (own.key().getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC", "ECDSA" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
        try {
            KeyPair pair = KeyPairGenerator.getInstance("Ed25519", "SunEC").generateKeyPair();
            X509Certificate signed = new JcaX509CertificateConverter()
                    .getCertificate(new JcaX509v1CertificateBuilder(
                                    NAME,
                                    BigInteger.ONE,
                                    own.certificate().getNotBefore(),
                                    own.certificate().getNotAfter(),
                                    NAME,
                                    pair.getPublic())
                            .build(new JcaContentSignerBuilder(algorithm).build(own.key())));
            List<X509Certificate> chain = Stream.of(List.of(signed), own.chain(), List.of(proofOf(signed)))
                    .flatMap(List::stream)
                    .toList();
            return new CertifiedKey(pair.getPrivate(), chain);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cluster.tls.key_file: cannot sign with this key; use RSA, ECDSA or Ed25519", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkClientTrusted(withoutProof(chain), authType);
        checkProof(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkServerTrusted(withoutProof(chain), authType);
        checkProof(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }

    static X509Certificate[] withoutProof(X509Certificate[] chain) throws CertificateException {
        if (chain.length < 3
                || !chain[0].getSubjectX500Principal().equals(NAME)
                || !chain[0].getIssuerX500Principal().equals(NAME)) {
            throw new CertificateException("it has no login for the routes");
        }
        return Arrays.copyOfRange(chain, 1, chain.length - 1);
    }

    private void checkProof(X509Certificate[] chain) throws CertificateException {
        try {
            chain[0].verify(chain[1].getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new CertificateException("it does not have the key of its certificate", e);
        }
        if (!MessageDigest.isEqual(proofOf(chain[0]).getEncoded(), chain[chain.length - 1].getEncoded())) {
            throw new CertificateException("it has another login for the routes or another cluster ID");
        }
    }

    X509Certificate proofOf(X509Certificate certificate) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            byte[] seed = mac.doFinal(certificate.getPublicKey().getEncoded());
            return DeterministicCertificate.of(seed, SharedSecretTls.NO_EXPIRY).certificate();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no Ed25519 or HMAC", e); // both are part of Java 17
        }
    }
}
