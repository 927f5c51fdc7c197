package io.stanchion.systemtests.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.api.External;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import io.stanchion.testkit.Timeouts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A link on which one message takes longer than the write deadline, the PINGs, and the heartbeats of a source. */
@InSuite(Suite.LINKS)
class SlowLinksIT {
    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(Timeouts.TIMEOUT).build();
    private static final String SETTINGS =
            "max_payload: 4MB, write_deadline: \"3s\", ping_interval: \"1s\", ping_max: 3, jetstream { domain: %s }\n";

    /** Both clusters have the same ID, so they would take each other for rivals. */
    private static final List<String> NO_STREAMING = List.of("serve_links: false");

    @Test
    void shouldSourceEachMessageOnceOverOneConnection() throws Exception {
        int port = LinkedCluster.freePorts(1).get(0);
        try (TcpProxy network = TcpProxy.to(port);
                TestCluster hubs = TestCluster.startWith(
                        SETTINGS.formatted("hub") + LinkKind.HUB.ofNode(port, 0), 1, NO_STREAMING);
                TestCluster site = TestCluster.startWith(
                        SETTINGS.formatted("site") + LinkKind.SPOKE.ofNode(0, network.port()), 1, NO_STREAMING);
                Connection reader =
                        Nats.connect("nats://127.0.0.1:" + hubs.awaitLeader().clientPort());
                Connection writer =
                        Nats.connect("nats://127.0.0.1:" + site.awaitLeader().clientPort())) {
            network.throttle(300_000);
            writer.jetStreamManagement(PATIENT)
                    .addStream(StreamConfiguration.builder().name("S").build());
            for (int bytes : List.of(1_000_000, 4_000_000, 1_000_000)) {
                writer.jetStream(PATIENT).publish("S", new byte[bytes]);
            }

            Source origin = Source.builder()
                    .sourceName("S")
                    .external(External.builder().api("$JS.site.API").build())
                    .build();
            reader.jetStreamManagement(PATIENT)
                    .addStream(StreamConfiguration.builder()
                            .name("COPY")
                            .sources(origin)
                            .build());

            TestNode hub = hubs.awaitLeader();
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> hub.page("/jsz").path("messages").asInt() == 3);
            assertThat(hub.page("/leafz").at("/leafs/0/in_bytes").asInt()).isBetween(6_000_000, 6_500_000);
        }
    }
}
