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

/** Nodes lose power: what no fsync has brought to their disks is gone, and they get a new boot ID. Sometimes again, while they recover. */
final class PowerCut {
    static final ClusterRequirements REQUIREMENTS =
            ClusterRequirements.of(ClusterRequirements.Part.DISKS, ClusterRequirements.Part.LIBC);

    private PowerCut() {}

    static List<Nemesis> variants() {
        List<Nemesis> kinds = new ArrayList<>(Fault.forEachTarget("power-cut", REQUIREMENTS, PowerCut::once));
        for (Targets targets : List.of(Targets.LEADER, Targets.ALL)) {
            String name = "power-cut-" + targets.label() + "-twice";
            kinds.add(new Fault(name, targets, REQUIREMENTS, targets.guarantee(), PowerCut::twice));
        }
        return kinds;
    }

    private static void twice(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        once(chosen, cluster, random, faults);
        FaultDuration.between(300, 3_000, random); // somewhere in the recovery
        once(chosen, cluster, random, faults);
    }

    private static void once(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        try {
            reboot(chosen, cluster, random, faults);
        } finally {
            chosen.forEach(NodeProcess::start);
            faults.record("power back at " + Targets.names(chosen));
        }
    }

    /** Cuts the power of these machines, and boots them. The caller starts the nodes. */
    static void reboot(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        List<NodeProcess> dark = new ArrayList<>();
        try {
            chosen.forEach(NodeProcess::pause); // all at the same moment, as far as that goes
            for (NodeProcess node : chosen) {
                dark.add(node);
                cluster.disks().cutPower(node);
            }
            faults.record("power cut at " + Targets.names(chosen));
            FaultDuration.between(200, 3_000, random);
        } finally {
            chosen.forEach(NodeProcess::kill);
            dark.forEach(cluster.disks()::restorePower);
            dark.forEach(cluster.libc()::changeBootId);
        }
    }
}
