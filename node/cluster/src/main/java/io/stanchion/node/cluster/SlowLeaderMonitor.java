package io.stanchion.node.cluster;

import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node's speed once a second and reports it to the other nodes. Transfers leadership when this node leads and is much slower
 * than a follower. Owned by the thread {@code node-stats}.
 */
public final class SlowLeaderMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SlowLeaderMonitor.class);

    /** Approximates the JVM's start time. A node that restarts within its process keeps its JIT-compiled code. */
    private static final long PROCESS_BEGAN_NANOS = System.nanoTime();

    private final RaftNode raft;
    private final RaftAdmin group;
    private final Consumer<NodeStats> broadcast;
    private final MovingAverage syncs;
    private final MovingAverage applications;
    private final SlowLeaderDetector slowLeaderDetector = new SlowLeaderDetector();
    private final ScheduledExecutorService thread;
    private volatile boolean stopping;

    /** The highest commit index that this node knew at the previous poll. */
    private long previousCommitIndex = -1;

    /** @param broadcast sends the measurements to the other nodes */
    public SlowLeaderMonitor(
            RaftNode raft, RaftAdmin group, StanchionStateMachine machine, Consumer<NodeStats> broadcast) {
        this.raft = raft;
        this.group = group;
        this.broadcast = broadcast;
        this.syncs = new MovingAverage(machine::syncDurations);
        this.applications = new MovingAverage(machine::applyDurations);
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemons("node-stats"));
    }

    /** @param hasCaughtUp whether this node has applied everything that was committed before it started */
    public void start(BooleanSupplier hasCaughtUp) {
        var unused = thread.scheduleWithFixedDelay(() -> poll(hasCaughtUp), 1, 1, TimeUnit.SECONDS);
    }

    /** Notifies the other nodes that this node is stopping and must not be made leader. */
    public void announceStop() {
        stopping = true;
        broadcast.accept(new NodeStats(uptimeMillis(), 0, 0, true, false));
    }

    private void poll(BooleanSupplier hasCaughtUp) {
        try {
            boolean isLagging = sampleLagging() || !hasCaughtUp.getAsBoolean();
            NodeStats own = new NodeStats(
                    uptimeMillis(), syncs.sampleMicros(), applications.sampleMicros(), stopping, isLagging);
            broadcast.accept(own);
            if (!raft.isLeaderReady() || stopping) {
                slowLeaderDetector.reset();
                return;
            }
            Optional<SlowLeaderDetector.Decision> verdict =
                    slowLeaderDetector.poll(System.nanoTime(), own, group.followers(), raft.electionBackoff());
            if (verdict.isPresent()) {
                log.warn(
                        "STREAM: this leader is slow and transfers its leadership: {}",
                        verdict.get().reason());
                group.transfer(verdict.get().transferee());
            }
        } catch (IOException | RuntimeException e) {
            log.warn("could not transfer leadership: {}", e.getMessage());
        }
    }

    /** Lag is measured in time: a warm node applies 100 entries within milliseconds, and a fresh JVM on a busy machine may need seconds. */
    private boolean sampleLagging() {
        long appliedIndex = raft.appliedIndex();
        boolean isLagging = appliedIndex < previousCommitIndex;
        previousCommitIndex = appliedIndex + raft.entriesBehind();
        return isLagging;
    }

    private static long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - PROCESS_BEGAN_NANOS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
