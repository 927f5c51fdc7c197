package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.delivery.Delivery;
import org.junit.jupiter.api.Test;

final class SubscriptionBacklogTest {
    private final SubscriptionBacklog backlog = new SubscriptionBacklog("inbox");

    private void add(long first, long last, int redeliveryCount) {
        backlog.add(new Delivery(1, "inbox", 9, "orders", first, last, 0, redeliveryCount, null, null, null));
    }

    @Test
    void shouldNotGrowWhenMessagesAreRedeliveredBeforeTheyAreSent() {
        for (int count = 0; count < 100; count++) {
            add(1, 1_000_000, count);
        }

        assertThat(backlog.size()).isOne();
        assertThat(backlog.first().redeliveryCount()).isEqualTo(99);
    }

    @Test
    void shouldNotGrowWhenMessagesAreAcknowledgedBeforeTheyAreSent() {
        for (long sequence = 1; sequence < 1_000; sequence += 2) {
            long newest = sequence;
            add(newest, newest, 0);
            backlog.prune(delivery -> delivery.first() == 1 || delivery.first() == newest);
        }

        assertThat(backlog.size()).isLessThanOrEqualTo(4);
        assertThat(backlog.contains(1)).isTrue();
        assertThat(backlog.contains(999)).isTrue();
    }

    @Test
    void shouldTellWhereWaitingMessagesBeginAndEnd() {
        add(1, 20, 0);
        backlog.advance(9, 9, 90);

        assertThat(backlog.lastAlike(1)).isEqualTo(9);
        assertThat(backlog.lastAlike(10)).isEqualTo(20);
        assertThat(backlog.lastAlike(21)).isEqualTo(Long.MAX_VALUE);
    }
}
