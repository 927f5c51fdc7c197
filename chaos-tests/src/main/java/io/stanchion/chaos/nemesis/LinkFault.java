package io.stanchion.chaos.nemesis;

import io.nats.client.Connection;
import io.stanchion.chaos.cluster.Await;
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
import io.stanchion.chaos.workload.Connections;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Faults for streaming clients that are connected to a real nats-server, which is linked to the cluster. One injection consists of several
 * outages. After each of them the links must come back, and one node must serve them.
 */
record LinkFault(String name, ClusterRequirements requirements, List<Outage> outages) implements Nemesis {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final long BETWEEN_MILLIS = 2_000;

    /** Breaks something, holds the fault, and heals it. */
    @FunctionalInterface
    interface Outage {
        void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception;
    }

    static List<Nemesis> variants() {
        return Stream.of(forRole("hub", Part.HUB), forRole("spoke", Part.SPOKE), forRole("route", Part.ROUTE))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Nemesis> forRole(String role, Part part) {
        ClusterRequirements needs = ClusterRequirements.of(part);
        return List.of(
                new LinkFault(
                        "link-" + role + "-network",
                        needs,
                        List.of(LinkFault::cutServing, LinkFault::stallServing, LinkFault::cutAll)),
                new LinkFault(
                        "link-" + role + "-node",
                        needs,
                        List.of(
                                LinkFault::pauseServingBriefly,
                                LinkFault::pauseServing,
                                LinkFault::pauseLeader,
                                LinkFault::killServing)),
                new LinkFault(
                        "link-" + role + "-server", needs, List.of(LinkFault::pauseServer, LinkFault::killServer)));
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
        for (Outage outage : outages) {
            outage.inject(cluster, random, faults);
            cluster.awaitReady(START_LIMIT);
            awaitAnswer(cluster);
            faults.record(FaultLog.LINKS_SERVED);
            FaultDuration.millis(BETWEEN_MILLIS);
        }
    }

    /** Every streaming service answers an empty connect request, and opens no session for it. */
    private static void awaitAnswer(ProcessCluster cluster) throws IOException, InterruptedException {
        Connection probe =
                Connections.open("probe", List.of(cluster.linked().server().url()));
        try {
            String discover = "_STAN.discover." + cluster.clusterId();
            if (!Await.tryUntil(LinkedServer.RECOVERY_LIMIT, () -> isAnswered(probe, discover))) {
                throw new NodeException("the links are back, but no node answers the clients behind them");
            }
        } finally {
            probe.close();
        }
    }

    private static boolean isAnswered(Connection probe, String subject) {
        try {
            return probe.request(subject, new byte[0], PROBE_TIMEOUT) != null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void cutServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        cut(List.of(cluster.awaitServingNode()), cluster, random, faults);
    }

    private static void cutAll(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        cut(cluster.nodes(), cluster, random, faults);
    }

    private static void cut(List<NodeProcess> nodes, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        List<TcpProxy> proxies =
                nodes.stream().map(node -> cluster.linked().proxyOf(node.id())).toList();
        try {
            faults.record("cut the link of " + Targets.names(nodes));
            proxies.forEach(TcpProxy::cut);
            FaultDuration.between(500, 4_000, random);
        } finally {
            proxies.forEach(TcpProxy::heal);
        }
    }

    /** What was held back arrives when the stall ends, possibly after the clients have continued over another link. */
    private static void stallServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        TcpProxy proxy = cluster.linked().proxyOf(serving.id());
        try {
            faults.record("stalled the link of " + serving.id());
            proxy.stall();
            FaultDuration.millis(beyondPingsMillis(random));
        } finally {
            proxy.heal();
        }
    }

    /**
     * The node resumes with requests in its socket that another node has served meanwhile. Its link is still open, and it has no reason to doubt
     * that it serves.
     */
    private static void pauseServingBriefly(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        pause(cluster.awaitServingNode(), random.nextLong(1_600, 1_900), faults);
    }

    private static void pauseServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        pause(cluster.awaitServingNode(), beyondPingsMillis(random), faults);
    }

    private static void pauseLeader(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        pause(Targets.LEADER.choose(cluster, random).get(0), beyondPingsMillis(random), faults);
    }

    private static void pause(NodeProcess node, long millis, FaultLog faults) throws InterruptedException {
        try {
            faults.record("SIGSTOP " + node.id());
            node.pause();
            FaultDuration.millis(millis);
        } finally {
            node.resume();
            faults.record("SIGCONT " + node.id());
        }
    }

    private static void killServing(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException {
        NodeProcess serving = cluster.awaitServingNode();
        try {
            faults.record("SIGKILL " + serving.id());
            serving.kill();
            FaultDuration.between(500, 3_000, random);
        } finally {
            serving.start();
        }
    }

    private static void pauseServer(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        ReferenceServer server = cluster.linked().server();
        try {
            faults.record("SIGSTOP nats-server");
            server.freeze();
            FaultDuration.millis(beyondPingsMillis(random));
        } finally {
            server.resume();
            faults.record("SIGCONT nats-server");
        }
    }

    private static void killServer(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        ReferenceServer server = cluster.linked().server();
        try {
            faults.record("SIGKILL nats-server");
            server.kill();
            FaultDuration.between(500, 3_000, random);
        } finally {
            server.restart();
        }
    }

    /** Long enough that the other side drops the link and dials again. */
    private static long beyondPingsMillis(RandomGenerator random) {
        return random.nextLong(5_500, 7_000);
    }
}
