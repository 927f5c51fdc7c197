package io.stanchion.node.cluster;

import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.raft.RaftNode;
import java.util.function.Supplier;

/** Whether this node can serve clients, and if not, why. Thread-safe, except {@link #checkReplicaRunning}, which one thread calls. */
public final class HealthCheck {
    private static final long NOT_RUNNING_SECONDS_MAX = 10;

    private final boolean isStandalone;
    private final RaftNode raft;
    private final VoterAdmission membership;
    private final Quarantine quarantine;
    private final ClusterRebuilder rebuilder;
    private final Supplier<String> clientsReason;
    private final Supplier<String> publishRefusal;
    private final NodeEventListener events;
    private volatile boolean retiring;
    private long notRunningSeconds;

    /**
     * @param clientsReason a reason outside the replica why clients are not served; empty if there is none
     * @param publishRefusal why clients that are served can't publish; empty if they can
     */
    public HealthCheck(
            boolean isStandalone,
            RaftNode raft,
            VoterAdmission membership,
            Quarantine quarantine,
            ClusterRebuilder rebuilder,
            Supplier<String> clientsReason,
            Supplier<String> publishRefusal,
            NodeEventListener events) {
        this.isStandalone = isStandalone;
        this.raft = raft;
        this.membership = membership;
        this.quarantine = quarantine;
        this.rebuilder = rebuilder;
        this.clientsReason = clientsReason;
        this.publishRefusal = publishRefusal;
        this.events = events;
    }

    /** Reports this node as stopping from now on. */
    public void markStopping() {
        retiring = true;
    }

    /** Why this node cannot do everything that clients may ask for, in a few words; empty if it can. */
    public String notReadyReason() {
        String closed = closedReason();
        return closed.isEmpty() ? publishRefusal.get() : closed;
    }

    /**
     * Why this node should get no clients at all, in a few words; empty if it should. A full disk is no reason: only publishing is refused
     * then, and the acks of subscribers free disk space.
     */
    public String closedReason() {
        String quarantineReason = quarantine.reason();
        if (!retiring
                && !quarantineReason.isEmpty()
                && !isStandalone) { // a standalone node serves the data that it can read
            return "this node's data can't be trusted: " + quarantineReason;
        }
        String notReady = unreadyReason();
        return notReady.isEmpty() ? clientsReason.get() : notReady;
    }

    /**
     * Why requests of clients could not be answered now, in a few words; empty if they could. This says less than {@link #notReadyReason}:
     * a cluster whose disks are full refuses to publish, and must still accept subscribers, whose acks free disk space.
     */
    public String unreadyReason() {
        if (retiring) {
            return "stopping";
        }
        String advice = rebuilder.advice();
        String waiting = advice.isEmpty() ? membership.waitingFor() : advice;
        return waiting.isEmpty() ? raft.notReadyReason() : waiting;
    }

    /**
     * Why this replica may still lack something that was stored before this node started, in a few words; empty once it has everything. Later
     * this stays empty, although the replica may be a moment behind.
     */
    public String outdatedReason() {
        return raft.hasCaughtUp() ? "" : unreadyReason();
    }

    /** Why this node's data is quarantined or being rebuilt; empty if the data is intact. */
    public String quarantineReason() {
        String quarantineReason = quarantine.reason();
        return quarantineReason.isEmpty() ? membership.rebuildReason() : quarantineReason;
    }

    /** Exits the process when the replica has stopped unexpectedly, so that a supervisor can restart it. To be called once a second. */
    public void checkReplicaRunning() {
        if (raft.isRunning() || membership.isNonMember()) {
            notRunningSeconds = 0;
        } else if (++notRunningSeconds == NOT_RUNNING_SECONDS_MAX) {
            events.onFault(
                    "the replica has not been running for " + NOT_RUNNING_SECONDS_MAX + " s",
                    new IllegalStateException(raft.notReadyReason()));
        }
    }
}
