package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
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
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Changes the members of the cluster, or their addresses. */
final class MembershipChange {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The exit status of a node that was removed. */
    private static final int REMOVED = 5;

    private MembershipChange() {}

    static List<Nemesis> variants() {
        ClusterRequirements networks = ClusterRequirements.of(ClusterRequirements.Part.NETWORKS);
        return List.of(
                new Fault(
                        "removal-under-partition",
                        Targets.FOLLOWER,
                        networks,
                        Guarantee.SHORT,
                        MembershipChange::remove),
                new NewAddress());
    }

    private record NewAddress() implements Nemesis {
        @Override
        public String name() {
            return "new-address";
        }

        @Override
        public Guarantee guarantee() {
            return Guarantee.SHORT;
        }

        @Override
        public boolean changesCluster() {
            return true;
        }

        @Override
        public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults)
                throws IOException, InterruptedException {
            move(Targets.FOLLOWER.choose(cluster, random), cluster, random, faults);
        }
    }

    /**
     * Kills a node and restarts it at another address, perhaps with an empty disk. The configuration of the other nodes
     * keeps the old address. The node must then form a majority with one other node.
     */
    private static void move(List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        NodeProcess node = chosen.get(0);
        node.kill();
        faults.record("killed " + node.id());
        if (random.nextBoolean()) {
            Directories.delete(node.dataDirectory());
            faults.record("emptied " + node.id());
        }
        node.changePeerPorts();
        node.start();
        faults.record("started " + node.id() + " at " + node.peerAddress());
        NodeProcess other =
                cluster.followersOf(node).get(random.nextInt(cluster.nodes().size() - 1));
        Await.until(
                "the others don't find " + node.id() + " at " + node.peerAddress(),
                LIMIT,
                () -> cluster.runAdminCommand(other, "status").contains(node.peerAddress()));
        node.awaitReady(LIMIT);
        faults.record(node.id() + " is found");
        other.kill(); // an election now needs the vote of the node that has moved
        faults.record("killed " + other.id());
        FaultDuration.between(1_000, 4_000, random);
        other.start();
        faults.record("started " + other.id());
    }

    /**
     * Cuts a follower off, and removes it meanwhile. It exits when it learns of the removal, and is added again with an
     * empty directory. Its clients wait until it exits, and then reconnect to another node.
     */
    private static void remove(
            List<NodeProcess> chosen, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws InterruptedException, IOException {
        NodeProcess node = chosen.get(0);
        List<NodeProcess> others = cluster.followersOf(node);
        // The first command loads many classes. The next one must be quick, because clients of this node wait until it
        // is done.
        cluster.runAdminCommand(others.get(0), "status");
        try {
            cluster.networks().split(chosen, others);
            faults.record("cut " + node.id() + " from all peers");
            FaultDuration.between(200, 2_000, random);
            faults.record(lastLine(cluster.runAdminCommand(others.get(0), "remove", "--yes", node.id())));
            FaultDuration.between(200, 2_000, random);
        } finally {
            cluster.networks().heal();
            faults.record("healed the network");
        }
        int status = node.awaitTermination(LIMIT);
        faults.record(node.id() + " ended with status " + status);
        if (status != REMOVED) {
            throw new NodeException(
                    node.id() + " ended with status " + status + " after its removal: " + node.logTail());
        }
        Directories.delete(node.dataDirectory());
        node.start();
        Await.until(
                node.id() + " does not wait to be added",
                LIMIT,
                () -> node.monitor().health().contains("no member of the cluster yet"));
        faults.record(lastLine(cluster.runAdminCommand(others.get(0), "add", node.id() + "=" + node.peerAddress())));
    }

    private static String lastLine(String text) {
        return text.substring(text.lastIndexOf('\n') + 1);
    }
}
