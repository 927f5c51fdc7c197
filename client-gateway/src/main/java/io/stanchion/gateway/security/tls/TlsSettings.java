package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The TLS settings of a client port, as in the {@code tls} block of nats-server.
 *
 * @param certificates the server certificates, selected by the host name that a client requests (SNI)
 * @param authorityFile PEM file with the CAs of client certificates; empty for the JVM's default trust store
 * @param minVersion {@code TLSv1.2} or {@code TLSv1.3}
 * @param cipherSuites for TLS 1.2; empty for the ECDHE suites that Java considers secure
 * @param curves for the key exchange, by their names in the TLS registry; empty for all that Java supports
 * @param pinnedKeys hexadecimal SHA-256 hashes of the public keys of the only accepted clients; empty for all
 * @param timeoutMillis the handshake timeout
 * @param firstMillis how long the server waits for the handshake before it sends INFO in plain text: 0 for no wait, {@link #ALWAYS} to
 *     never send INFO in plain text
 * @param allowsPlaintext whether clients may also connect without TLS
 * @param connectionsPerSecondMax new TLS connections, 0 for no limit; as in nats-server, only the plain client port applies it
 * @param ocspPeer how the status of client certificates is checked
 * @param peerNames for routes and gateways: what the certificate of the other server must name
 * @param skipsVerification for routes and gateways: a dialled server may have any certificate
 */
public record TlsSettings(
        List<Files> certificates,
        String authorityFile,
        ClientCertificate clientCertificate,
        String minVersion,
        List<String> cipherSuites,
        List<String> curves,
        Set<String> pinnedKeys,
        long timeoutMillis,
        long firstMillis,
        boolean allowsPlaintext,
        long connectionsPerSecondMax,
        OcspPeerSettings ocspPeer,
        PeerNames peerNames,
        boolean skipsVerification) {
    public static final long ALWAYS = Long.MAX_VALUE;

    /** No TLS. */
    public static final TlsSettings OFF = new TlsSettings(
            List.of(),
            "",
            ClientCertificate.NONE,
            "TLSv1.2",
            List.of(),
            List.of(),
            Set.of(),
            2_000,
            0,
            false,
            0,
            OcspPeerSettings.OFF);

    /** For a port that checks no names of servers. */
    public TlsSettings(
            List<Files> certificates,
            String authorityFile,
            ClientCertificate clientCertificate,
            String minVersion,
            List<String> cipherSuites,
            List<String> curves,
            Set<String> pinnedKeys,
            long timeoutMillis,
            long firstMillis,
            boolean allowsPlaintext,
            long connectionsPerSecondMax,
            OcspPeerSettings ocspPeer) {
        this(
                certificates,
                authorityFile,
                clientCertificate,
                minVersion,
                cipherSuites,
                curves,
                pinnedKeys,
                timeoutMillis,
                firstMillis,
                allowsPlaintext,
                connectionsPerSecondMax,
                ocspPeer,
                PeerNames.ANY,
                false);
    }

    /** PEM files with a certificate chain and its private key. */
    public record Files(String certificate, String key) {}

    /** Whether a client must present a certificate. */
    public enum ClientCertificate {
        NONE,
        /** A certificate is verified if the client presents one. */
        OPTIONAL,
        REQUIRED,
        /** The certificate also identifies the user. */
        IS_LOGIN
    }

    /** See {@link PeerNames#with}. */
    public TlsSettings withPeers(String user, List<String> hosts) {
        return new TlsSettings(
                certificates,
                authorityFile,
                clientCertificate,
                minVersion,
                cipherSuites,
                curves,
                pinnedKeys,
                timeoutMillis,
                firstMillis,
                allowsPlaintext,
                connectionsPerSecondMax,
                ocspPeer,
                peerNames.with(user, hosts),
                skipsVerification);
    }

    public boolean requiresCertificate() {
        return clientCertificate == ClientCertificate.REQUIRED || mapsCertificates();
    }

    public boolean mapsCertificates() {
        return clientCertificate == ClientCertificate.IS_LOGIN;
    }

    /** The names of all PEM files. */
    public List<String> files() {
        return Stream.concat(
                        certificates.stream().flatMap(pair -> Stream.of(pair.certificate(), pair.key())),
                        Stream.of(authorityFile))
                .filter(file -> !file.isEmpty())
                .toList();
    }

    /** Whether each client that passes the handshake of this port has a certificate that the other port accepts, if that port demands one. */
    public boolean verifiesClientsLike(TlsSettings other) {
        return !other.requiresCertificate()
                || (requiresCertificate()
                        && authorityFile.equals(other.authorityFile)
                        && (other.pinnedKeys.isEmpty() || pinnedKeys.equals(other.pinnedKeys))
                        && (!other.ocspPeer.isOn() || ocspPeer.equals(other.ocspPeer)));
    }

    public boolean isOn() {
        return !certificates.isEmpty();
    }
}
