package io.stanchion.node.server;

import io.stanchion.node.audit.AuditLog;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.raft.BatchingProposer;
import io.stanchion.raftsm.effect.Effect;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the client-facing components of role changes, in the order that they need, and logs each change in the words of
 * nats-streaming-server.
 */
final class RoleChangeNotifier implements ReplicaEventDispatcher.RoleObserver {
    private static final Logger log = LoggerFactory.getLogger(RoleChangeNotifier.class);

    private final StartupBanner lines;
    private final LeaderTermLifecycle leadership;
    private final BatchingProposer raftLog;
    private final NodeSqlDatabase database;
    private final StanFrontend access;
    private final AtomicBoolean isLeading = new AtomicBoolean();
    private volatile boolean isPromoted;
    private volatile boolean isOpen;
    private final AtomicBoolean hasNotifiedReady = new AtomicBoolean();
    private final AtomicLong leaderChanges = new AtomicLong();

    RoleChangeNotifier(StartupBanner lines, LeaderTermLifecycle leadership, LocalReplica replica, StanFrontend access) {
        this.lines = lines;
        this.leadership = leadership;
        this.raftLog = replica.log();
        this.database = replica.database();
        this.access = access;
    }

    @Override
    public void onLeaderReady(long term) {
        lines.onRecovered();
        isLeading.set(true);
        if (lines.isClustered()) {
            log.info("STREAM: server became leader, performing leader promotion actions");
            AuditLog.note("node " + lines.nodeId(), "was elected leader for term " + term);
        }
        database.onLeaderReady(term);
        leadership.onLeaderReady(term);
        raftLog.onLeaderChanged();
        access.onLeaderReady();
        if (lines.isClustered()) {
            log.info("STREAM: finished leader promotion actions");
        }
        lines.onRole(StandbyActivation.ACTIVE_LINE);
        isPromoted = true;
        notifyReady();
    }

    /** Called when the node starts accepting clients. */
    void onOpen() {
        isOpen = true;
        notifyReady();
    }

    /** Scripts wait for this line and connect at once, so the port must be open by then. The line is logged once per promotion. */
    private void notifyReady() {
        if (isOpen && isPromoted && hasNotifiedReady.compareAndSet(false, true)) {
            log.info("STREAM: Streaming Server is ready");
        }
    }

    @Override
    public void onEffects(long term, List<Effect> effects) {
        database.whenStored(() -> leadership.onEffects(term, effects));
    }

    @Override
    public void onNotLeader() {
        isPromoted = false;
        hasNotifiedReady.set(false);
        boolean wasLeading = isLeading.getAndSet(false) && lines.isClustered();
        if (wasLeading) {
            log.info("STREAM: server lost leadership, performing leader stepdown actions");
        }
        access.onNotLeader();
        leadership.onNotLeader();
        database.onNotLeader();
        if (wasLeading) {
            log.info("STREAM: finished leader stepdown actions");
            lines.onRole(StandbyActivation.STANDBY_LINE);
        }
    }

    @Override
    public void onLeaderChanged(String leaderNodeId) {
        if (lines.isClustered()) {
            log.info("STREAM: leader is {}", leaderNodeId.isEmpty() ? "unknown" : leaderNodeId);
        }
        if (!leaderNodeId.isEmpty()) {
            leaderChanges.incrementAndGet();
            if (lines.isClustered()) { // a single node has not replayed its log yet, and would report too few channels
                lines.onRecovered();
            }
            raftLog.onLeaderChanged();
        }
    }

    /** The number of leader changes, including elections of this node. */
    long leaderChanges() {
        return leaderChanges.get();
    }
}
