package io.stanchion.systemtests.links;

import static io.stanchion.testkit.LinkKind.listen;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MeasuredService;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** A client behind a WebSocket leaf link calls a measured service at another node of the hub. */
@InSuite(Suite.LINKS)
class WebSocketLeafIT {
    @Test
    void shouldMeasureRequestsBeforeAndAfterTheSpokeMovesToADiscoveredNode() throws Exception {
        List<Integer> ports = LinkedCluster.freePorts(6);
        IntFunction<String> hub = i -> MeasuredService.ACCOUNTS
                + "websocket { %s, no_tls: true, compression: true }\nleafnodes { %s }\n"
                        .formatted(listen(ports.get(i)), listen(ports.get(3 + i)));
        String spoke =
                "leafnodes { reconnect: \"50ms\", remotes: [{ url: \"ws://shop:pw@127.0.0.1:%d\", ws_compression: true }] }\n"
                        .formatted(ports.get(0));
        try (TestCluster hubs = TestCluster.startWith(hub, 3, List.of());
                TestCluster site = TestCluster.startWith(i -> spoke, 1, List.of());
                MeasuredService service = new MeasuredService(
                        site.nodes().get(0).clientPort(), hubs.nodes().get(1).clientPort())) {
            await().untilAsserted(() -> assertMeasured(service.measure()));

            hubs.nodes().get(0).stopAbruptly();
            service.awaitPath();
            await().untilAsserted(() -> assertMeasured(service.measure()));
        }
    }

    private static void assertMeasured(JsonNode metric) {
        assertThat(metric.path("status").asInt()).isEqualTo(200);
        assertThat(metric.at("/requestor/acc").asText()).isEqualTo("SHOP");
        assertThat(metric.at("/responder/name").asText()).isEqualTo("news");
        assertThat(metric.path("total").asLong())
                .isGreaterThan(metric.path("service").asLong());
    }
}
