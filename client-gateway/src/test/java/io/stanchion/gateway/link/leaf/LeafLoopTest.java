package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cycles of leaf links between our own servers, which pass fewer markers on than a nats-server. */
class LeafLoopTest {
    @AutoClose
    private final LeafNetwork network = new LeafNetwork();

    /** @param topology each word names a spoke, and then its hubs */
    @ParameterizedTest
    @ValueSource(strings = {"ab bc ca", "abc bc c", "abc bd cd d"})
    void shouldCloseALinkOfEachKindOfCycle(String topology) throws Exception {
        LeafConfig asHub = hubConfig(TlsSettings.OFF);
        String[] servers = topology.split(" ", -1);
        List<TestLeafNode> nodes = new ArrayList<>();
        for (String server : servers) {
            nodes.add(network.node(server.substring(0, 1), Authenticator.OPEN, asHub));
        }

        for (int i = 0; i < servers.length; i++) {
            LeafRemoteConfig[] hubs = servers[i]
                    .chars()
                    .skip(1)
                    .mapToObj(hub -> remote(nodes.get(hub - 'a').leafPort()).build())
                    .toArray(LeafRemoteConfig[]::new);
            nodes.get(i).reconfigure(config(asHub.listener(), hubs));
        }

        await().until(() -> nodes.stream().anyMatch(node -> node.hasClosedALinkFor(CloseReason.LOOP_DETECTED)));
    }
}
