package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterRequirements.Part;
import io.stanchion.chaos.cluster.NodeNetworks.LinkImpairment;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.thread.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * Makes the followers too slow for the default election timeouts, and kills the leader. They must elect a leader and apply its entries while
 * they are still slow. Afterwards, they must return to the configured timeouts.
 */
record Overload(String name, ClusterRequirements requirements, Slowness slowness) implements Nemesis {
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(60);
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(2);

    /** A node logs this when it has applied an entry of its term. Its monitoring port may be too slow to ask. */
    private static final List<String> LEADING = List.of("STREAM: leading, term=");

    private static final long SYNC_MILLIS = 700;
    private static final long ONE_WAY_MILLIS = 400;
    private static final long THROTTLED_MILLIS = 850;
    private static final long RUNNING_MILLIS = 150;

    /** Slows the nodes down until the result is closed. */
    interface Slowness {
        AutoCloseable begin(List<NodeProcess> nodes, ProcessCluster cluster);
    }

    static List<Nemesis> variants() {
        return List.of(
                new Overload("overload-disk", ClusterRequirements.of(Part.LIBC), Overload::delaySyncs),
                new Overload("overload-cpu", ClusterRequirements.PLAIN, (nodes, cluster) -> throttle(nodes)),
                new Overload("overload-network", ClusterRequirements.of(Part.LOSSY_LINKS), Overload::delayPackets));
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.LONG;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception {
        NodeProcess leader = cluster.awaitLeader(ELECTION_LIMIT);
        List<NodeProcess> others = cluster.followersOf(leader);
        faults.record("slowing down " + Targets.names(others) + ", and killing " + leader.id());
        try (AutoCloseable unused = slowness.begin(others, cluster)) {
            List<LogMark> logs = others.stream().map(LogMark::of).toList();
            leader.kill();
            Await.until(
                    "no slow node began to lead",
                    ELECTION_LIMIT,
                    () -> logs.stream().anyMatch(log -> log.hasOneOf(LEADING)));
            faults.record("a slow node leads");
            FaultDuration.between(3_000, 10_000, random);
        } finally {
            leader.kill();
            leader.start();
            faults.record("ended the overload, and started " + leader.id());
        }
        Restarts.requireRunning(others);
        Await.until(
                "the election timeouts stayed raised",
                RECOVERY_LIMIT,
                () -> others.stream()
                        .allMatch(node -> node.monitor()
                                        .metric("stanchion_raft_election_backoff")
                                        .orElse(0)
                                == 1));
    }

    private static AutoCloseable delaySyncs(List<NodeProcess> nodes, ProcessCluster cluster) {
        nodes.forEach(node -> cluster.libc().setSyncDelay(node, SYNC_MILLIS));
        return () -> nodes.forEach(cluster.libc()::heal);
    }

    /** A packet between two nodes passes the links of both. */
    private static AutoCloseable delayPackets(List<NodeProcess> nodes, ProcessCluster cluster) {
        nodes.forEach(node -> cluster.networks().degrade(node, new LinkImpairment(ONE_WAY_MILLIS / 2, 0, 0, 0)));
        return cluster.networks()::heal;
    }

    /** Simulates a CPU quota that the nodes share, with a period of one second. */
    private static AutoCloseable throttle(List<NodeProcess> nodes) {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Void> throttling = new FutureTask<>(() -> {
            while (!isOver.get()) {
                Pause.throttleOnce(nodes, THROTTLED_MILLIS, RUNNING_MILLIS);
            }
            return null;
        });
        Threads.startDaemon("cpu-quota", throttling);
        return () -> {
            isOver.set(true);
            throttling.get();
        };
    }
}
