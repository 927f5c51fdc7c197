package io.stanchion.chaos.failover;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.workload.NumberedPayload;
import io.stanchion.chaos.workload.Publisher;
import io.stanchion.chaos.workload.StreamingSession;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A leader whose disk becomes slow, as disks do before they die. */
@InSuite(Suite.FAILOVER)
class SlowLeaderIT {
    private static final long SLOW_MILLIS = 400;

    @Test
    void shouldGiveLeadershipToANodeWithABetterDisk() throws Exception {
        ClusterRequirements needs = ClusterRequirements.of(ClusterRequirements.Part.LIBC);
        Optional<String> obstacle = needs.skipReason();
        assumeTrue(obstacle.isEmpty(), () -> obstacle.orElse(""));
        try (ProcessCluster cluster = ProcessCluster.startFor(needs, ClusterVariant.PLAIN)) {
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);
            NodeProcess gateway = cluster.followersOf(leader).get(0);
            try (StreamingSession session =
                    StreamingSession.open(cluster.clusterId(), "load", cluster.urlsFrom(gateway), TIMEOUT)) {
                Publisher publisher = new Publisher(session.streaming(), "orders", new NumberedPayload(128, 1));
                cluster.libc().setSyncDelay(leader, SLOW_MILLIS);
                await().until(() -> {
                    publisher.publish();
                    return !leader.monitor().isLeader() && cluster.tryLeader() != null;
                });
                assertThat(lines(leader)).contains("this leader is slow and transfers its leadership: an fsync takes");
            }
        }
    }

    private static String lines(NodeProcess node) throws IOException {
        return Files.readString(node.logFile());
    }
}
