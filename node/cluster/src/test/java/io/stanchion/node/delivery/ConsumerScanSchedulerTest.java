package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.budget.BudgetOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsumerScanSchedulerTest {
    private static final long LONG = ConsumerScanScheduler.SECOND_TURN_NANOS + 1;

    private long nowNanos;
    private final Deque<Runnable> running = new ArrayDeque<>();
    private final ConsumerScanScheduler scans =
            new ConsumerScanScheduler(running::add, Runnable::run, () -> nowNanos, (member, cause) -> {
                throw cause;
            });
    private final List<Integer> finished = new ArrayList<>();
    private final List<Integer> interrupted = new ArrayList<>();

    private void add(String account, int member, long nanos) {
        add(new ConsumerScanScheduler.Flow(new BudgetOwner(account, "user" + member, 0), 1), member, nanos);
    }

    private void add(ConsumerScanScheduler.Flow flow, int member, long nanos) {
        ConsumerScanScheduler.Scan scan = work -> {
            nowNanos += nanos;
            work.checkInterrupted();
            finished.add(member);
            return () -> {};
        };
        scans.add(flow, member, () -> scan, () -> interrupted.add(member));
    }

    /** Runs the first turn of a long scan. */
    private void addLong(String account, int member) {
        add(account, member, LONG);
        running.removeLast().run();
    }

    @Test
    void shouldRunAShortScanWhileLongScansOfManyAccountsHaveAllTheirSlots() {
        IntStream.range(0, 20).forEach(member -> addLong("A" + member, member));

        add("A0", 20, 0);
        running.removeLast().run();

        assertThat(interrupted).hasSize(20);
        assertThat(finished).containsExactly(20);
    }

    @Test
    void shouldRunALongScanWhileThoseOfAnotherAccountWait() {
        IntStream.range(0, 20).forEach(member -> addLong("A", member));

        addLong("B", 20);
        running.removeLast().run();

        assertThat(finished).containsExactly(20);
    }

    @Test
    void shouldEndTheRunningAndWaitingScansOfDeletedConsumers() {
        IntStream.range(0, 5).forEach(member -> addLong("A", member));

        scans.cancel(0);
        scans.cancel(3);
        while (!running.isEmpty()) {
            running.remove().run();
        }

        assertThat(finished).containsExactly(1, 2, 4);
    }

    @Test
    void shouldRunFourLongScansAndTwoSecondAttemptsOfOneAccountAtATime() {
        IntStream.range(0, 20).forEach(member -> addLong("A", member));

        assertThat(running).hasSize(4 + 2);
    }

    @Test
    void shouldFinishAScanOfAnotherStreamThatExceedsItsTurnWhileItsUserHasAllLongSlots() {
        BudgetOwner user = new BudgetOwner("A", "ann", 0);
        for (int member = 0; member < 20; member++) {
            add(new ConsumerScanScheduler.Flow(user, member == 0 ? 1 : 2), member, LONG);
            running.removeLast().run();
        }

        add(new ConsumerScanScheduler.Flow(user, 3), 20, 2 * ConsumerScanScheduler.TURN_NANOS);
        running.removeLast().run();
        running.removeLast().run();
        assertThat(finished).containsExactly(20);

        while (!running.isEmpty()) {
            running.remove().run();
        }
        assertThat(finished).hasSize(21).doesNotHaveDuplicates();
        assertThat(interrupted).hasSizeLessThanOrEqualTo(2 * 21);
    }
}
