package io.stanchion.gateway.security.ocsp;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Finds the issuers of certificates. Java's TLS does not report the path that it has verified. Immutable. */
public final class CertificatePaths {
    private final List<X509Certificate> authorities;

    public CertificatePaths(List<X509Certificate> authorities) {
        this.authorities = authorities;
    }

    /** For the JVM's default trust store. */
    public static CertificatePaths ofDefaultAuthorities() throws IOException {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return new CertificatePaths(
                    List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
        } catch (GeneralSecurityException e) {
            throw new IOException("the trust store of the JVM is unusable; set ca_file: " + e.getMessage(), e);
        }
    }

    /** The issuer of the first certificate of a chain of this node, from the chain or from the authorities. */
    Optional<X509Certificate> findIssuer(List<X509Certificate> chain, Instant now) {
        return Stream.concat(chain.stream().skip(1), authorities.stream())
                .filter(candidate -> isValidAt(candidate, now) && hasIssued(candidate, chain.get(0)))
                .findFirst();
    }

    /**
     * The certificates from a peer up to and including an authority. The presented chain cannot serve as this path: a peer could
     * add a forged copy of its issuer that names no responder.
     */
    public List<X509Certificate> verifiedChain(List<X509Certificate> presented, Instant now)
            throws GeneralSecurityException {
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(presented.get(0));
        Set<TrustAnchor> anchors = authorities.stream()
                .filter(authority -> isValidAt(authority, now))
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toSet());
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
        parameters.setRevocationEnabled(false);
        parameters.setPolicyQualifiersRejected(false);
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(presented)));
        var result =
                (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
        return Stream.concat(
                        result.getCertPath().getCertificates().stream().map(X509Certificate.class::cast),
                        Stream.of(result.getTrustAnchor().getTrustedCert()))
                .toList();
    }

    /** Each certificate of the {@link #verifiedChain} below the authority, with its issuer. */
    List<OcspCertificate> verifiedPath(List<X509Certificate> presented, Instant now) throws GeneralSecurityException {
        List<X509Certificate> chain = verifiedChain(presented, now);
        List<OcspCertificate> path = new ArrayList<>();
        for (int i = 0; i + 1 < chain.size(); i++) {
            path.add(new OcspCertificate(chain.get(i), chain.get(i + 1)));
        }
        return path;
    }

    static boolean isValidAt(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
