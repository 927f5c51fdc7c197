package io.stanchion.gateway.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A port that this process has bound but does not listen on. Connection attempts are refused at once, and no other program can bind the
 * port by accident. On Linux a program that sets SO_REUSEADDR still can, until this process listens.
 *
 * @param port 0 if there is none
 * @param holder a socket that is bound to the port and never connected
 */
public record ReservedPort(Purpose purpose, String host, int port, Socket holder) {
    /** The purpose of a port, for error messages. */
    public enum Purpose {
        CLIENTS("clients", ""),
        WEB_SOCKETS("websocket clients", "websocket."),
        MQTT("MQTT clients", "mqtt."),
        LEAF_NODES("leaf nodes", "leafnodes."),
        SUPER_CLUSTER("gateways", "gateway."),
        ROUTES("routes", "cluster.");

        private final String clients;
        private final String block;

        Purpose(String clients, String block) {
            this.clients = clients;
            this.block = block;
        }

        BindFailedException failure(String host, int port, Throwable cause) {
            return new BindFailedException(clients, host, port, block + "host", block + "port", cause);
        }
    }

    /**
     * @param port 0 for any free port
     * @throws BindFailedException if the address is in use or not local
     */
    public static ReservedPort of(Purpose purpose, String host, int port) throws IOException {
        Socket holder = new Socket();
        try {
            holder.setReuseAddress(true); // connections of an earlier process may still be in TIME_WAIT
            holder.bind(new InetSocketAddress(host, port));
            return new ReservedPort(purpose, host, holder.getLocalPort(), holder);
        } catch (IOException | RuntimeException e) {
            holder.close();
            throw purpose.failure(host, port, e);
        }
    }

    static ReservedPort none() {
        return new ReservedPort(Purpose.CLIENTS, "", 0, new Socket());
    }

    BindFailedException failure(Throwable cause) {
        return purpose.failure(host, port, cause);
    }

    /** Frees the port, so that it can be listened on. */
    void close() {
        try {
            holder.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
