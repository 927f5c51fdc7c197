package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.nemesis.model.Nemesis;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All nemeses, the simple ones first. */
public final class Nemeses {
    private static final Map<String, List<Nemesis>> FAMILIES = collect();
    private static final List<Nemesis> ALL =
            FAMILIES.values().stream().flatMap(List::stream).toList();

    private Nemeses() {}

    public static List<Nemesis> all() {
        return ALL;
    }

    /** By a short description, in the order of {@link #all}. */
    public static Map<String, List<Nemesis>> byFamily() {
        return FAMILIES;
    }

    public static Optional<Nemesis> named(String name) {
        return ALL.stream().filter(nemesis -> nemesis.name().equals(name)).findFirst();
    }

    private static Map<String, List<Nemesis>> collect() {
        Map<String, List<Nemesis>> families = new LinkedHashMap<>();
        families.put("killed nodes", Kill.variants());
        families.put("rolling restart", List.of(new RollingRestart()));
        families.put("frozen or starved nodes", Pause.variants());
        families.put("stalled clients or machine", Standstill.variants());
        families.put("partitions", Partition.variants());
        families.put("power cuts", PowerCut.variants());
        families.put("restarts while a minority is dead", DeadMinority.variants());
        families.put("full disks", DiskFull.variants());
        families.put("wrong clocks, failing or slow fsync", LibcFault.variants());
        families.put("corrupt files at a start", OfflineCorruption.variants());
        families.put("files that are rolled back", PartialRollback.variants());
        families.put("corrupt files of a running node", LatentCorruption.variants());
        families.put("torn writes", TornWrite.variants());
        families.put("lost or old data directories", LostData.variants());
        families.put("damage while a follower lags", DamagedVoter.variants());
        families.put("data of another node", List.of(new ForeignDirectory()));
        families.put("membership changes", MembershipChange.variants());
        families.put("lossy networks", LossyNetwork.variants());
        families.put("failover on slow nodes", Overload.variants());
        families.put("reconnecting crowd", List.of(new ReconnectStorm()));
        families.put("full garbage collections", GcPause.variants());
        families.put("tiered storage", TieredStorageFault.variants());
        families.put("fault-tolerance groups", ActiveServerFault.variants());
        families.put("clients behind a link", LinkFault.variants());
        return Collections.unmodifiableMap(families);
    }
}
