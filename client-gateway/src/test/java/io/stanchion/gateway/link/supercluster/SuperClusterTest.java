package io.stanchion.gateway.link.supercluster;

import static io.stanchion.gateway.link.supercluster.TestNode.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.Traffic;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clusters of Stanchion among themselves, and with one nats-server. */
class SuperClusterTest {
    @RegisterExtension
    private final Resources resources = new Resources();

    @Test
    void shouldCarryMessagesQueuesAndRequests() throws Exception {
        TestNode west = named("west").withLogin("u", "secret").start(resources);
        TestNode east = named("east")
                .withLogin("u", "secret")
                .dialling("west", west.port())
                .start(resources);
        Connection from = resources.connect(west.clientPort(), "A");
        Connection to = resources.connect(east.clientPort(), "A");
        Traffic.sync(to, from);

        Traffic.assertOneCopyForEachSubscription(from, to);
        Traffic.assertInterestEndsWithTheLastSubscriber(from, to);
        Traffic.assertQueuesPreferTheNearCluster(from, to);
        Traffic.assertRequestsWithFreshInboxesAreAnswered(from, to, 100);
    }

    @Test
    void shouldLinkAllClustersThatKnowOneSeed() throws Exception {
        TestNode seed = named("seed").start(resources);
        TestNode east = named("east").dialling("seed", seed.port()).start(resources);
        TestNode west = named("west").dialling("seed", seed.port()).start(resources);

        await().untilAsserted(() -> assertThat(List.of(seed.outbound(), east.outbound(), west.outbound()))
                .containsExactly(List.of("east", "west"), List.of("seed", "west"), List.of("east", "seed")));
    }

    /** {@link ReferenceSuperClusterTest} has the other versions and features. */
    @Test
    void shouldExchangeMessagesWithTheLatestNatsServer() throws Exception {
        int farPort = LoopbackPorts.free(1);
        ReferenceServer far = resources.add(ReferenceServer.start(Version.LATEST, "far-1", """
                accounts { A { users: [{ user: A, password: p }] } }
                gateway { name: far, listen: "127.0.0.1:%d" }
                """.formatted(farPort)));
        TestNode near = named("near").dialling("far", farPort).start(resources);
        Connection here = resources.connect(near.clientPort(), "A");
        Connection there = resources.connect(far.port(), "A");
        Traffic.sync(here, there);
        Traffic.sync(there, here);

        Traffic.assertOneCopyForEachSubscription(here, there);
        Traffic.assertOneCopyForEachSubscription(there, here);
    }
}
