package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ApplyBackpressureTest {
    private final LimitCounters limitCounters = new LimitCounters();
    private final ApplyBackpressure backlog = new ApplyBackpressure(100, limitCounters);

    @Test
    void shouldHoldConfirmationsUntilEnoughIsApplied() {
        assertThat(backlog.add(1, 2, 60)).isDone();
        assertThat(backlog.add(3, 3, 60)).isDone();
        backlog.update(0, 3);
        CompletableFuture<Void> held = backlog.add(4, 4, 10);

        backlog.update(1, 3);
        assertThat(held).isNotDone();
        backlog.update(2, 3);
        assertThat(held).isDone();
        assertThat(limitCounters.count(Limit.UNAPPLIED_ENTRIES)).isOne();
    }

    @Test
    void shouldNotHoldConfirmationsWhileApplyWaitsForACommit() {
        var unused = backlog.add(1, 5, 200);
        backlog.update(0, 1);
        CompletableFuture<Void> held = backlog.add(6, 6, 10);
        assertThat(held).isNotDone();

        backlog.update(1, 1);
        assertThat(held).isDone();
    }

    @Test
    void shouldCountEntriesOnceThatAreSentAgain() {
        for (int i = 0; i < 10; i++) {
            assertThat(backlog.add(1, 2, 60)).isDone();
            backlog.update(0, 2);
        }
    }
}
