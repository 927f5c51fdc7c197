package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which deliveries of a durable's only client count as failed, if each message is delivered once at most. */
final class FailedDeliveryCounterTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long ACK_WAIT = 30 * SECOND;

    private final List<String> delivered = new ArrayList<>();
    private boolean isWaiting;
    private long now = 100 * SECOND;
    private int deliveriesMax = 1;
    private final Dispatchers leader =
            new Dispatchers(1, () -> now, new Client(), (channel, durable, group) -> deliveriesMax);

    private final class Client implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {
            delivered.add(delivery.first() + ".." + delivery.last());
        }

        @Override
        public long endPrefetch(long subscription) {
            return 0;
        }

        @Override
        public void cancel(long subscription) {}

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return isWaiting;
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {}

        @Override
        public void start(long subscription) {}
    }

    /** @param session 0 if the durable is offline */
    private void onMember(long session, String ackInbox) {
        leader.onMember(
                new ConsumerState(1, 7, "orders", 1, 4, "billing", "", 0, 100),
                new MemberState(1, session, "inbox." + session, ackInbox, 10, ACK_WAIT, true, false, null));
    }

    @Test
    void shouldNotCountWhatWasNeverSentBeforeTheClientWasGoneForLong() {
        leader.begin(0, List.of());
        isWaiting = true;
        onMember(1, "ack.1");
        onMember(0, "ack.1");
        now += 2 * ACK_WAIT;
        isWaiting = false; // nothing waits for an inbox that nobody has any more
        leader.expire(1);
        onMember(2, "ack.2");

        assertThat(delivered).containsExactly("1..4", "1..4");
    }

    @Test
    void shouldCountOnceWhatWasSentBeforeTheClientWasGone() {
        deliveriesMax = 2;
        leader.begin(0, List.of());
        onMember(1, "ack.1");
        onMember(0, "ack.1");
        onMember(2, "ack.2");
        assertThat(delivered).containsExactly("1..4", "1..4");

        onMember(0, "ack.2");
        onMember(3, "ack.3");
        assertThat(delivered).hasSize(2);
    }
}
