package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterRequirements.Part;
import io.stanchion.chaos.cluster.LinkedServer;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.ServiceProbe;
import io.stanchion.testkit.ProxiedLinks;
import io.stanchion.testkit.ReferenceServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Faults for streaming clients that are connected to a real nats-server, which is linked to the cluster. One injection has several steps.
 *
 * <p>Requests may be lost only in an outage, which ends as soon as a node answers again. A fault of one node is held beyond that moment. So
 * another node must take over, and the return of the faulty node must cost no request.
 */
record LinkFault(String name, ClusterRequirements requirements, List<Step> steps) implements Nemesis {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final long BETWEEN_MILLIS = 2_000;

    /** After this time, the other side has dropped a silent link. */
    private static final long BEYOND_PINGS_MILLIS = 5_500;

    /** Leaves time to dial again, and still keeps the outage below the longest allowed pause. */
    private static final long REDIAL_MILLIS = 7_000;

    /** The other side keeps a link that is silent for this long. */
    private static final long WITHIN_PINGS_MILLIS = 1_500;

    /** Breaks something, holds the fault, and heals it. */
    @FunctionalInterface
    interface Step {
        void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception;
    }

    static List<Nemesis> variants() {
        return Stream.of(
                        ofKind("hub", Part.HUB),
                        ofKind("spoke", Part.SPOKE),
                        ofKind("gateway", Part.SUPER_CLUSTER),
                        ofKind("route", Part.ROUTE))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Nemesis> ofKind(String kind, Part part) {
        ClusterRequirements needs = ClusterRequirements.of(part);
        return List.of(
                new LinkFault(
                        "link-" + kind + "-network",
                        needs,
                        List.of(LinkFault::cutServing, LinkFault::stallServing, LinkFault::cutAll)),
                new LinkFault(
                        "link-" + kind + "-node",
                        needs,
                        List.of(
                                LinkFault::pauseServingBriefly,
                                LinkFault::pauseServing,
                                LinkFault::pauseLeader,
                                LinkFault::killServing)),
                new LinkFault(
                        "link-" + kind + "-server", needs, List.of(LinkFault::pauseServer, LinkFault::killServer)));
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.BEHIND_LINK;
    }

    /** A node cannot tell a stalled link from a client that does not acknowledge. */
    @Override
    public boolean stallsClients() {
        return true;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception {
        for (Step step : steps) {
            step.inject(cluster, random, faults);
            cluster.awaitReady(START_LIMIT);
            endOutage(cluster, faults);
            FaultDuration.millis(BETWEEN_MILLIS);
        }
    }

    /**
     * Waits until a node answers the clients behind the links, and records that.
     *
     * @throws NodeException if no node answers
     */
    private static void endOutage(ProcessCluster cluster, FaultLog faults) throws IOException, InterruptedException {
        if (!tryEndOutage(cluster, faults, LinkedServer.RECOVERY_LIMIT)) {
            throw new NodeException("no node has answered the clients behind the links for "
                    + LinkedServer.RECOVERY_LIMIT.toSeconds() + " s");
        }
    }

    private static boolean tryEndOutage(ProcessCluster cluster, FaultLog faults, Duration limit)
            throws IOException, InterruptedException {
        boolean isServed = ServiceProbe.tryAwaitAnswer(cluster.linked().server().url(), cluster.clusterId(), limit);
        if (isServed) {
            faults.record(FaultLog.LINKS_SERVED);
        }
        return isServed;
    }

    /**
     * Holds a fault that silences the serving node, until another node has served for a while. If nats-server chooses the node, it may dial the
     * silent one again and again, so the fault then ends without a failover.
     */
    private static void holdSilence(ProcessCluster cluster, FaultLog faults, long dialMillisMax, long servedMillis)
            throws IOException, InterruptedException {
        if (cluster.linked().kind().hasServingNode()) {
            endOutage(cluster, faults);
        } else if (!tryEndOutage(cluster, faults, Duration.ofMillis(dialMillisMax))) {
            return;
        }
        FaultDuration.millis(servedMillis);
    }

    private static void cutServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        ProxiedLinks links = cluster.linked().links();
        try {
            faults.record(FaultLog.OUTAGE + "cut the links of " + serving.id());
            links.cut(cluster.nodes().indexOf(serving));
            endOutage(cluster, faults);
            FaultDuration.between(500, 4_000, random);
        } finally {
            links.healAll();
            faults.record("healed the links");
        }
    }

    private static void cutAll(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        ProxiedLinks links = cluster.linked().links();
        try {
            faults.record(FaultLog.OUTAGE + "cut all links");
            links.cutAll();
            FaultDuration.between(500, 4_000, random);
        } finally {
            links.healAll();
            faults.record("healed the links");
        }
    }

    /** What was held back arrives when the stall ends, after the clients have continued over another link. */
    private static void stallServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        ProxiedLinks links = cluster.linked().links();
        try {
            faults.record(FaultLog.OUTAGE + "stalled the links of " + serving.id());
            links.stall(cluster.nodes().indexOf(serving));
            holdSilence(cluster, faults, REDIAL_MILLIS, random.nextLong(500, 2_000));
        } finally {
            links.healAll();
            faults.record("healed the links");
        }
    }

    /**
     * The node resumes with requests in its socket that another node has served meanwhile. Its link is still open, and it has no reason to doubt
     * that it serves.
     */
    private static void pauseServingBriefly(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        pauseServing(cluster, faults, WITHIN_PINGS_MILLIS, random.nextLong(300, 600));
    }

    private static void pauseServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        long servedMillis =
                cluster.linked().kind().hasServingNode() ? BEYOND_PINGS_MILLIS : random.nextLong(500, 2_000);
        pauseServing(cluster, faults, REDIAL_MILLIS, servedMillis);
    }

    private static void pauseServing(ProcessCluster cluster, FaultLog faults, long dialMillisMax, long servedMillis)
            throws IOException, InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        try {
            faults.record(FaultLog.OUTAGE + "SIGSTOP " + serving.id());
            serving.pause();
            holdSilence(cluster, faults, dialMillisMax, servedMillis);
        } finally {
            serving.resume();
            faults.record("SIGCONT " + serving.id());
        }
    }

    /** An election is no outage, unless the leader is the serving node. */
    private static void pauseLeader(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess leader = Targets.LEADER.choose(cluster, random).get(0);
        if (leader.equals(cluster.awaitServingNode())) {
            pauseServing(cluster, random, faults);
            return;
        }
        try {
            faults.record("SIGSTOP " + leader.id());
            leader.pause();
            FaultDuration.millis(BEYOND_PINGS_MILLIS);
        } finally {
            leader.resume();
            faults.record("SIGCONT " + leader.id());
        }
    }

    private static void killServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        try {
            faults.record(FaultLog.OUTAGE + "SIGKILL " + serving.id());
            serving.kill();
            endOutage(cluster, faults);
            FaultDuration.between(0, 2_000, random);
        } finally {
            serving.start();
            faults.record("started " + serving.id());
        }
    }

    private static void pauseServer(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        ReferenceServer server = cluster.linked().server();
        try {
            faults.record(FaultLog.OUTAGE + "SIGSTOP nats-server");
            server.freeze();
            FaultDuration.millis(BEYOND_PINGS_MILLIS);
        } finally {
            server.resume();
            faults.record("SIGCONT nats-server");
        }
    }

    private static void killServer(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        ReferenceServer server = cluster.linked().server();
        try {
            faults.record(FaultLog.OUTAGE + "SIGKILL nats-server");
            server.kill();
            FaultDuration.between(500, 3_000, random);
        } finally {
            server.restart();
            faults.record("started nats-server");
        }
    }
}
