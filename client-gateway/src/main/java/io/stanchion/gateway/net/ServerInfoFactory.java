package io.stanchion.gateway.net;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.gateway.wire.ServerInfo;
import java.util.List;

/** Builds the INFO of this server, without the addresses of other nodes. */
final class ServerInfoFactory {
    private ServerInfoFactory() {}

    static ServerInfo of(GatewayConfig config, int port, String serverId) {
        TlsSettings tls = config.tls();
        return info(
                config,
                config.host(),
                config.clientAdvertise(),
                port,
                serverId,
                requirements(
                        config,
                        config.authenticator(),
                        tls,
                        tls.isOn() && !tls.allowsPlaintext(),
                        tls.isOn() && tls.allowsPlaintext()));
    }

    /** A WebSocket already has TLS, or never will. With TLS, client libraries expect INFO to report it as both required and available. */
    static ServerInfo ofWebSockets(GatewayConfig config, int port, String serverId) {
        WebSocketConfig web = config.webSocket();
        TlsSettings tls = web.tls();
        return info(
                config,
                web.host(),
                web.advertise(),
                port,
                serverId,
                requirements(config, config.webSocketAuthenticator(), tls, tls.isOn(), tls.isOn()));
    }

    private static ServerInfo.Requirements requirements(
            GatewayConfig config, Authenticator authenticator, TlsSettings tls, boolean required, boolean possible) {
        boolean wantsCertificate = tls.isOn() && tls.requiresCertificate();
        return new ServerInfo.Requirements(
                authenticator.isRequired(),
                required,
                possible,
                wantsCertificate,
                !config.limits().allowsHeaders());
    }

    private static ServerInfo info(
            GatewayConfig config,
            String host,
            String advertised,
            int port,
            String serverId,
            ServerInfo.Requirements requirements) {
        return new ServerInfo(
                serverId,
                config.serverName().isEmpty() ? serverId : config.serverName(),
                ApiLevel.NATS_VERSION,
                advertised.isEmpty() ? host : ClientUrls.hostOf(advertised),
                advertised.isEmpty() ? port : ClientUrls.portOf(advertised, port),
                config.limits().payloadMaxBytes(),
                config.clusterName(),
                List.of(),
                false,
                requirements,
                config.jetStreamDomain());
    }
}
