package io.stanchion.gateway.connection;

import io.stanchion.gateway.security.User.ConnectionType;

/**
 * The ID and the remote address of a connection.
 *
 * @param id the {@code client_id} of INFO and the {@code cid} of monitoring
 * @param forwardedFor the client address that a proxy reports; empty for none
 */
record ConnectionIdentity(long id, ConnectionType type, String ip, int port, String forwardedFor) {
    /** As nats-server writes it in its log: {@code 10.0.0.7:52100 - cid:12}, or {@code wid:12} for a WebSocket. */
    @Override
    public String toString() {
        return (forwardedFor.isEmpty() ? "" : forwardedFor + "/")
                + (ip.indexOf(':') < 0 ? ip : "[" + ip + "]")
                + ":"
                + port
                + switch (type) {
                    case WEBSOCKET -> " - wid:";
                    case MQTT -> " - mid:";
                    case MQTT_WS -> " - mid_ws:";
                    default -> " - cid:";
                }
                + id;
    }
}
