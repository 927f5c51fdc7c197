package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Waits until the other nodes have applied what this leader has applied, so that they listen on the subjects of a new stream. A node that is
 * silent or disconnected is not awaited. Thread-safe.
 */
final class FollowerApplyBarriers {
    /** Shorter than the two seconds that some clients wait for a reply. */
    static final long WAIT_MILLIS_MAX = 1_500;

    private final LeaderCallContext context;

    /** Guarded by this. */
    private final Set<Barrier> barriers = new LinkedHashSet<>();

    private static final class Barrier {
        final long index;
        final Set<String> awaited;
        final Runnable task;

        Barrier(long index, Set<String> awaited, Runnable task) {
            this.index = index;
            this.awaited = awaited;
            this.task = task;
        }
    }

    FollowerApplyBarriers(LeaderCallContext context) {
        this.context = context;
    }

    /** Runs the task once, on any thread. */
    void await(Runnable task) {
        List<String> peers =
                context.mesh().connected().stream().filter(context::isWritable).toList();
        if (peers.isEmpty()) {
            task.run();
            return;
        }
        Barrier barrier = new Barrier(context.appliedIndex().getAsLong(), new HashSet<>(peers), task);
        synchronized (this) {
            barriers.add(barrier);
        }
        context.announceCommit().run();
        LeaderFrame question =
                LeaderFrame.newBuilder().setAwaitIndex(barrier.index).build();
        peers.forEach(peer -> context.mesh().send(peer, question));
        context.timers().schedule(WAIT_MILLIS_MAX, () -> release(barrier));
    }

    void onApplied(String nodeId, long index) {
        List<Barrier> complete = new ArrayList<>();
        synchronized (this) {
            for (Barrier barrier : barriers) {
                if (barrier.index <= index && barrier.awaited.remove(nodeId) && barrier.awaited.isEmpty()) {
                    complete.add(barrier);
                }
            }
        }
        complete.forEach(this::release);
    }

    private void release(Barrier barrier) {
        synchronized (this) {
            if (!barriers.remove(barrier)) {
                return;
            }
        }
        barrier.task.run();
    }
}
