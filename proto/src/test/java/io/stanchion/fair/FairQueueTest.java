package io.stanchion.fair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An item is named by its account, its user and a number. */
class FairQueueTest {
    private FairQueue<String> queue = new FairQueue<>();

    @Test
    void shouldLetAccountsTakeTurnsHoweverManyUsersAndItemsEachHas() {
        add("Ax1", "Ax2", "Ax1", "Ay1", "Az1", "Bx1", "Bx2");

        assertThat(runAll(0)).containsExactly("Ax1", "Bx1", "Ay1", "Bx2", "Az1", "Ax2");
    }

    @Test
    void shouldMakeAnAccountWaitForTheTimeThatItHasUsedEvenIfItWasIdleSince() {
        add("Ax1");
        runAll(10_000_000);
        add("Ay2");
        IntStream.range(0, 200).forEach(i -> add("Bx" + i));

        assertThat(runAll(100_000).indexOf("Ay2")).isBetween(99, 101);
    }

    @Test
    void shouldKeepSlotsForAccountsThatHaveNone() {
        queue = new FairQueue<>(new ConcurrencyLimits(5, 3, 2));

        add("Ax1", "Ax2", "Ax3");
        assertThat(startAll()).containsExactly("Ax1", "Ax2");
        add("Ay1", "Ay2");
        assertThat(startAll()).containsExactly("Ay1");
        add("Bx1", "Bx2", "Cx1", "Dx1");
        assertThat(startAll()).containsExactly("Bx1", "Cx1");
    }

    @Test
    void shouldPassAUserWhoseFirstItemIsNotReady() {
        add("Ax1", "Ax2", "Ay2");

        assertThat(queue.poll(item -> false)).isNull();
        assertThat(Objects.requireNonNull(queue.poll(item -> item.endsWith("2")))
                        .item())
                .isEqualTo("Ay2");
    }

    @Test
    void shouldRunTheOtherTasksWhenOneIsCancelledAndOneFails() {
        Queue<Runnable> thread = new ArrayDeque<>();
        List<String> done = new ArrayList<>();
        FairExecutor executor = new FairExecutor(thread::add, ConcurrencyLimits.of(1), () -> 0);
        Runnable failing = () -> {
            throw new IllegalStateException();
        };
        Runnable cancelled = () -> done.add("cancelled");
        executor.execute("A", failing);
        executor.execute("A", cancelled);
        executor.execute("A", () -> done.add("last"));

        assertThat(executor.cancel(failing)).isFalse();
        assertThat(executor.cancel(cancelled)).isTrue();
        assertThatThrownBy(thread.remove()::run).isInstanceOf(IllegalStateException.class);
        thread.remove().run();

        assertThat(done).containsExactly("last");
        assertThat(thread).isEmpty();
    }

    private void add(String... items) {
        for (String item : items) {
            queue.add(item.substring(0, 1), item.charAt(1), item);
        }
    }

    private List<String> runAll(long nanosEach) {
        List<String> order = new ArrayList<>();
        for (var turn = queue.poll(); turn != null; turn = queue.poll()) {
            order.add(turn.item());
            turn.end(nanosEach);
        }
        return order;
    }

    private List<String> startAll() {
        return Stream.generate(queue::poll)
                .takeWhile(Objects::nonNull)
                .map(turn -> turn.item())
                .toList();
    }
}
