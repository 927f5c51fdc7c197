package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** All nemeses, the simple ones first. */
public final class Nemeses {
    private static final List<Nemesis> ALL = collect();

    private Nemeses() {}

    public static List<Nemesis> all() {
        return ALL;
    }

    /** Those that run on a fault-tolerance group. */
    public static List<Nemesis> ofFaultTolerance() {
        return ALL.stream()
                .filter(nemesis -> nemesis.requirements().parts().contains(ClusterRequirements.Part.SHARED_STORE))
                .toList();
    }

    /** Those for clients behind a link to a real nats-server. */
    public static List<Nemesis> ofLinks() {
        return LinkFault.variants();
    }

    public static Optional<Nemesis> named(String name) {
        return ALL.stream().filter(nemesis -> nemesis.name().equals(name)).findFirst();
    }

    private static List<Nemesis> collect() {
        List<Nemesis> all = new ArrayList<>();
        all.addAll(Kill.variants());
        all.add(new RollingRestart());
        all.addAll(Pause.variants());
        all.addAll(Standstill.variants());
        all.addAll(Partition.variants());
        all.addAll(PowerCut.variants());
        all.addAll(DiskFull.variants());
        all.addAll(LibcFault.variants());
        all.addAll(OfflineCorruption.variants());
        all.addAll(PartialRollback.variants());
        all.addAll(LatentCorruption.variants());
        all.addAll(TornWrite.variants());
        all.addAll(LostData.variants());
        all.add(new ForeignDirectory());
        all.addAll(MembershipChange.variants());
        all.addAll(LossyNetwork.variants());
        all.add(new ReconnectStorm());
        all.addAll(GcPause.variants());
        all.addAll(ActiveServerFault.variants());
        all.addAll(LinkFault.variants());
        return List.copyOf(all);
    }
}
