package io.stanchion.gateway.core.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResumableTaskQueueTest {
    private long nowNanos;
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ResumableTaskQueue queue =
            new ResumableTaskQueue(new TimeSliceScheduler(loop.eventLoop(), () -> nowNanos), Backpressure.Policy.NEVER);
    private final List<String> events = new ArrayList<>();

    @Test
    void shouldWakeAnotherThreadOnceAtTheEndOfEachTurn() {
        loop.freezeTime();
        Runnable wakeUp = () -> events.add("wake");
        queue.addSteps(() -> {
            ResumableJob.wakeAtEnd(wakeUp);
            events.add("task");
            nowNanos += TimeSliceScheduler.TURN_NANOS / 2;
            return nowNanos <= TimeSliceScheduler.TURN_NANOS;
        });

        queue.run();
        loop.runPendingTasks();

        assertThat(events).containsExactly("task", "task", "wake", "task", "wake");
    }
}
