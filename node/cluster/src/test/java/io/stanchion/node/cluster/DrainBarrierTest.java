package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.peer.MeshFrameSender;
import io.stanchion.proto.peer.MeshFrame;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** One barrier plays both sides: it receives its own frames as those of the node to which it has sent them. */
class DrainBarrierTest implements MeshFrameSender {
    private final Set<String> connected = new HashSet<>(Set.of("b", "c"));
    private final Set<String> stopping = new HashSet<>(Set.of("b"));
    private final List<String> told = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final AtomicLong groupNanos = new AtomicLong();
    private final AtomicLong appliedNanos = new AtomicLong();
    private final DrainBarrier barrier = new DrainBarrier(
            this,
            stopping::contains,
            () -> drained,
            () -> Instant.ofEpochSecond(0, groupNanos.get()),
            appliedNanos::get,
            (delayMillis, task) -> {
                timers.add(task);
                return () -> timers.remove(task);
            },
            1);

    @Test
    void shouldNotMakeANewConnectionLookOldWhenTheClockOfTheGroupGoesBack() {
        groupNanos.set(5_000);
        appliedNanos.set(4_000);
        assertThat(barrier.nowNanos()).isEqualTo(5_000);

        appliedNanos.set(5_100);
        groupNanos.set(1_000);

        assertThat(barrier.nowNanos()).isEqualTo(5_100);
    }

    @Test
    void shouldNotWaitWhileNoNodeIsStopping() {
        stopping.clear();

        assertThat(barrier.othersDrained()).isDone();
        assertThat(told).isEmpty();
    }

    @Test
    void shouldWaitUntilTheStoppingNodeIsDrained() {
        CompletableFuture<Void> others = barrier.othersDrained();
        assertThat(others).isNotDone();

        drained.complete(null);

        assertThat(others).isDone();
        assertThat(told).containsExactly("b DRAIN_REQUEST", "b DRAINED");
    }

    @Test
    void shouldNotWaitForANodeThatHasEnded() {
        CompletableFuture<Void> others = barrier.othersDrained();

        connected.remove("b");
        timers.remove().run();

        assertThat(others).isDone();
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldGiveUpWhenTheStoppingNodeDoesNotAnswer() {
        CompletableFuture<Void> others = barrier.othersDrained();

        for (long waited = 0; waited < DrainBarrier.WAIT_MILLIS_MAX; waited += DrainBarrier.CHECK_MILLIS) {
            assertThat(others).isNotDone();
            timers.remove().run();
        }

        assertThat(others).isDone();
    }

    @Override
    public Set<String> connected() {
        return connected;
    }

    @Override
    public void send(String nodeId, MeshFrame frame) {
        told.add(nodeId + " " + frame.getFrameCase());
        barrier.onFrame(nodeId, frame);
    }

    @Override
    public boolean execute(String nodeId, Runnable task) {
        return false;
    }
}
