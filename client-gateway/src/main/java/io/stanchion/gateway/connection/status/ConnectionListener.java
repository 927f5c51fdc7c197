package io.stanchion.gateway.connection.status;

/** Notified of connects and disconnects, on the event loop of the connection. Must not block. */
public interface ConnectionListener {
    /** Does nothing. */
    ConnectionListener NONE = new ConnectionListener() {
        @Override
        public void onConnected(ConnectionStatus client) {}

        @Override
        public void onDisconnected(ConnectionStatus client) {}

        @Override
        public void onRefused(ConnectionStatus client, String user) {}

        @Override
        public void onCalloutRefused(ConnectionStatus client, String user, String account, String reason) {}
    };

    /** The client has sent CONNECT, and has logged in if that is required. */
    void onConnected(ConnectionStatus client);

    /** A client that was reported to {@link #onConnected} has disconnected. */
    void onDisconnected(ConnectionStatus client);

    /**
     * A client was disconnected because its login failed.
     *
     * @param user the user name that the client sent; empty if it sent none
     */
    void onRefused(ConnectionStatus client, String user);

    /** The auth callout service in this account has not accepted a client. The client is still connected. */
    void onCalloutRefused(ConnectionStatus client, String user, String account, String reason);
}
