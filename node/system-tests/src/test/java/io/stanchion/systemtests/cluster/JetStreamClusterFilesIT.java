package io.stanchion.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.api.Placement;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestPorts;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a clustered nats-server form exactly one cluster. */
@InSuite(Suite.MODES)
class JetStreamClusterFilesIT extends AutoConfigurationTestBase {
    @Test
    void shouldServeUnderTheNamesOfTheFilesWhenAllStartAtOnce() throws Exception {
        String settings = "no_advertise: true, authorization { user: route, password: sesame }";
        a.startJetStream(settings, routes(a, b, c));
        b.startJetStream(settings, routes(a, c));
        c.startJetStream("", "route:sesame@" + a.address(), "route:sesame@localhost:" + a.ports.peer());
        awaitCluster(a, b, c);

        Connection client = NatsConnections.open("nats://127.0.0.1:" + a.ports.client());
        try {
            StreamConfiguration stream = StreamConfiguration.builder()
                    .name("orders")
                    .replicas(3)
                    .placement(Placement.builder().cluster(CLUSTER).build())
                    .build();
            assertThat(client.jetStreamManagement()
                            .addStream(stream)
                            .getClusterInfo()
                            .getLeader())
                    .isIn(a.name, b.name, c.name);
            assertThat(client.jetStream().publish("orders", new byte[1]).getSeqno())
                    .isEqualTo(1);
            assertThat(client.getServerInfo().getCluster()).isEqualTo(CLUSTER);
            assertThat(client.getServerInfo().getConnectURLs()).isEmpty();
        } finally {
            client.close();
        }
    }

    @Test
    void shouldFormAroundOneSeedAndReplaceANodeWithANewDiskAndAddress() throws Exception {
        a.startJetStream("", routes(a));
        b.startJetStream("", routes(a));
        await().until(b::state, state -> state.contains("1 more node"));
        c.startJetStream("", routes(a));
        awaitCluster(a, b, c);
        publish(a);

        c.kill();
        c.loseDisk();
        c.ports = TestPorts.free();
        c.startJetStream("", routes(a));

        awaitCluster(a, b, c);
        awaitMessages(1, c);
    }

    @Test
    void shouldNotFoundASecondClusterWhenMostOfFiveNodesAreEmpty() throws Exception {
        for (Node node : nodes) {
            node.startJetStream("", routes(a, b, c));
        }
        awaitCluster(a, b, c);
        publish(a);
        stopAll();
        c.loseDisk();
        Node d = new Node();
        Node e = new Node();

        c.startJetStream("", routes(c, d, e, a, b));
        d.startJetStream("", routes(c, d, e, a, b));
        e.startJetStream("", routes(d));
        for (Node empty : List.of(c, d, e)) {
            await().until(empty::state, state -> state.contains("the route " + a.address()));
        }
        a.startJetStream("", routes(a, b, c));
        b.startJetStream("", routes(a, b, c));

        awaitCluster(a, b, c, d, e);
        awaitMessages(1, a, b, c, d, e);
    }

    @Test
    void shouldFormWithCertificatesAndAPassword(@TempDir Path pem) throws Exception {
        Path own = pem.resolve("node");
        CertificateAuthority.create(pem, Instant.now()).issue("node", own);
        String settings =
                "authorization { user: u, password: p }, tls { cert_file: '%s', key_file: '%s', ca_file: '%s' }"
                        .formatted(
                                own.resolve(Names.CERTIFICATE), own.resolve(Names.KEY), own.resolve(Names.AUTHORITY));
        for (Node node : nodes) {
            node.startJetStream(settings, routes(a, b, c));
        }

        awaitCluster(a, b, c);
        publish(a);
        awaitMessages(1, a, b, c);
    }

    private static String[] routes(Node... nodes) {
        return Stream.of(nodes).map(Node::address).toArray(String[]::new);
    }
}
