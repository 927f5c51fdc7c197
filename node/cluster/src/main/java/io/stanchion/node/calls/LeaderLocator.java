package io.stanchion.node.calls;

import io.stanchion.node.peer.MeshConnection;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that gets the calls. Guarded by the lock of its {@link LeaderCallForwarder}.
 *
 * <p>A node whose Raft connections are cut may still receive deliveries over the mesh. Without its acks, the leader would redeliver the messages,
 * or make dead letters of them. So while Raft knows no leader, the last known one is presumed to lead. If that node refuses or is not connected,
 * the next peer is tried.
 */
final class LeaderLocator {
    private final LeaderCallContext context;
    private String candidate = "";
    private long announcedTerm;

    /**
     * @param connection null for this node
     * @param isPresumed Raft does not name this node as the leader of the term. It gets only acks
     */
    record Destination(String nodeId, long term, @Nullable MeshConnection connection, boolean isPresumed) {
        /** Whether the calls that were sent to the other destination have gone the same way, to the same leader. */
        boolean hasPathOf(@Nullable Destination other) {
            return other != null
                    && nodeId.equals(other.nodeId)
                    && term == other.term
                    && Objects.equals(connection, other.connection);
        }
    }

    LeaderLocator(LeaderCallContext context) {
        this.context = context;
    }

    /** Returns null if no node that may lead is connected. */
    @Nullable
    Destination find() {
        String leader = context.leader().get();
        long term = context.term().getAsLong();
        boolean isPresumed = leader.isEmpty() || term < announcedTerm;
        if (!isPresumed) {
            candidate = leader;
        } else if (!isThisNode() && context.mesh().connection(candidate) == null) {
            presumeNextPeer();
        }
        MeshConnection connection = context.mesh().connection(candidate);
        return connection != null || isThisNode()
                ? new Destination(candidate, Math.max(term, announcedTerm), connection, isPresumed)
                : null;
    }

    private boolean isThisNode() {
        return candidate.equals(context.nodeId());
    }

    /** A leader has announced its term over the mesh, which may be faster than Raft. */
    void onAnnounced(String nodeId, long term) {
        if (term >= announcedTerm) {
            announcedTerm = term;
            candidate = nodeId;
        }
    }

    /** Has no effect while Raft names the leader. */
    void presumeNextPeer() {
        NavigableSet<String> peers = new TreeSet<>(context.mesh().connected());
        if (!peers.isEmpty()) {
            candidate = Objects.requireNonNullElse(peers.higher(candidate), peers.first());
        }
    }
}
