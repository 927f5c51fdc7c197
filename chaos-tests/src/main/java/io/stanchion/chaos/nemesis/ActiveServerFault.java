package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Faults of the active server of a fault-tolerance group, which has two standbys on the same data directory. No server accepts clients
 * during a takeover, so clients may see errors. The faults check the time of the takeover, and that only one server is active.
 */
final class ActiveServerFault {
    private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(20);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
    private static final String GROUP_LOCK = "ft-lock";

    /** Those of the data directory, of RocksDB, and of Ratis. */
    private static final List<String> OTHER_LOCKS = List.of("lock", "LOCK", "in_use.lock");

    private ActiveServerFault() {}

    static List<Nemesis> variants() {
        return List.of(
                fault("ft-kill-active", ActiveServerFault::kill),
                fault("ft-stop-active", ActiveServerFault::stop),
                fault("ft-pause-active", ActiveServerFault::pause),
                fault("ft-lost-lock", ActiveServerFault::loseLocks));
    }

    private static Nemesis fault(String name, Fault.Injection injection) {
        return new Fault(
                name,
                Targets.ACTIVE,
                ClusterRequirements.of(ClusterRequirements.Part.SHARED_STORE),
                Guarantee.LONG,
                injection);
    }

    private static void kill(List<NodeProcess> chosen, ProcessCluster group, RandomGenerator random, FaultLog faults) {
        NodeProcess active = chosen.get(0);
        faults.record("SIGKILL " + active.id());
        active.kill();
        awaitTakeover(active, group, faults);
        active.start();
    }

    private static void stop(List<NodeProcess> chosen, ProcessCluster group, RandomGenerator random, FaultLog faults) {
        NodeProcess active = chosen.get(0);
        faults.record("SIGTERM " + active.id());
        int status = active.terminate(STOP_LIMIT);
        if (status != 0) {
            throw new NodeException("node " + active.id() + " ended with status " + status + ": " + active.logTail());
        }
        awaitTakeover(active, group, faults);
        active.start();
    }

    /** The frozen server keeps its locks, so no standby may take over. */
    private static void pause(List<NodeProcess> chosen, ProcessCluster group, RandomGenerator random, FaultLog faults) {
        NodeProcess active = chosen.get(0);
        List<NodeProcess> standbys = group.followersOf(active);
        faults.record("SIGSTOP " + active.id());
        active.pause();
        try {
            if (Await.tryUntil(
                    Duration.ofMillis(random.nextLong(1_000, 10_000)),
                    () -> standbys.stream().anyMatch(node -> node.monitor().isActive()))) {
                throw new NodeException("a standby became active beside the frozen server " + active.id());
            }
        } finally {
            active.resume();
            faults.record("SIGCONT " + active.id());
        }
    }

    /**
     * An NFS server takes all locks from a frozen machine. Deleting the lock files has the same effect. The old server continues during the
     * takeover or after it, and must exit.
     */
    private static void loseLocks(
            List<NodeProcess> chosen, ProcessCluster group, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess active = chosen.get(0);
        faults.record("SIGSTOP " + active.id() + ", which loses its file locks");
        active.pause();
        try (Stream<Path> files = Files.walk(active.dataDirectory())) {
            for (Path lock : files.filter(file -> OTHER_LOCKS.contains(String.valueOf(file.getFileName())))
                    .toList()) {
                Files.delete(lock);
            }
            Files.delete(active.dataDirectory().resolve(GROUP_LOCK));
            FaultDuration.between(300, 4_000, random);
        } finally {
            active.resume();
            faults.record("SIGCONT " + active.id());
        }
        Restarts.awaitFault(active, faults);
        awaitTakeover(active, group, faults);
        active.start();
    }

    private static void awaitTakeover(NodeProcess former, ProcessCluster group, FaultLog faults) {
        faults.record(
                group.awaitActive(group.followersOf(former), TAKEOVER_LIMIT).id() + " has taken over");
    }
}
