package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.ocsp.CertificatePaths;
import io.stanchion.gateway.security.ocsp.OcspNodeCheck;
import io.stanchion.gateway.security.ocsp.OcspService;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.ocsp.OcspStaple;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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

    /** Null unless the identity was read from files. */
    private final @Nullable Origin origin;

    private final List<OcspStaple> staples;
    private final @Nullable OcspNodeCheck nodeCheck;

    private record Origin(Named certificateFile, CertifiedKey key) {}

    /**
     * PEM files, and the setting that names each of them.
     *
     * @param certificate the certificate to present, followed by its intermediate certificates
     * @param authority the trusted CAs
     * @param peerNames what the certificate of the other side must name
     */
    public record Files(Named certificate, Named key, Named authority, PeerNames peerNames) {
        public Files(Named certificate, Named key, Named authority) {
            this(certificate, key, authority, PeerNames.ANY);
        }
    }

    /** @param setting the full name of the setting, for error messages */
    public record Named(String setting, String file) {}

    /** The own certificate needs no name, because the admin commands present it. */
    private record NameVerifier(X509TrustManager authorities, PeerNames names, X509Certificate own)
            implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            authorities.checkClientTrusted(chain, authType);
            checkName(chain[0]);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            authorities.checkServerTrusted(chain, authType);
            checkName(chain[0]);
        }

        private void checkName(X509Certificate presented) throws CertificateException {
            if (!presented.equals(own)) {
                names.check(presented);
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.getAcceptedIssuers();
        }
    }

    /** What a handshake needs. */
    record Credentials(X509Certificate certificate, X509ExtendedKeyManager keys, X509TrustManager trust) {
        Credentials(CertifiedKey own, X509TrustManager trust) {
            this(own.certificate(), new CertificateSelector(List.of(own)), trust);
        }
    }

    /** @param source called at the first use. If threads race, all of them use the same result. */
    TlsIdentity(Instant expiry, Supplier<Credentials> source) {
        this(expiry, source, null, List.of(), null);
    }

    private TlsIdentity(
            Instant expiry,
            Supplier<Credentials> source,
            @Nullable Origin origin,
            List<OcspStaple> staples,
            @Nullable OcspNodeCheck nodeCheck) {
        this.expiry = expiry;
        this.source = source;
        this.origin = origin;
        this.staples = staples;
        this.nodeCheck = nodeCheck;
    }

    /**
     * Reads an identity from files. The other side is accepted if one of the authorities has signed its certificate, and it has one of the peer names.
     *
     * @throws IOException with one line that names the setting, also if the other sides would refuse this certificate
     */
    public static TlsIdentity of(Files files) throws IOException {
        return of(files, "", "");
    }

    /** Like {@link #of(Files)}. Unless the secret is empty, the other side must also have the same secret and cluster ID. */
    public static TlsIdentity of(Files files, String secret, String clusterId) throws IOException {
        CertifiedKey own = CertifiedKey.read(files.certificate(), files.key());
        X509TrustManager trust = new NameVerifier(
                CertificateChainVerifier.read(
                        files.authority().setting(), files.authority().file()),
                files.peerNames(),
                own.certificate());
        checkOwn(own.chain().toArray(X509Certificate[]::new), trust, files);
        Credentials read = secret.isEmpty() ? new Credentials(own, trust) : withProof(own, trust, secret, clusterId);
        Instant expiry = ChainExpiry.of(own.chain(), List.of(trust.getAcceptedIssuers()));
        return new TlsIdentity(expiry, () -> read, new Origin(files.certificate(), own), List.of(), null);
    }

    private static Credentials withProof(CertifiedKey own, X509TrustManager trust, String secret, String clusterId)
            throws IOException {
        SecretProofVerifier both =
                new SecretProofVerifier(trust, SharedSecretTls.stretch(secret, clusterId, SharedSecretTls.ITERATIONS));
        return new Credentials(own.certificate(), new CertificateSelector(List.of(both.withProof(own))), both);
    }

    /**
     * Adds a staple and the check of the other nodes, if the settings apply to this certificate. Waits for the responder for two seconds at most.
     *
     * @param inForce the identity that the result will replace
     * @throws IOException if the node must not run with the status of this certificate
     */
    public TlsIdentity withOcsp(OcspService service, OcspSettings settings, TlsIdentity inForce) throws IOException {
        if (origin == null
                || !settings.stapling().isExplicit()
                || !settings.stapling().appliesTo(certificate())) {
            return this;
        }
        CertificatePaths paths = new CertificatePaths(List.of(trust().getAcceptedIssuers()));
        Named file = origin.certificateFile();
        String block = file.setting().replace(".cert_file", "");
        Optional<OcspStaple> staple = OcspStaple.load(
                service,
                settings,
                new OcspStaple.Source(block, file.file(), origin.key().chain(), OcspStaple.Need.NO_OBJECTION),
                paths);
        // With a secret, the chain begins with the certificate of a random key, which has no status.
        Credentials presented = staple.isEmpty() || trust() instanceof SecretProofVerifier
                ? credentials()
                : new Credentials(
                        new CertifiedKey(origin.key().key(), staple.get().chain()), trust());
        return new TlsIdentity(
                expiry,
                () -> presented,
                origin,
                staple.stream().toList(),
                new OcspNodeCheck(service, settings, paths, inForce.nodeCheck));
    }

    /** The staple of the certificate, if it has one. */
    public List<OcspStaple> staples() {
        return staples;
    }

    public Optional<OcspNodeCheck> nodeCheck() {
        return Optional.ofNullable(nodeCheck);
    }

    /** See {@link OcspNodeCheck#check}. Does nothing without OCSP. */
    void checkStatus(X509Certificate[] chain, List<byte[]> stapled, boolean mayWait) throws CertificateException {
        if (nodeCheck != null) {
            X509Certificate[] certified =
                    trust() instanceof SecretProofVerifier ? SecretProofVerifier.withoutProof(chain) : chain;
            nodeCheck.check(List.of(certified), stapled, mayWait);
        }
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
