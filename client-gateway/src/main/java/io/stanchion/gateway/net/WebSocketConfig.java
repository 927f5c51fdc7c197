package io.stanchion.gateway.net;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import org.jspecify.annotations.Nullable;

/**
 * The port for clients that connect with WebSockets.
 *
 * @param port 0 for none, -1 for any free one
 * @param advertise {@code host} or {@code host:port} to advertise instead of the bound address; empty for none
 * @param tls the TLS of this port; a connection uses it from the first byte, or not at all
 * @param authenticator null to use the server-wide authenticator
 * @param pingIntervalMillis 0 for the server-wide interval
 */
public record WebSocketConfig(
        String host,
        int port,
        String advertise,
        TlsSettings tls,
        @Nullable Authenticator authenticator,
        HandshakeSettings handshake,
        long pingIntervalMillis) {
    public static final WebSocketConfig OFF =
            new WebSocketConfig("0.0.0.0", 0, "", TlsSettings.OFF, null, HandshakeSettings.DEFAULTS, 0);

    public WebSocketConfig withAddress(String newHost, int newPort) {
        return new WebSocketConfig(newHost, newPort, advertise, tls, authenticator, handshake, pingIntervalMillis);
    }

    public boolean isOn() {
        return port != 0;
    }
}
