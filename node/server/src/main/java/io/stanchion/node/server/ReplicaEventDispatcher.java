package io.stanchion.node.server;

import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.RaftLogWatermarks;
import io.stanchion.node.storage.RefusedCommands;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.ratis.RoleListener;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the events of the state machine.
 *
 * <p>The components of a node need the state machine, and the state machine reports to them. This class breaks that dependency cycle: the
 * state machine is built first and reports to this object, and the other components register as observers when they are built. The state
 * machine reports nothing before the Raft server starts, which happens after all components are built.
 */
final class ReplicaEventDispatcher implements RoleListener {
    private final List<RoleObserver> roleWatchers = new CopyOnWriteArrayList<>();
    private final List<DataObserver> dataWatchers = new CopyOnWriteArrayList<>();
    private final List<Runnable> applyWatchers = new CopyOnWriteArrayList<>();
    private final Runnable writeGuard;
    private final RaftLogWatermarks marks;
    private final RefusedCommands refused;

    /** Null if JetStream is off. It learns of a term before the term begins, so that it can still change the leader's settings. */
    private volatile @Nullable JetStreamNode jetStream;

    /** The term of the entry that is being applied. Owned by the apply thread. */
    private long entryTerm;

    /** Receives leadership changes and the effects that the leader must perform. The threads are those of {@link RoleListener}. */
    interface RoleObserver {
        void onLeaderReady(long term);

        void onEffects(long term, List<Effect> effects);

        void onNotLeader();

        void onLeaderChanged(String leaderNodeId);
    }

    /** Receives events about this replica's data and its faults. The threads are those of {@link RoleListener}. */
    interface DataObserver {
        void onOpened(long index, boolean isInstalled) throws IOException;

        void onReplicaEvent(ReplicaEvent replicaEvent);

        void onMembersChanged();

        /** Enough entries were applied since the last snapshot to take another. */
        void onSnapshotDue();

        void onCorruption(String what, Throwable cause);

        void onFault(String what, Throwable cause);
    }

    void register(JetStreamNode jetStream) {
        this.jetStream = jetStream;
    }

    /** @param writeGuard see {@link RoleListener#beforeWrite} */
    ReplicaEventDispatcher(Runnable writeGuard, DataDirectory data) {
        this.marks = data.marks();
        this.refused = data.refusedCommands();
        this.writeGuard = writeGuard;
    }

    void register(RoleObserver watcher) {
        roleWatchers.add(watcher);
    }

    void register(DataObserver watcher) {
        dataWatchers.add(watcher);
    }

    /** @param watcher must not block; see {@link RoleListener#onApplied} */
    void afterEachEntry(Runnable watcher) {
        applyWatchers.add(watcher);
    }

    @Override
    public void onLeaderReady(long term) {
        tellJetStream(node -> node.onLeaderReady(term));
        roleWatchers.forEach(watcher -> watcher.onLeaderReady(term));
    }

    @Override
    public void onEffects(long term, List<Effect> effects) {
        roleWatchers.forEach(watcher -> watcher.onEffects(term, effects));
    }

    @Override
    public void onNotLeader() {
        tellJetStream(JetStreamNode::onNotLeader);
        roleWatchers.forEach(RoleObserver::onNotLeader);
    }

    @Override
    public void onLeaderChanged(String leaderNodeId) {
        tellJetStream(JetStreamNode::resendCalls);
        roleWatchers.forEach(watcher -> watcher.onLeaderChanged(leaderNodeId));
    }

    @Override
    public void onReplicaEvent(ReplicaEvent replicaEvent) {
        tellJetStream(node -> node.onReplicaEvent(replicaEvent, entryTerm));
        dataWatchers.forEach(watcher -> watcher.onReplicaEvent(replicaEvent));
    }

    @Override
    public int republishPauseMicros(long streamId) {
        JetStreamNode node = jetStream;
        return node == null ? 0 : node.republishPauseMicros(streamId);
    }

    private void tellJetStream(Consumer<JetStreamNode> event) {
        JetStreamNode node = jetStream;
        if (node != null) {
            event.accept(node);
        }
    }

    @Override
    public void beforeWrite() {
        writeGuard.run();
    }

    @Override
    public void onCommitted(LogPosition entry) {
        entryTerm = entry.term();
        marks.commit(entry);
        refused.beforeApply(entry.index());
    }

    @Override
    public List<RefusalMark> refusalMarks() {
        return refused.decided().getDecidedList();
    }

    @Override
    public void onElected() {
        try {
            refused.onElected();
        } catch (IOException e) {
            onFault("the refused commands can't be recorded", e);
        }
    }

    @Override
    public void onApplied() {
        refused.onApplied();
        applyWatchers.forEach(Runnable::run);
    }

    @Override
    public void onMembersChanged() {
        dataWatchers.forEach(DataObserver::onMembersChanged);
    }

    void onSnapshotDue() {
        dataWatchers.forEach(DataObserver::onSnapshotDue);
    }

    @Override
    public void onOpened(long index, boolean isInstalled) throws IOException {
        for (DataObserver watcher : dataWatchers) {
            watcher.onOpened(index, isInstalled);
        }
    }

    @Override
    public void onCorruption(String what, Throwable cause) {
        dataWatchers.forEach(watcher -> watcher.onCorruption(what, cause));
    }

    @Override
    public void onFault(String what, Throwable cause) {
        dataWatchers.forEach(watcher -> watcher.onFault(what, cause));
    }
}
