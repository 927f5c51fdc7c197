package io.stanchion.gateway.security.ocsp;

import java.security.cert.X509Certificate;

/**
 * A peer that {@code ocsp_peer} has refused.
 *
 * @param invalid the peer's certificate, or one of its issuers
 * @param reason in the words of nats-server
 */
public record OcspRejection(OcspPeerKind kind, X509Certificate peer, X509Certificate invalid, String reason) {
    /** In the words of nats-server. */
    public String summary() {
        return (kind == OcspPeerKind.CLIENT || kind == OcspPeerKind.SPOKE ? "client" : "server") + " not OCSP valid";
    }
}
