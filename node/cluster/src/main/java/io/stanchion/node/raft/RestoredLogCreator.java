package io.stanchion.node.raft;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.raftsm.ratis.ReplicaSetup;
import io.stanchion.raftsm.ratis.RoleListener;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.ratis.WallClocks;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Raft log for a database that was restored from a backup. The log continues where the database ends, and its first entry says
 * that this node is the only member. Other nodes are added later, and copy the data from this one: nodes without data that could vote could
 * elect one of themselves, and the restored data would be lost.
 */
public final class RestoredLogCreator {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 20;

    private RestoredLogCreator() {}

    /**
     * Runs a Raft server until the first entry is on disk.
     *
     * @param data holds the restored database and no log
     * @param settings with this node as the only voter
     * @param end the last entry in the database
     * @param lastTerm an earlier term of the cluster; the restored one gets later terms
     */
    public static void begin(
            DataDirectory data,
            RaftSettings settings,
            PeerTls tls,
            Encryption encryption,
            LogPosition end,
            long lastTerm)
            throws IOException, InterruptedException {
        // Terms must grow, because the database remembers proposals of earlier ones.
        data.log().skipToTerm(Math.max(lastTerm, end.term()));
        Listener listener = new Listener();
        StanchionStateMachine machine = new StanchionStateMachine(new ReplicaSetup(
                data.root(),
                StoreSettings.defaults(),
                LogBudget.defaults(),
                encryption,
                () -> WallClocks.ofSingleNode(Instant.now()),
                System::nanoTime,
                listener,
                (nodeId, atLeastIndex, target) -> {
                    throw new IOException("there is no other node");
                },
                () -> false,
                () -> {}));
        try (RaftNode raft = new RaftNode(
                settings,
                data,
                machine,
                nodeId -> NodeStats.UNKNOWN,
                tls,
                new MemoryPlan(MemoryPlan.FULL_SIZE_BYTES))) {
            raft.start(true, loss -> listener.onFault(String.valueOf(loss.getMessage()), loss));
            long deadline = System.nanoTime() + TIMEOUT_NANOS;
            while (!raft.isLeaderReady() || !raft.isGroupCommitted() || raft.appliedIndex() <= end.index()) {
                if (!listener.fault.isEmpty() || System.nanoTime() - deadline > 0) {
                    throw new IOException("the restored data cannot be used: "
                            + (listener.fault.isEmpty() ? "its log does not begin" : listener.fault));
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** No clients are served yet, so only faults matter. */
    private static final class Listener implements RoleListener {
        private volatile String fault = "";

        @Override
        public void onLeaderReady(long term) {}

        @Override
        public void onEffects(long term, List<Effect> effects) {}

        @Override
        public void onNotLeader() {}

        @Override
        public void onLeaderChanged(String leaderNodeId) {}

        @Override
        public void onReplicaEvent(ReplicaEvent replicaEvent) {}

        @Override
        public void onMembersChanged() {}

        @Override
        public void onOpened(long index, boolean isInstalled) {}

        @Override
        public void onCorruption(String what, @Nullable Throwable cause) {
            fault = what;
        }

        @Override
        public void onFault(String what, @Nullable Throwable cause) {
            fault = what;
        }
    }
}
