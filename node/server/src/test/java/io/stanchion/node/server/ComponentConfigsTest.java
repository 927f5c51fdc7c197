package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComponentConfigsTest {
    @ParameterizedTest
    @CsvSource({
        "MEMORY, -store memory",
        "FILE, -store file",
        "RAFT_FILE, -cluster_node_id a -cluster_peers a=127.0.0.1:6222;b=127.0.0.1:6322 -clustered"
    })
    void shouldNameTheKindOfStore(String expected, String flags) throws Exception {
        try (NatsServer server = NatsServer.withoutClients(GatewayConfig.defaults(), new Accounts())) {
            assertThat(ComponentConfigs.nodeInfo(config(flags.replace(';', ',')), server, "S")
                            .storeType())
                    .isEqualTo(expected);
        }
    }

    @Test
    void shouldKeepThePortForWebSocketsUntilARestart() throws Exception {
        GatewayConfig running = GatewayConfig.builder()
                .webSocket(WebSocketConfig.OFF.withAddress("127.0.0.1", 8080))
                .build();
        GatewayConfig moved = running.toBuilder()
                .webSocket(new WebSocketConfig(
                        "0.0.0.0", 80, "web.example", TlsSettings.OFF, null, HandshakeSettings.DEFAULTS, 30_000))
                .build();

        assertThat(ComponentConfigs.reloaded(running, GatewayConfig.defaults()).webSocket())
                .isEqualTo(running.webSocket());
        assertThat(ComponentConfigs.reloaded(GatewayConfig.defaults(), running).webSocket())
                .isEqualTo(WebSocketConfig.OFF);
        assertThat(ComponentConfigs.reloaded(running, moved).webSocket())
                .isEqualTo(moved.webSocket().withAddress("127.0.0.1", 8080));
    }

    private static NodeConfig config(String flags) throws Exception {
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load(flags.split(" "))).config();
    }
}
