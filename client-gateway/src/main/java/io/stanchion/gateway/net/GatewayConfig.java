package io.stanchion.gateway.net;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * Where and as whom the gateway listens.
 *
 * @param host address to bind; {@code 0.0.0.0} for all
 * @param port 0 or -1 for any free one
 * @param clientAdvertise {@code host} or {@code host:port} that clients are told instead of the bound one; empty for none
 * @param proxyProtocol whether connections to the port may begin with a PROXY header
 * @param serverName empty for the server's ID
 * @param clusterName the same on all nodes; empty for a single node
 * @param tracedBytesMax of a message that a trace of the protocol shows; 0 for all
 * @param threads event loops; 0 for one for each processor
 * @param authenticator who may connect
 * @param ocsp for all ports, including those of links
 * @param tls how clients connect with TLS
 * @param webSocket the port for clients with WebSockets
 * @param mqtt the port for MQTT clients
 * @param jetStreamDomain null if JetStream is off; empty if it has no domain
 */
public record GatewayConfig(
        String host,
        int port,
        String clientAdvertise,
        boolean proxyProtocol,
        String serverName,
        String clusterName,
        int threads,
        int connectionsMax,
        int tracedBytesMax,
        ConnectionLimits limits,
        Authenticator authenticator,
        OcspSettings ocsp,
        TlsSettings tls,
        WebSocketConfig webSocket,
        MqttConfig mqtt,
        @Nullable String jetStreamDomain) {
    static final int CONNECTIONS_MAX = 65_536;

    public static GatewayConfig defaults() {
        return new GatewayConfig(
                "0.0.0.0",
                4222,
                "",
                false,
                "",
                "",
                0,
                CONNECTIONS_MAX,
                0,
                ConnectionLimits.defaults(),
                Authenticator.OPEN,
                OcspSettings.DEFAULTS,
                TlsSettings.OFF,
                WebSocketConfig.OFF,
                MqttConfig.OFF,
                null);
    }

    /** Who may connect with WebSockets. */
    Authenticator webSocketAuthenticator() {
        Authenticator own = webSocket.authenticator();
        return own == null ? authenticator.forConnectionType(ConnectionType.WEBSOCKET) : own;
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Changes some values of a configuration; {@link GatewayConfig} describes them. Not thread-safe. */
    public static final class Builder {
        private String host;
        private int port;
        private String clientAdvertise;
        private boolean proxyProtocol;
        private String serverName;
        private String clusterName;
        private int threads;
        private int connectionsMax;
        private int tracedBytesMax;
        private ConnectionLimits limits;
        private Authenticator authenticator;
        private OcspSettings ocsp;
        private TlsSettings tls;
        private WebSocketConfig webSocket;
        private MqttConfig mqtt;
        private @Nullable String jetStreamDomain;

        private Builder(GatewayConfig from) {
            host = from.host;
            port = from.port;
            clientAdvertise = from.clientAdvertise;
            proxyProtocol = from.proxyProtocol;
            serverName = from.serverName;
            clusterName = from.clusterName;
            threads = from.threads;
            connectionsMax = from.connectionsMax;
            tracedBytesMax = from.tracedBytesMax;
            limits = from.limits;
            authenticator = from.authenticator;
            ocsp = from.ocsp;
            tls = from.tls;
            webSocket = from.webSocket;
            mqtt = from.mqtt;
            jetStreamDomain = from.jetStreamDomain;
        }

        public Builder address(String host, int port) {
            this.host = host;
            this.port = port;
            return this;
        }

        public Builder names(String serverName, String clusterName) {
            this.serverName = serverName;
            this.clusterName = clusterName;
            return this;
        }

        public Builder clientAdvertise(String clientAdvertise) {
            this.clientAdvertise = clientAdvertise;
            return this;
        }

        public Builder proxyProtocol(boolean proxyProtocol) {
            this.proxyProtocol = proxyProtocol;
            return this;
        }

        public Builder threads(int threads) {
            this.threads = threads;
            return this;
        }

        public Builder connectionsMax(int connectionsMax) {
            this.connectionsMax = connectionsMax;
            return this;
        }

        public Builder tracedBytesMax(int tracedBytesMax) {
            this.tracedBytesMax = tracedBytesMax;
            return this;
        }

        public Builder limits(ConnectionLimits limits) {
            this.limits = limits;
            return this;
        }

        public Builder authenticator(Authenticator authenticator) {
            this.authenticator = authenticator;
            return this;
        }

        public Builder ocsp(OcspSettings ocsp) {
            this.ocsp = ocsp;
            return this;
        }

        public Builder tls(TlsSettings tls) {
            this.tls = tls;
            return this;
        }

        public Builder webSocket(WebSocketConfig webSocket) {
            this.webSocket = webSocket;
            return this;
        }

        public Builder mqtt(MqttConfig mqtt) {
            this.mqtt = mqtt;
            return this;
        }

        public Builder jetStream(@Nullable String domain) {
            this.jetStreamDomain = domain;
            return this;
        }

        public GatewayConfig build() {
            return new GatewayConfig(
                    host,
                    port,
                    clientAdvertise,
                    proxyProtocol,
                    serverName,
                    clusterName,
                    threads,
                    connectionsMax,
                    tracedBytesMax,
                    limits,
                    authenticator,
                    ocsp,
                    tls,
                    webSocket,
                    mqtt,
                    jetStreamDomain);
        }
    }
}
