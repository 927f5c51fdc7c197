package io.stanchion.node.cluster;

import io.stanchion.node.cluster.discovery.Discovery;
import io.stanchion.node.storage.DataDirectory;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The steps of a start in which a node without a list of peers waits for {@link Discovery}. Owned by the thread that starts the node. */
final class AutoJoin {
    private final Discovery discovery;
    private final DataDirectory data;
    private final BooleanSupplier stopped;
    private final Consumer<String> progress;

    /** One attempt. Returns what the node waits for, in a few words; empty if it has succeeded. */
    interface Step {
        String attempt() throws IOException;
    }

    /** @param progress receives what this node waits for, and an empty text at the end */
    AutoJoin(Discovery discovery, DataDirectory data, BooleanSupplier stopped, Consumer<String> progress) {
        this.discovery = discovery;
        this.data = data;
        this.stopped = stopped;
        this.progress = progress;
    }

    boolean hasCluster() {
        return discovery.hasCluster();
    }

    /** Blocks until this node has chosen a cluster or founded one. Returns whether it is the founder. */
    boolean search() throws IOException, InterruptedException {
        repeat(discovery::search);
        return data.stage() == DataDirectory.Stage.NEW;
    }

    /** Blocks until the only member of a cluster has looked for another cluster. */
    void resumeAlone() throws IOException, InterruptedException {
        repeat(() -> discovery.mayResumeAlone() ? "" : "looking for other nodes");
    }

    /**
     * Blocks until this node is a member, and the cluster has the expected size. Before that, an acknowledged message would be on fewer disks
     * than the operator has planned.
     *
     * @param joining makes this node a member
     */
    void awaitMembers(Step joining) throws IOException, InterruptedException {
        repeat(() -> {
            String obstacle = joining.attempt();
            int expected = discovery.nodesExpected();
            return !obstacle.isEmpty() || discovery.committedMembers() >= expected
                    ? obstacle
                    : "waiting until the new cluster has a leader and " + expected + " member(s)";
        });
    }

    private void repeat(Step step) throws IOException, InterruptedException {
        for (String obstacle = step.attempt(); !obstacle.isEmpty(); obstacle = step.attempt()) {
            if (stopped.getAsBoolean()) {
                throw new InterruptedException("stopped while waiting for other nodes");
            }
            progress.accept(obstacle);
            TimeUnit.MILLISECONDS.sleep(PeerProbe.RETRY_MILLIS);
        }
        progress.accept("");
    }
}
