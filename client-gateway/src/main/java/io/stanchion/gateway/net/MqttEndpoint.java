package io.stanchion.gateway.net;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.NatsSocketHandler;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port for MQTT clients, and the settings of those that come through the port for WebSockets. Thread-safe. */
final class MqttEndpoint {
    private static final Logger log = LoggerFactory.getLogger(MqttEndpoint.class);

    private final GatewayContext state;
    private final Acceptor acceptor;
    private final ClientPortSettings plain;
    private final ClientPortSettings web;
    private volatile MqttConfig config = MqttConfig.OFF;

    MqttEndpoint(GatewayContext state, ReservedPort reserved, ServerInfo info) {
        this.state = state;
        this.acceptor = new Acceptor(reserved);
        this.plain = state.newPort(ConnectionType.MQTT, info);
        this.web = state.newPort(ConnectionType.MQTT_WS, info);
    }

    /** If this fails, it frees the ports that were reserved before. */
    static ReservedPort reserve(MqttConfig config, ReservedPort forClients, Acceptor others) throws IOException {
        try {
            return config.isOn()
                    ? ReservedPort.of(ReservedPort.Purpose.MQTT, config.host(), Math.max(0, config.port()))
                    : ReservedPort.none();
        } catch (IOException | RuntimeException e) {
            forClients.close();
            others.close();
            throw e;
        }
    }

    /** Only a restart opens, closes or moves the port. */
    void configure(GatewayConfig gateway, @Nullable ServerTls tls) {
        if (acceptor.port() == 0) {
            return;
        }
        MqttConfig wanted = gateway.mqtt();
        if (wanted.isOn()) {
            config = new MqttConfig(
                    acceptor.host(), acceptor.port(), wanted.tls(), wanted.authenticator(), wanted.options());
            plain.secure(tls);
            state.configureMqtt(wanted.options());
        }
        Authenticator logins = Objects.requireNonNullElse(config.authenticator(), gateway.authenticator());
        plain.setAuthenticator(logins.forConnectionType(ConnectionType.MQTT));
        web.setAuthenticator(config.webSocketAuthenticator(gateway.authenticator(), gateway.webSocket()));
        web.allowCompression(gateway.webSocket().handshake().compression());
    }

    ClientPortSettings port() {
        return plain;
    }

    MqttStatus status() {
        MqttService service = state.mqtt();
        return service == null || !config.isOn()
                ? new MqttStatus(config, 0, 0)
                : new MqttStatus(config, plain.clientCount() + web.clientCount(), service.sessions());
    }

    /** If another process has bound this port, the other ports are still served. */
    void open(EventLoops loops) throws IOException {
        try {
            if (acceptor.port() > 0 && loops.listen(acceptor, this::begin)) {
                log.info(
                        "Listening for MQTT clients on {}://{}",
                        plain.tls() == null ? "mqtt" : "tls",
                        ClientUrls.url(acceptor.host(), acceptor.port()));
            }
        } catch (BindFailedException e) {
            log.error("no MQTT clients until this node is started again: {}", e.getMessage());
        }
    }

    private void begin(ChannelPipeline pipeline) {
        pipeline.addLast(new NatsSocketHandler(state, plain, UpgradeClientInfo.UNKNOWN));
        ServerTls tls = plain.tls();
        if (tls != null) {
            TlsUpgrade.addFirst(pipeline, tls);
            state.decodeInTurns(pipeline.channel());
        }
    }

    /** Returns the handler for the payload of a WebSocket; null if MQTT is off. */
    @Nullable
    ChannelHandler tryAccept(UpgradeClientInfo request, ClientPortSettings webSockets, ConnectionSlots.Slot slot) {
        web.secure(webSockets.tls());
        return config.isOn() ? new NatsSocketHandler(state, web, request, slot) : null;
    }

    void stopAccepting() {
        acceptor.close();
    }
}
