package io.stanchion.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class OnDemandPollTest {
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final Timers timers = (millis, task) -> {
        scheduled.add(task);
        return () -> {};
    };
    private BooleanSupplier work = () -> false;
    private final OnDemandPoll poll = new OnDemandPoll(timers, 50, () -> work.getAsBoolean());

    @Test
    void shouldHaveNoTimerBeforeARequestAndOneForSeveralRequests() {
        assertThat(scheduled).isEmpty();

        poll.request();
        poll.request();

        assertThat(scheduled).hasSize(1);
    }

    @Test
    void shouldRunUntilTheTaskHasNoMoreWork() {
        work = () -> true;
        poll.request();
        scheduled.remove().run();

        work = () -> false;
        scheduled.remove().run();

        assertThat(scheduled).isEmpty();
    }

    @Test
    void shouldRunAgainIfARequestArrivesDuringTheLastRun() {
        work = () -> {
            poll.request();
            return false;
        };
        poll.request();

        scheduled.remove().run();

        assertThat(scheduled).hasSize(1);
    }

    @Test
    void shouldRunAgainAfterAFailure() {
        work = () -> {
            throw new IllegalStateException("failed");
        };
        poll.request();

        assertThatThrownBy(scheduled.remove()::run).hasMessage("failed");

        assertThat(scheduled).hasSize(1);
    }
}
