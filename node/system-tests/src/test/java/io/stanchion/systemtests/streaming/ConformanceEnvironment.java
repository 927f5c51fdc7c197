package io.stanchion.systemtests.streaming;

import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.systemtests.fixture.Topology;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A single node, a stable cluster and a cluster for failovers, with the same settings, each started when a test wants it first. Used by one test thread. */
final class ConformanceEnvironment implements AutoCloseable {
    private final List<String> settings;
    private @Nullable TestCluster single;
    private @Nullable TestCluster cluster;
    private @Nullable TestCluster failing;
    private @Nullable TestNode lost;

    ConformanceEnvironment(List<String> settings) {
        this.settings = settings;
    }

    /** The node whose gateway a client uses. In a cluster, all nodes run. */
    TestNode gateway(Topology topology) throws IOException {
        TestCluster nodes = nodes(topology);
        return switch (topology) {
            case SINGLE, LEADER -> nodes.awaitLeader();
            case FOLLOWER, LEADER_LOST -> nodes.awaitFollower();
        };
    }

    TestCluster nodes(Topology topology) throws IOException {
        return switch (topology) {
            case SINGLE -> single();
            case LEADER, FOLLOWER -> cluster();
            case LEADER_LOST -> failing();
        };
    }

    /** Loses the leader, if that is the way; returns when another one leads. It comes back before the next test. */
    void disturb(Topology topology) throws IOException {
        if (topology == Topology.LEADER_LOST) {
            TestCluster nodes = failing();
            lost = nodes.stopLeader();
            nodes.awaitLeader();
        }
    }

    private TestCluster single() throws IOException {
        if (single == null) {
            single = TestCluster.start(1, settings);
        }
        return single;
    }

    private TestCluster cluster() throws IOException {
        if (cluster == null) {
            cluster = TestCluster.start(3, settings);
        }
        return cluster;
    }

    private TestCluster failing() throws IOException {
        if (failing == null) {
            failing = TestCluster.start(3, settings, List.of(TestCluster.QUICK_FAILOVER));
        }
        return failing;
    }

    /** All nodes run again. */
    void mend() {
        if (lost != null && failing != null) {
            failing.restart(lost);
            lost = null;
        }
    }

    @Override
    public void close() throws IOException {
        try (TestCluster first = single;
                TestCluster second = cluster;
                TestCluster third = failing) {
            single = null;
            cluster = null;
            failing = null;
        }
    }
}
