package io.stanchion.gateway.net;

import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * The port for MQTT clients. With it, the port for WebSockets serves them too.
 *
 * @param port 0 for none, -1 for any free one
 * @param tls a connection uses it from the first byte, or not at all
 * @param authenticator null to use the server-wide authenticator
 */
public record MqttConfig(
        String host, int port, TlsSettings tls, @Nullable Authenticator authenticator, MqttOptions options) {
    public static final MqttConfig OFF = new MqttConfig("0.0.0.0", 0, TlsSettings.OFF, null, MqttOptions.DEFAULTS);

    public boolean isOn() {
        return port != 0;
    }

    /**
     * Who may connect at the path {@code /mqtt}. It must not be a way around the certificates of this port, or around the logins of the port for
     * WebSockets.
     */
    Authenticator webSocketAuthenticator(Authenticator ofServer, WebSocketConfig web) {
        Authenticator logins = authenticator == null ? ofServer : authenticator;
        Authenticator ofWeb = web.authenticator();
        if (ofWeb != null && !logins.hasUsers() && !logins.hasExternalUsers()) {
            logins = ofWeb;
        } else if (ofWeb != null && logins.hasGuestOf(ofServer) && !logins.hasGuestOf(ofWeb)) {
            logins = logins.withoutGuest();
        }
        if (!web.tls().verifiesClientsLike(tls)) {
            logins = logins.withoutGuest();
        }
        return logins.forConnectionType(ConnectionType.MQTT_WS);
    }
}
