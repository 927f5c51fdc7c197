package io.stanchion.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.workload.LogFiller;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;

/** The steps of an upgrade under load. Each step goes into the history of the round. */
record Operator(ProcessCluster cluster, FaultLog faults) {
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** Each combination of builds serves at least this many publishes of the load. */
    private static final int PUBLISHES_PER_STEP = 200;

    /** Afterwards, earlier data is only in the database of each node. */
    void purgeLog() throws IOException, InterruptedException {
        faults.record("filling the log");
        LogFiller.publish(cluster.clusterId(), cluster.urlsFrom(cluster.nodes().get(0)), LogFiller.PURGE_BYTES);
        for (NodeProcess node : cluster.nodes()) {
            waitFor("a purged log")
                    .untilAsserted(() -> assertThat(Directories.files(node.dataDirectory()))
                            .map(file -> file.getFileName().toString())
                            .anyMatch(file -> file.startsWith("log_"))
                            .noneMatch(file -> file.startsWith("log_0-")));
        }
    }

    void restart(NodeProcess node, Build build) {
        stop(node);
        start(node, build);
    }

    void stop(NodeProcess node) {
        faults.record("SIGTERM " + node.id());
        assertThat(node.terminate(LIMIT)).as(node::logTail).isZero();
    }

    void kill(NodeProcess node) {
        faults.record("SIGKILL " + node.id());
        node.kill();
    }

    void start(NodeProcess node, Build build) {
        faults.record("starting " + node.id() + " with " + build.name());
        build.start(node, LIMIT);
    }

    /** Returns when this node has led for a part of the load, and all replicas were found equal since the call. */
    void serveWithLeader(NodeProcess node, Build build) {
        build.assertRuns(node);
        long compared = cluster.nodes().stream()
                .mapToLong(each -> each.monitor().equalIndex())
                .max()
                .orElseThrow();
        waitFor("leadership of " + node.id()).until(() -> tryLead(node));
        faults.record(node.id() + " has led with " + build.name());
        waitFor("equal replicas")
                .until(() ->
                        cluster.nodes().stream().allMatch(each -> each.monitor().equalIndex() > compared));
    }

    private boolean tryLead(NodeProcess node) {
        if (!cluster.tryTransferLeadership(node, faults::record)) {
            return false;
        }
        awaitPublishes();
        return node.monitor().isLeader();
    }

    /** Returns when this member of a fault-tolerance group has served a part of the load. */
    void serveWithActive(NodeProcess node, Build build) {
        waitFor("a takeover by " + node.id())
                .until(() -> !node.isAlive() || node.monitor().isReady());
        assertThat(node.isAlive()).as(node::logTail).isTrue();
        build.assertRuns(node);
        awaitPublishes();
        assertThat(cluster.awaitActive(cluster.nodes(), LIMIT)).isSameAs(node);
        faults.record(node.id() + " has served with " + build.name());
    }

    private void awaitPublishes() {
        long before = publishes();
        waitFor("publishes of the load").until(() -> publishes() >= before + PUBLISHES_PER_STEP);
    }

    private long publishes() {
        return cluster.nodes().stream()
                .filter(NodeProcess::isAlive)
                .map(node -> waitFor("an answer of " + node.id()).until(node.monitor()::tryServer, Objects::nonNull))
                .mapToLong(server -> server.path("in_msgs").asLong())
                .sum();
    }

    private static ConditionFactory waitFor(String what) {
        return await(what)
                .atMost(LIMIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200));
    }
}
