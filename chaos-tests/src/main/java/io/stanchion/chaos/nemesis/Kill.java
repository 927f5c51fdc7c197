package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** SIGKILL, and a new start a moment later. */
final class Kill {
    private static final long DOWN_LEAST_MILLIS = 500;
    private static final long DOWN_MOST_MILLIS = 5_000;

    private Kill() {}

    static List<Nemesis> variants() {
        List<Nemesis> kinds = new ArrayList<>(Fault.forEachTarget("kill", ClusterRequirements.PLAIN, Kill::kill));
        kinds.add(new Fault(
                "kill-minority-of-five",
                Targets.MINORITY,
                ClusterRequirements.PLAIN.ofSize(5),
                Guarantee.SHORT,
                Kill::kill));
        return kinds;
    }

    static void kill(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        try {
            faults.record("SIGKILL " + Targets.names(chosen));
            chosen.forEach(NodeProcess::kill);
            FaultDuration.between(DOWN_LEAST_MILLIS, DOWN_MOST_MILLIS, random);
        } finally {
            chosen.forEach(NodeProcess::start);
            faults.record("started " + Targets.names(chosen));
        }
    }
}
