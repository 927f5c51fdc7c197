package io.stanchion.chaos.failover;

import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Nodes that are all too slow for the default election timeouts. The fault itself awaits the election and the recovery. */
@InSuite(Suite.FAILOVER)
class OverloadIT {
    private static final Logger log = LoggerFactory.getLogger(OverloadIT.class);

    @ParameterizedTest
    @ValueSource(strings = {"overload-disk", "overload-cpu", "overload-network"})
    void shouldElectALeaderAndReturnToTheConfiguredTimeouts(String name) throws Exception {
        Nemesis fault = Nemeses.named(name).orElseThrow();
        fault.skipReason().ifPresent(Assumptions::abort);

        try (ProcessCluster cluster = ProcessCluster.startFor(fault.requirements(), ClusterVariant.PLAIN)) {
            fault.inject(cluster, new Random(1), log::info);

            await().until(() ->
                    cluster.nodes().stream().allMatch(node -> node.monitor().isReady()));
        }
    }
}
