package io.stanchion.gateway.websocket;

import io.stanchion.gateway.wire.Credentials;

/**
 * What the HTTP upgrade request reveals about a client.
 *
 * @param credentials from its cookies
 * @param forwardedFor the client address that a proxy reports; empty if there is none. Any client can forge it.
 * @param isLeafNode whether the path asks for the protocol of leaf nodes
 */
public record UpgradeClientInfo(Credentials credentials, String forwardedFor, boolean isLeafNode) {
    /** For a client that has sent no HTTP request. */
    public static final UpgradeClientInfo UNKNOWN = new UpgradeClientInfo(Credentials.NONE, "", false);
}
