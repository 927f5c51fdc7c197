package io.stanchion.node.delivery.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ScanQueueTest {
    private final Queue<Runnable> running = new ArrayDeque<>();
    private final ScanQueue scans = new ScanQueue(running::add, Runnable::run);
    private final List<Integer> started = new ArrayList<>();

    private void add(long channelId, int member) {
        scans.add(channelId, member, () -> {
            started.add(member);
            return () -> {};
        });
    }

    @Test
    void shouldLeaveThreadsFreeLetStreamsTakeTurnsAndDropTheScansOfDeletedConsumers() {
        for (int member = 1; member <= 7; member++) {
            add(1, member);
        }
        add(2, 8);
        scans.cancel(6);
        assertThat(running).hasSize(ScanQueue.RUNNING_MAX);

        while (!running.isEmpty()) {
            running.remove().run();
        }

        assertThat(started).containsExactly(1, 2, 3, 8, 4, 5, 7);
    }
}
