package io.stanchion.gateway.security.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * One side of connections with mutual TLS: the certificate that it shows, with its private key, and the check of the other side's
 * certificate. Thread-safe.
 */
public final class TlsIdentity {
    private final Instant expiry;
    private final Supplier<Credentials> source;
    private final AtomicReference<@Nullable Credentials> credentials = new AtomicReference<>();

    /**
     * PEM files, and the setting that names each of them.
     *
     * @param certificate the certificate to present, followed by its intermediate certificates
     * @param authority the trusted CAs
     */
    public record Files(Named certificate, Named key, Named authority) {}

    /** @param setting the full name of the setting, for error messages */
    public record Named(String setting, String file) {}

    /** What a handshake needs. */
    record Credentials(X509Certificate certificate, X509ExtendedKeyManager keys, X509TrustManager trust) {
        Credentials(CertifiedKey own, X509TrustManager trust) {
            this(own.certificate(), new CertificateSelector(List.of(own)), trust);
        }
    }

    TlsIdentity(CertifiedKey own, X509TrustManager trust) {
        this(ChainExpiry.of(own.chain(), List.of(trust.getAcceptedIssuers())), () -> new Credentials(own, trust));
    }

    /** @param source called at the first use. If threads race, all of them use the same result. */
    TlsIdentity(Instant expiry, Supplier<Credentials> source) {
        this.expiry = expiry;
        this.source = source;
    }

    /**
     * Reads an identity from files. The other side is accepted if one of the authorities has signed its certificate, whatever its name is.
     *
     * @throws IOException with one line that names the setting, also if the other sides would refuse this certificate
     */
    public static TlsIdentity of(Files files) throws IOException {
        return of(files, "", "");
    }

    /** Like {@link #of(Files)}. Unless the secret is empty, the other side must also have the same secret and cluster ID. */
    public static TlsIdentity of(Files files, String secret, String clusterId) throws IOException {
        CertifiedKey own = CertifiedKey.read(files.certificate(), files.key());
        CertificateChainVerifier trust = CertificateChainVerifier.read(
                files.authority().setting(), files.authority().file());
        checkOwn(own.chain().toArray(X509Certificate[]::new), trust, files);
        TlsIdentity certified = new TlsIdentity(own, trust);
        if (secret.isEmpty()) {
            return certified;
        }
        SecretProofVerifier both =
                new SecretProofVerifier(trust, SharedSecretTls.stretch(secret, clusterId, SharedSecretTls.ITERATIONS));
        Credentials proven =
                new Credentials(own.certificate(), new CertificateSelector(List.of(both.withProof(own))), both);
        return new TlsIdentity(certified.expiry(), () -> proven);
    }

    /** Peers trust the same CAs. A certificate that they would reject is rejected here, where the administrator sees the reason. */
    private static void checkOwn(X509Certificate[] chain, X509TrustManager trust, Files files) throws IOException {
        try {
            trust.checkServerTrusted(chain, "UNKNOWN");
            trust.checkClientTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new IOException(
                    files.certificate().setting() + ": the other nodes would refuse the certificate in "
                            + files.certificate().file() + ", verified against the authority in "
                            + files.authority().file() + ": " + TlsErrors.of(e),
                    e);
        }
    }

    /** The certificate that this side presents. */
    public X509Certificate certificate() {
        return credentials().certificate();
    }

    /** When the certificate expires, or an intermediate certificate or the authority that it depends on. */
    public Instant expiry() {
        return expiry;
    }

    X509ExtendedKeyManager keys() {
        return credentials().keys();
    }

    X509TrustManager trust() {
        return credentials().trust();
    }

    private Credentials credentials() {
        return Objects.requireNonNull(credentials.updateAndGet(known -> known == null ? source.get() : known));
    }
}
