package io.stanchion.gateway.websocket;

import io.stanchion.gateway.wire.Credentials;

/**
 * What the HTTP upgrade request reveals about a client.
 *
 * @param credentials from its cookies
 * @param forwardedFor the client address that a proxy reports; empty if there is none. Any client can forge it.
 * @param protocol what the path asks for
 */
public record UpgradeClientInfo(Credentials credentials, String forwardedFor, Protocol protocol) {
    /** For a client that has sent no HTTP request. */
    public static final UpgradeClientInfo UNKNOWN = new UpgradeClientInfo(Credentials.NONE, "", Protocol.NATS);

    /** What the frames carry. */
    public enum Protocol {
        NATS,
        LEAF_NODE,
        MQTT
    }
}
