package io.stanchion.gateway.security.ocsp;

/** Who is at the other end of a TLS connection. */
public enum OcspPeerKind {
    CLIENT,
    /** A leaf node that has dialled this node. */
    SPOKE,
    /** A server that this node has dialled as a leaf node. */
    HUB,
    /** The server at a route or a gateway. */
    SERVER
}
