package io.stanchion.gateway.security.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The names by which a certificate identifies another server of a cluster or super-cluster. One matching name is enough.
 *
 * @param mapsUser {@code verify_and_map}: the certificate may name the {@code user}
 * @param checksHosts {@code verify_cert_and_check_known_urls}: the certificate may have one of the {@code hosts} as a DNS name
 */
public record PeerNames(boolean mapsUser, boolean checksHosts, String user, List<String> hosts) {
    /** Admits every certificate. */
    public static final PeerNames ANY = new PeerNames(false, false, "", List.of());

    public boolean areChecked() {
        return mapsUser || checksHosts;
    }

    /** A copy with the user and the hosts of the enclosing block. */
    public PeerNames with(String blockUser, List<String> blockHosts) {
        return new PeerNames(mapsUser, checksHosts, mapsUser ? blockUser : "", checksHosts ? blockHosts : List.of());
    }

    public boolean admit(X509Certificate certificate) {
        return !areChecked()
                || (!user.isEmpty()
                        && CertificateSubject.findUser(certificate, List.of(user))
                                .isPresent())
                || AlternativeNames.hosts(certificate).stream().anyMatch(this::isKnownHost);
    }

    /** A wildcard stands for the first label only. */
    private boolean isKnownHost(String name) {
        return hosts.stream()
                .anyMatch(
                        host -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*")));
    }

    void check(X509Certificate certificate) throws CertificateException {
        if (!admit(certificate)) {
            throw new CertificateException(
                    mapsUser
                            ? "the certificate does not name the user in authorization, which verify_and_map requires"
                            : "the certificate names no host of the configured URLs, which verify_cert_and_check_known_urls requires");
        }
    }
}
