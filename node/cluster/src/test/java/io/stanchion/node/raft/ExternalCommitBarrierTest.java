package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ExternalCommitBarrierTest {
    private final AtomicLong applied = new AtomicLong(5);
    private final ExternalCommitBarrier gate = new ExternalCommitBarrier(applied::get);
    private final List<String> done = new ArrayList<>();

    @Test
    void shouldHoldEachTaskUntilItsEntryIsCommitted() {
        gate.execute(() -> done.add("five"));
        applied.set(6);
        gate.execute(() -> done.add("six"));

        gate.onCommitted(4);
        assertThat(done).isEmpty();
        gate.onCommitted(5);
        assertThat(done).containsExactly("five");
        gate.onCommitted(6);
        gate.execute(() -> done.add("late"));
        assertThat(done).containsExactly("five", "six", "late");
    }

    @Test
    void shouldNotLetATaskOvertakeOneThatIsRunning() {
        gate.execute(() -> {
            gate.execute(() -> done.add("second"));
            done.add("first");
        });

        gate.onCommitted(5);

        assertThat(done).containsExactly("first", "second");
    }
}
