package io.stanchion.node.calls;

import io.stanchion.gateway.core.Timers;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.peer.MeshConnection;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What both ends of a call need from their node. All of it is thread-safe.
 *
 * @param leader the node ID of the leader; empty if none is known
 * @param term the highest Raft term that this node has seen
 * @param isQuorum whether these nodes are a majority of the voters
 * @param appliedIndex the last log entry whose streams this node listens on
 * @param announceCommit sends the commit index to the followers now
 */
public record LeaderCallContext(
        String nodeId,
        LeaderCallTransport mesh,
        Supplier<String> leader,
        LongSupplier term,
        Predicate<Set<String>> isQuorum,
        LongSupplier appliedIndex,
        Runnable announceCommit,
        Timers timers,
        LongSupplier nanoTime,
        MemoryPlan memory) {

    public LimitCounters limitCounters() {
        return memory.limitCounters();
    }

    /** Whether a node reads its frames: this node, or a peer that is neither silent nor far behind. */
    boolean isWritable(String node) {
        if (node.equals(nodeId)) {
            return true;
        }
        MeshConnection connection = mesh.connection(node);
        return connection != null && connection.outgoing().isWritable();
    }

    long nanos() {
        return nanoTime.getAsLong();
    }
}
