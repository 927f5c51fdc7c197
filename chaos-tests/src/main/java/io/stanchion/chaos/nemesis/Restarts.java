package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.nemesis.model.FaultLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Handles nodes that have exited by themselves as an operator would: checks their last log lines, and restarts them.
 */
final class Restarts {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final int STARTS_MAX = 3;
    private static final int STATUS_NOT_STARTED = 1;
    private static final int STATUS_FAULT = 2;

    private Restarts() {}

    /** Fails if one of these nodes has exited, because the fault was no reason to exit. */
    static void requireRunning(List<NodeProcess> nodes) {
        for (NodeProcess node : nodes) {
            if (!node.isAlive()) {
                throw new NodeException("node " + node.id() + " ended by itself with status "
                        + node.awaitTermination(TIMEOUT) + ": " + node.logTail());
            }
        }
    }

    /** Restarts the nodes that have exited with the status for a fatal error. */
    static void startFaulty(List<NodeProcess> nodes, FaultLog faults) {
        for (NodeProcess node : nodes) {
            if (!node.isAlive()) {
                awaitFault(node, faults);
                node.start();
            }
        }
    }

    /** Expects the node to exit soon, with the status for a fatal error. */
    static void awaitFault(NodeProcess node, FaultLog faults) {
        int status = node.awaitTermination(FAULT_TIMEOUT);
        faults.record(node.id() + " ended with status " + status + ": " + node.logTail());
        if (status != STATUS_FAULT) {
            throw new NodeException("node " + node.id() + " ended with status " + status + " and not with "
                    + STATUS_FAULT + ": " + node.logTail());
        }
    }

    /**
     * Starts a node that must recover from any corruption by itself, with the help of its peers. Fails if the node
     * refuses to start.
     */
    static void startCorrupted(NodeProcess node, FaultLog faults) throws IOException {
        if (!tryStart(node, faults)) {
            throw new NodeException("node " + node.id() + " refuses to start: " + node.logTail());
        }
    }

    /**
     * Starts a node. If it refuses because it cannot identify its data, empties its directory, so that it recovers from
     * its peers.
     */
    static void startOrWipe(NodeProcess node, FaultLog faults) throws IOException {
        if (!tryStart(node, faults)) {
            Directories.delete(node.dataDirectory());
            node.start();
        }
    }

    /**
     * Returns false if the node refuses to start. A node that exits for another reason is restarted, as a supervisor
     * would do.
     */
    private static boolean tryStart(NodeProcess node, FaultLog faults) throws IOException {
        clearQuarantineHistory(node);
        for (int starts = 0; starts < STARTS_MAX; starts++) {
            node.start();
            Await.tryUntil(TIMEOUT, () -> !node.isAlive() || node.monitor().isReady());
            if (node.isAlive()) {
                faults.record(node.id() + " runs: " + node.monitor().health());
                return true;
            }
            int status = node.awaitTermination(TIMEOUT);
            faults.record(node.id() + " ended with status " + status + ": " + node.logTail());
            if (status == STATUS_NOT_STARTED) {
                return false;
            }
        }
        throw new NodeException("node " + node.id() + " ended again and again: " + node.logTail());
    }

    /**
     * A node that has quarantined its data twice within an hour refuses to do so again. Clearing the history simulates
     * a new disk.
     */
    static void clearQuarantineHistory(NodeProcess node) throws IOException {
        for (Path directory : Directories.find(node.dataDirectory(), "quarantined-")) {
            Directories.delete(directory);
        }
    }
}
