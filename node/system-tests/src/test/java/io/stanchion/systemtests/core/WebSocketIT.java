package io.stanchion.systemtests.core;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A streaming client that connects with a WebSocket. */
class WebSocketIT {

    @Test
    void shouldGoOnAtAnotherNodeWhenItsOwnDies() throws Exception {
        try (TestCluster cluster = TestCluster.start(3)) {
            List<TestNode> nodes = cluster.nodes().subList(0, 2);
            for (TestNode node : nodes) {
                node.stopAbruptly();
                node.start(
                        text -> "websocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: 60 }\n" + text);
                cluster.awaitReady();
            }
            String first = address(nodes.get(0));
            String second = address(nodes.get(1));
            io.nats.client.Options options = new io.nats.client.Options.Builder()
                    .server("ws://" + first)
                    .connectionTimeout(TIMEOUT)
                    .maxReconnects(-1)
                    .reconnectWait(Duration.ofMillis(50))
                    .errorListener(new io.nats.client.ErrorListener() {})
                    .build();
            try (Connection nats = Nats.connect(options)) {
                await().untilAsserted(() ->
                        assertThat(nats.getServerInfo().getConnectURLs()).containsExactly(first, second));
                StreamingConnection session = NatsStreaming.connect(
                        cluster.clusterId(),
                        "browser",
                        new Options.Builder()
                                .natsConn(nats)
                                .connectWait(TIMEOUT)
                                .build());
                Received received = new Received();
                session.subscribe("channel", received, options().build());
                session.publish("channel", "one".getBytes(UTF_8));
                received.awaitTexts("one");

                nodes.get(0).stopAbruptly();
                await().until(() -> String.valueOf(nats.getConnectedUrl()).contains(second));
                session.publish("channel", "two".getBytes(UTF_8));
                received.awaitTextsOnceOrMore("one", "two");
            }
        }
    }

    private static String address(TestNode node) {
        return "127.0.0.1:" + node.page("/varz").path("websocket").path("port").asInt();
    }
}
