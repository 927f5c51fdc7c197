package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Remembers what it is told. */
final class RecordingRole implements RoleListener {
    final AtomicLong leadingTerm = new AtomicLong();
    final AtomicReference<String> leader = new AtomicReference<>("");
    final ConcurrentLinkedQueue<Effect> effects = new ConcurrentLinkedQueue<>();
    final List<String> faults = new CopyOnWriteArrayList<>();

    /** Runs on the apply thread. If it throws, apply fails. */
    volatile Runnable beforeEffects = () -> {};

    @Override
    public void onLeaderReady(long term) {
        leadingTerm.set(term);
    }

    @Override
    public void onEffects(long term, List<Effect> added) {
        beforeEffects.run();
        effects.addAll(added);
    }

    @Override
    public void onNotLeader() {
        leadingTerm.set(0);
    }

    @Override
    public void onLeaderChanged(String leaderNodeId) {
        leader.set(leaderNodeId);
    }

    @Override
    public void onReplicaEvent(ReplicaEvent replicaEvent) {}

    @Override
    public void onMembersChanged() {}

    @Override
    public void onOpened(long index, boolean isInstalled) {}

    @Override
    public void onCorruption(String what, Throwable cause) {
        onFault(what, cause);
    }

    @Override
    public void onFault(String what, Throwable cause) {
        faults.add(what + ": " + cause);
    }
}
