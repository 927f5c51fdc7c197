package io.stanchion.gateway.security.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies certificates against the authorities of a file, as nats-server does. Java takes only the name and the key from a trusted
 * certificate: it ignores the validity period, the extended key usage and the name constraints. So each handshake first leaves out the
 * authorities that must not vouch for the peer, and Java verifies the chain against the rest. Thread-safe.
 */
public final class CertificateChainVerifier extends X509ExtendedTrustManager {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    private final List<X509Certificate> all;
    private final InstantSource clock;

    /** Nearly all handshakes use the same authorities as the one before. */
    private volatile @Nullable Verifier cached;

    private record Verifier(List<X509Certificate> anchors, X509ExtendedTrustManager trust) {}

    private interface Check {
        void run(X509ExtendedTrustManager trust, X509Certificate[] chain) throws CertificateException;
    }

    CertificateChainVerifier(List<X509Certificate> all, InstantSource clock) {
        this.all = all;
        this.clock = clock;
    }

    /** @throws IOException with one line that names the setting */
    public static CertificateChainVerifier read(String setting, String file) throws IOException {
        return new CertificateChainVerifier(List.of(PemFiles.certificates(setting, file)), InstantSource.system());
    }

    /**
     * When the next authority expires. One that was renewed counts with its latest certificate. Those that have expired already count only if all
     * have.
     */
    Instant nextExpiry(Instant now) {
        NavigableSet<Instant> ends = new TreeSet<>(all.stream()
                .collect(Collectors.toMap(
                        X509Certificate::getSubjectX500Principal,
                        authority -> authority.getNotAfter().toInstant(),
                        BinaryOperator.<Instant>maxBy(Comparator.naturalOrder())))
                .values());
        return Objects.requireNonNullElse(ends.ceiling(now), ends.last());
    }

    private void verify(X509Certificate[] chain, String usage, Check check) throws CertificateException {
        X509Certificate leaf = chain[0];
        if (hasWeakSignature(leaf)) {
            throw new CertificateException("the certificate is signed with SHA-1, which is insecure");
        }
        List<String> objections = new ArrayList<>();
        List<X509Certificate> anchors = usable(all, chain, usage, objections);
        List<X509Certificate> path = new ArrayList<>(List.of(leaf));
        path.addAll(usable(List.of(chain).subList(1, chain.length), chain, usage, objections));
        try {
            check.run(trustOf(anchors), path.toArray(X509Certificate[]::new));
        } catch (CertificateException e) {
            throw objections.isEmpty() ? e : new CertificateException(objections.get(0));
        }
    }

    /** @param objections receives the reason for each CA that is excluded although the chain refers to it */
    private List<X509Certificate> usable(
            List<X509Certificate> authorities, X509Certificate[] chain, String usage, List<String> objections)
            throws CertificateException {
        List<X509Certificate> usable = new ArrayList<>();
        for (X509Certificate authority : authorities) {
            Optional<String> objection = objection(authority, chain[0], usage);
            var name = authority.getSubjectX500Principal();
            if (objection.isEmpty()) {
                usable.add(authority);
            } else if (Stream.of(chain).anyMatch(link -> name.equals(link.getIssuerX500Principal()))) {
                // Any client can choose the name of an intermediate certificate, so it is not logged.
                objections.add((all.contains(authority) ? "the authority " + name : "an intermediate certificate") + " "
                        + objection.get());
            }
        }
        return usable;
    }

    private Optional<String> objection(X509Certificate authority, X509Certificate leaf, String usage)
            throws CertificateException {
        Instant now = clock.instant();
        Instant start = authority.getNotBefore().toInstant();
        Instant end = authority.getNotAfter().toInstant();
        List<String> usages = authority.getExtendedKeyUsage();
        if (now.isAfter(end)) {
            return Optional.of("expired at " + end);
        } else if (now.isBefore(start)) {
            return Optional.of("is not valid before " + start);
        } else if (usages != null && !usages.contains(usage) && !usages.contains(ANY_USAGE)) {
            return Optional.of("may not sign certificates of " + (usage.equals(CLIENT_AUTH) ? "clients" : "servers"));
        } else if (hasWeakSignature(authority)) {
            return Optional.of("is signed with SHA-1, which is insecure");
        } else if (hasIgnoredNameConstraints(authority) && !NameConstraints.permit(authority, leaf)) {
            return Optional.of("may not sign certificates with these names");
        }
        return Optional.empty();
    }

    /** Java itself applies the name constraints of intermediate certificates. */
    private boolean hasIgnoredNameConstraints(X509Certificate authority) {
        return authority.getExtensionValue(NAME_CONSTRAINTS) != null && all.contains(authority);
    }

    /** The signature of a trusted certificate does not matter. */
    private boolean hasWeakSignature(X509Certificate certificate) {
        return certificate.getSigAlgName().startsWith("SHA1") && !all.contains(certificate);
    }

    private X509ExtendedTrustManager trustOf(List<X509Certificate> anchors) throws CertificateException {
        if (anchors.isEmpty()) {
            throw new CertificateException("no trusted authority is valid for this certificate");
        }
        Verifier verifier = cached;
        if (verifier == null || !verifier.anchors().equals(anchors)) {
            verifier = new Verifier(anchors, newTrustManager(anchors));
            cached = verifier;
        }
        return verifier.trust();
    }

    private static X509ExtendedTrustManager newTrustManager(List<X509Certificate> anchors) throws CertificateException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate anchor : anchors) {
                store.setCertificateEntry("authority-" + store.size(), anchor);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verify(chain, CLIENT_AUTH, (trust, path) -> trust.checkClientTrusted(path, authType));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain, CLIENT_AUTH, (trust, path) -> trust.checkClientTrusted(path, authType, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain, CLIENT_AUTH, (trust, path) -> trust.checkClientTrusted(path, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verify(chain, SERVER_AUTH, (trust, path) -> trust.checkServerTrusted(path, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain, SERVER_AUTH, (trust, path) -> trust.checkServerTrusted(path, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain, SERVER_AUTH, (trust, path) -> trust.checkServerTrusted(path, authType, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return all.toArray(X509Certificate[]::new);
    }
}
