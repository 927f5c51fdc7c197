package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.HostCommand;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.workload.StreamingSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A minority is dead, and nodes of the majority restart with intact disks. The majority must serve without the dead nodes. Those start only
 * after it has committed entries of a new term, so they cannot bring back a message that the majority has lost.
 */
record DeadMinority(String name, int nodes, int deadNodes, Restart restart) implements Nemesis {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    enum Restart {
        /** All nodes lose power together. */
        POWER_CUT,
        /** One more node loses power. */
        RESET,
        /** One more node stops, and starts on a copy of its directory. */
        COPY,
        /** One more node stops, and starts after {@code chown -R}. */
        CHOWN
    }

    static List<Nemesis> variants() {
        return List.of(
                new DeadMinority("one-dead-and-reset", 3, 1, Restart.RESET),
                new DeadMinority("one-dead-and-copy", 3, 1, Restart.COPY),
                new DeadMinority("two-of-three-return", 3, 1, Restart.POWER_CUT),
                new DeadMinority("two-dead-and-reset", 5, 2, Restart.RESET),
                new DeadMinority("two-dead-and-chown", 5, 2, Restart.CHOWN),
                new DeadMinority("three-of-five-return", 5, 2, Restart.POWER_CUT),
                new DeadMinority("four-of-five-return", 5, 1, Restart.POWER_CUT));
    }

    @Override
    public ClusterRequirements requirements() {
        return PowerCut.REQUIREMENTS.ofSize(nodes);
    }

    @Override
    public Guarantee guarantee() {
        return Guarantee.LONG;
    }

    @Override
    public void inject(ProcessCluster cluster, RandomGenerator random, FaultLog faults) throws Exception {
        List<NodeProcess> all = Targets.ALL.choose(cluster, random);
        List<NodeProcess> dead = all.subList(0, deadNodes);
        List<NodeProcess> majority = all.subList(deadNodes, all.size());
        try {
            if (restart == Restart.POWER_CUT) {
                PowerCut.reboot(all, cluster, random, faults);
            } else {
                faults.record("SIGKILL " + Targets.names(dead));
                dead.forEach(NodeProcess::kill);
                FaultDuration.between(2_000, 4_000, random); // the majority acknowledges messages that only it has
                stop(majority.get(0), cluster, random, faults);
            }
            startIfDown(majority);
            faults.record("started all but " + Targets.names(dead));
            requireService(majority, cluster);
            faults.record(Targets.names(majority) + " serve");
        } finally {
            startIfDown(all);
            faults.record("started all");
        }
    }

    private void stop(NodeProcess node, ProcessCluster cluster, RandomGenerator random, FaultLog faults)
            throws IOException, InterruptedException {
        if (restart == Restart.RESET) {
            PowerCut.reboot(List.of(node), cluster, random, faults);
            return;
        }
        faults.record("SIGTERM " + node.id());
        node.terminate(LIMIT);
        Path data = node.dataDirectory();
        if (restart == Restart.COPY) {
            Path copy = data.resolveSibling("copy");
            HostCommand.run("cp", "-a", data.toString(), copy.toString());
            Directories.delete(data);
            Directories.move(copy, data);
        } else {
            HostCommand.run("chown", "-R", "--reference=" + data, data.toString());
        }
        HostCommand.run("sync", "-f", data.toString()); // or the next power cut would damage the copy
    }

    private static void startIfDown(List<NodeProcess> nodes) {
        nodes.stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
    }

    /** Opens a session through each node, because that needs a committed entry. */
    private static void requireService(List<NodeProcess> majority, ProcessCluster cluster) throws InterruptedException {
        BooleanSupplier isOver = Await.deadline(LIMIT);
        Await.tryUntil(
                LIMIT, () -> majority.stream().allMatch(node -> node.monitor().isReady()));
        for (NodeProcess node : majority) {
            try {
                List<String> url = cluster.urlsFrom(node).subList(0, 1);
                StreamingSession.open(cluster.clusterId(), "probe-" + node.id(), url, LIMIT)
                        .close();
            } catch (IOException e) {
                throw notServing(node, e.toString());
            }
            if (isOver.getAsBoolean()) {
                throw notServing(node, "it answered later");
            }
        }
    }

    private static NodeException notServing(NodeProcess node, String reason) {
        return new NodeException(
                "node " + node.id() + " of an intact majority did not serve within " + LIMIT.toSeconds() + " s: "
                        + reason + "; its health: " + node.monitor().health());
    }
}
