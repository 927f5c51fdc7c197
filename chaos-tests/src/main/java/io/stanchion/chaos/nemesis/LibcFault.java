package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.LibcInterposer;
import io.stanchion.chaos.cluster.LibcInterposer.SyncTarget;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Injects a clock or fsync fault into a node. Only a failed fsync may cause the node to exit. */
record LibcFault(String name, Targets targets, Guarantee guarantee, Injection injection) implements Nemesis {
    private static final ClusterRequirements LIBC = ClusterRequirements.of(ClusterRequirements.Part.LIBC);
    private static final String CLOCK = "clock-";
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SURVIVAL_TIME = Duration.ofSeconds(3);
    private static final long JUMP_MOST_MILLIS = 3_600_000;
    private static final long DRIFT_MOST_PPM = 200_000;

    /** Injects the fault into one node, and returns a description. */
    interface Injection {
        String inject(LibcInterposer libc, NodeProcess node, RandomGenerator random);
    }

    static List<Nemesis> variants() {
        return List.of(
                new LibcFault(CLOCK + "jump-leader", Targets.LEADER, Guarantee.SILENT, LibcFault::jump),
                new LibcFault(CLOCK + "jump-follower", Targets.FOLLOWER, Guarantee.SILENT, LibcFault::jump),
                new LibcFault(CLOCK + "drift-leader", Targets.LEADER, Guarantee.SILENT, LibcFault::drift),
                new Fault("fsync-error-leader", Targets.LEADER, LIBC, Guarantee.SHORT, LibcFault::failSync),
                new Fault("fsync-error-follower", Targets.FOLLOWER, LIBC, Guarantee.SHORT, LibcFault::failSync),
                new LibcFault("slow-disk-leader", Targets.LEADER, Guarantee.SHORT, LibcFault::slowDisk),
                new LibcFault("slow-disk-follower", Targets.FOLLOWER, Guarantee.SILENT, LibcFault::slowDisk));
    }

    @Override
    public ClusterRequirements requirements() {
        return LIBC;
    }

    @Override
    public boolean movesClocks() {
        return name.startsWith(CLOCK);
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws InterruptedException {
        List<NodeProcess> chosen = targets.choose(cluster, random);
        try {
            chosen.forEach(node -> faults.record(node.id() + ": " + injection.inject(cluster.libc(), node, random)));
            FaultDuration.between(3_000, 10_000, random);
        } finally {
            chosen.forEach(cluster.libc()::heal);
            faults.record("removed the libc faults of " + Targets.names(chosen));
        }
        Restarts.requireRunning(chosen);
    }

    private static String jump(LibcInterposer libc, NodeProcess node, RandomGenerator random) {
        long millis = random.nextLong(-JUMP_MOST_MILLIS, JUMP_MOST_MILLIS);
        libc.setClock(node, millis);
        return "clock jumped by " + millis + " ms";
    }

    private static String drift(LibcInterposer libc, NodeProcess node, RandomGenerator random) {
        long partsPerMillion = random.nextLong(-DRIFT_MOST_PPM, DRIFT_MOST_PPM);
        libc.setDrift(node, partsPerMillion);
        return "clock drifts by " + partsPerMillion + " ppm";
    }

    /** Fails the next fsync of any file. If the node rightly survives that, an fsync of its log or store fails next. */
    private static void failSync(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        NodeProcess node = chosen.get(0);
        try {
            cluster.libc().failNextSync(node, SyncTarget.values());
            if (survivesFailedSync(node, cluster, faults)) {
                cluster.libc().failNextSync(node, SyncTarget.LOG_OR_STORE);
                awaitFailedSync(node, cluster, faults);
                Restarts.awaitFault(node, faults);
            }
            FaultDuration.between(500, 5_000, random);
        } finally {
            cluster.libc().heal(node);
            node.kill();
            node.start();
            faults.record("started " + node.id());
        }
    }

    /**
     * After a failed fsync of the log or the store, the content of the disk is unknown, so the node must exit. A file that is replaced atomically is
     * intact in its old or new version. After that failure, the node must either exit or be ready.
     */
    static boolean survivesFailedSync(NodeProcess node, ProcessCluster cluster, FaultLog faults) {
        if (awaitFailedSync(node, cluster, faults) == SyncTarget.LOG_OR_STORE
                || Await.tryUntil(SURVIVAL_TIME, () -> !node.isAlive())
                || !Await.tryUntil(SYNC_TIMEOUT, node.monitor()::isReady)) {
            Restarts.awaitFault(node, faults);
            return false;
        }
        faults.record(node.id() + " is still ready");
        return true;
    }

    private static SyncTarget awaitFailedSync(NodeProcess node, ProcessCluster cluster, FaultLog faults) {
        faults.record(node.id() + ": one fsync fails");
        Await.until(
                "node " + node.id() + " has nothing to fsync",
                SYNC_TIMEOUT,
                () -> cluster.libc().failedSync(node).isPresent());
        return cluster.libc().failedSync(node).orElseThrow();
    }

    private static String slowDisk(LibcInterposer libc, NodeProcess node, RandomGenerator random) {
        long millis = random.nextLong(50, 500);
        libc.setSyncDelay(node, millis);
        return "each fsync takes " + millis + " ms longer";
    }
}
