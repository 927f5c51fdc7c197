package io.stanchion.gateway.connection;

import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.gateway.security.User.ConnectionType;

/** The ID and the remote address of a connection. Written by its event loop; any thread may read it. */
final class ConnectionIdentity {
    private final long id;
    private final ConnectionType type;
    private final String forwardedFor;
    private volatile String ip;
    private volatile int port;
    private volatile long network;

    /** @param forwardedFor the client address that an HTTP proxy reports, for the log only; empty for none */
    ConnectionIdentity(long id, ConnectionType type, String ip, int port, String forwardedFor) {
        this.id = id;
        this.type = type;
        this.forwardedFor = forwardedFor;
        this.ip = ip;
        this.port = port;
        this.network = AddressLimitKey.of(ip);
    }

    /** Replaces the address of the socket with that of a PROXY header, before any input of the client is read. */
    void setAddress(String clientIp, int clientPort) {
        ip = clientIp;
        port = clientPort;
        network = AddressLimitKey.of(clientIp);
    }

    /** The {@code client_id} of INFO and the {@code cid} of monitoring. */
    long id() {
        return id;
    }

    ConnectionType type() {
        return type;
    }

    String ip() {
        return ip;
    }

    int port() {
        return port;
    }

    /** See {@link AddressLimitKey}. */
    long network() {
        return network;
    }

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
