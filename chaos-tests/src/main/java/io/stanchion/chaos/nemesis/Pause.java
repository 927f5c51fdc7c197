package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** SIGSTOP: either one long pause, or many short pauses that starve the node of CPU time. */
final class Pause {
    private static final long LEAST_MILLIS = 1_000;
    private static final long MOST_MILLIS = 15_000;
    private static final long SLICE_MILLIS = 100;

    private Pause() {}

    static List<Nemesis> variants() {
        List<Nemesis> kinds = new ArrayList<>(Fault.forOneNode("pause", ClusterRequirements.PLAIN, Pause::pause));
        // A starved leader is alive, so it may stay leader. But it makes progress, and the fault lasts less than 10 s.
        kinds.addAll(Fault.forOneNode("cpu-starvation", ClusterRequirements.PLAIN, Pause::starve));
        return kinds;
    }

    private static void pause(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        try {
            faults.record("SIGSTOP " + Targets.names(chosen));
            chosen.forEach(NodeProcess::pause);
            FaultDuration.between(LEAST_MILLIS, MOST_MILLIS, random);
        } finally {
            chosen.forEach(NodeProcess::resume);
            faults.record("SIGCONT " + Targets.names(chosen));
        }
    }

    /** Simulates the throttling of a cgroup that has used up its CPU quota. */
    private static void starve(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        long share = random.nextLong(5, 40);
        long end = System.nanoTime() + random.nextLong(3_000, 10_000) * 1_000_000;
        faults.record(Targets.names(chosen) + " runs " + share + " of every " + SLICE_MILLIS + " ms");
        while (System.nanoTime() - end < 0) {
            throttleOnce(chosen, SLICE_MILLIS - share, share);
        }
        faults.record(Targets.names(chosen) + " has its full CPU time again");
    }

    static void throttleOnce(List<NodeProcess> nodes, long throttledMillis, long runningMillis)
            throws InterruptedException {
        try {
            nodes.forEach(NodeProcess::pause);
            FaultDuration.millis(throttledMillis);
        } finally {
            nodes.forEach(NodeProcess::resume);
        }
        FaultDuration.millis(runningMillis);
    }
}
