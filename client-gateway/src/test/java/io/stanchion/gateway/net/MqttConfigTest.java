package io.stanchion.gateway.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import io.stanchion.gateway.wire.Credentials;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who may connect with MQTT at the port for WebSockets. */
class MqttConfigTest {
    private static final User ANN = User.withPassword("ann", Password.of("pw"));
    private static final User DEVICE = new User("device", null, null, Permissions.ALL, Set.of());
    private static final Credentials AS_ANN = new Credentials("ann", "pw", "", "", "");
    private static final Credentials AS_DEVICE = new Credentials("device", "", "", "", "");

    private static Authenticator withGuest(String name) {
        return new Authenticator(List.of(ANN, DEVICE), name, Authenticator.TIMEOUT_MILLIS);
    }

    private static MqttConfig mqtt(TlsSettings tls, Authenticator own) {
        return new MqttConfig("127.0.0.1", -1, tls, own, MqttOptions.DEFAULTS);
    }

    private static WebSocketConfig web(TlsSettings tls, Authenticator own) {
        return new WebSocketConfig("127.0.0.1", -1, "", tls, own, HandshakeSettings.DEFAULTS, 0);
    }

    private static TlsSettings mutual(String authority, OcspPeerSettings ocsp) {
        return new TlsSettings(
                List.of(new TlsSettings.Files("cert.pem", "key.pem")),
                authority,
                TlsSettings.ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                2_000,
                0,
                false,
                0,
                ocsp);
    }

    private static void assertNeedsPassword(Authenticator logins) {
        assertThat(logins.beforeConnect()).isNull();
        assertThat(logins.find(AS_DEVICE, "")).isNull();
        assertThat(logins.find(AS_ANN, "")).isEqualTo(ANN);
    }

    @Test
    void shouldFindARestrictedUserOfAnyPort() throws Exception {
        User restricted = new User("device", null, null, Permissions.NONE, Set.of());
        Authenticator own = new Authenticator(List.of(restricted), "", Authenticator.TIMEOUT_MILLIS);
        try (NatsServer server = NatsServer.start(ports(null, null), new Accounts(), () -> false, () -> true)) {
            assertThat(server.hasRestrictedUser()).isFalse();
            server.reconfigure(ports(own, null));
            assertThat(server.hasRestrictedUser()).isTrue();
            server.reconfigure(ports(null, own));
            assertThat(server.hasRestrictedUser()).isTrue();
        }
    }

    private static GatewayConfig ports(Authenticator ofWeb, Authenticator ofMqtt) {
        return GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .webSocket(web(TlsSettings.OFF, ofWeb))
                .mqtt(mqtt(TlsSettings.OFF, ofMqtt))
                .build();
    }

    @Test
    void shouldNotBypassTheLoginsOfThePortForWebSockets() {
        MqttConfig mqtt = mqtt(TlsSettings.OFF, null);
        WebSocketConfig web = web(TlsSettings.OFF, withGuest(""));

        assertNeedsPassword(mqtt.webSocketAuthenticator(Authenticator.OPEN, web));
        assertNeedsPassword(mqtt.webSocketAuthenticator(withGuest("device"), web));
    }

    @Test
    void shouldKeepAGuestThatIsConfiguredForMqtt() {
        MqttConfig mqtt = mqtt(TlsSettings.OFF, withGuest("device"));
        Authenticator logins = mqtt.webSocketAuthenticator(withGuest(""), web(TlsSettings.OFF, withGuest("ann")));

        assertThat(logins.beforeConnect()).isEqualTo(DEVICE);
    }

    @Test
    void shouldNotBypassTheCertificatesOfThePortForMqtt() {
        MqttConfig mqtt = mqtt(mutual("ca.pem", OcspPeerSettings.ON), withGuest("device"));
        TlsSettings otherAuthority = mutual("other.pem", OcspPeerSettings.ON);
        TlsSettings noOcsp = mutual("ca.pem", OcspPeerSettings.OFF);
        for (TlsSettings weaker : List.of(TlsSettings.OFF, otherAuthority, noOcsp)) {
            assertNeedsPassword(mqtt.webSocketAuthenticator(withGuest(""), web(weaker, null)));
        }

        Authenticator verified = mqtt.webSocketAuthenticator(withGuest(""), web(mqtt.tls(), null));
        assertThat(verified.beforeConnect()).isEqualTo(DEVICE);
    }
}
