package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The status that a leader reports for one subscriber with a window of four, in a channel of ten messages. */
final class ConsumerStatusTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long ACK_WAIT = 30 * SECOND;

    private long now = 100 * SECOND;
    private final Dispatchers leader = new Dispatchers(1, () -> now, new Silence(), DeliveryLimit.NONE);

    private static final class Silence implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {}

        @Override
        public long endPrefetch(long subscription) {
            return 0;
        }

        @Override
        public void cancel(long subscription) {}

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return false;
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {}

        @Override
        public void start(long subscription) {}
    }

    private static MemberState member(String ackInbox) {
        return new MemberState(1, 1, "inbox", ackInbox, 4, ACK_WAIT, true, false, null);
    }

    private static ConsumerState consumer() {
        return new ConsumerState(1, 7, "orders", 1, 10, "", "", 0, 100);
    }

    private void subscribe() {
        leader.begin(0, List.of());
        leader.onMember(consumer(), member("ack"));
    }

    private void acknowledge(long first, long last) {
        leader.acknowledge("ack", SequenceRanges.fromPairs(List.of(first, last - first)));
    }

    private ConsumerStatus status() {
        assertThat(leader.statusesAfter(8, 0)).isEmpty();
        assertThat(leader.statusesAfter(0, 0)).isEqualTo(leader.statusesAfter(7, 0));
        return leader.statusesAfter(7, 0).get(0);
    }

    private MemberStatus member() {
        return status().members().get(0);
    }

    @Test
    void shouldCountWhatIsNotAcknowledgedWhetherItWasDeliveredOrNot() {
        subscribe();
        assertThat(status().unsettled()).isEqualTo(10);
        assertThat(status().oldestUnsettled()).isEqualTo(1);

        acknowledge(1, 3);
        assertThat(status().unsettled()).isEqualTo(7);
        assertThat(status().oldestUnsettled()).isEqualTo(4);
        assertThat(status().lastSent()).isEqualTo(7);
        assertThat(member().acknowledged()).isEqualTo(3);
    }

    @Test
    void shouldNotCountMessagesThatAreNotStoredAnyMore() {
        subscribe();
        leader.onMessages(7, 4, 10);
        assertThat(status().unsettled()).isEqualTo(7);
        assertThat(status().oldestUnsettled()).isEqualTo(4);
    }

    @Test
    void shouldCountMessagesThatTheLeaderHasNotHeardOfWhileNobodySubscribed() {
        subscribe();
        acknowledge(1, 3);

        ConsumerStatus grown = status().ofStored(1, 15);
        assertThat(grown.unsettled()).isEqualTo(12);
        assertThat(grown.oldestUnsettled()).isEqualTo(4);
        assertThat(grown.lastStored()).isEqualTo(15);

        ConsumerStatus trimmed = status().ofStored(13, 15);
        assertThat(trimmed.unsettled()).isEqualTo(3);
        assertThat(trimmed.oldestUnsettled()).isEqualTo(13);
        assertThat(status().ofStored(16, 15).unsettled()).isZero();
    }

    @Test
    void shouldTellSinceWhenNothingWasAcknowledgedAlthoughMessagesWereRedelivered() {
        subscribe();
        long subscribed = now;
        now += ACK_WAIT + SECOND;
        leader.expire(1);

        assertThat(member().idleSinceNanos()).isEqualTo(subscribed);
        assertThat(member().redelivered()).isEqualTo(4);
        assertThat(member().mostRedelivered()).isEqualTo(1);
        assertThat(member().redeliveriesMax()).isEqualTo(1);
        assertThat(member().nextDeadlineNanos()).isEqualTo(now + ACK_WAIT);

        acknowledge(2, 2);
        assertThat(member().idleSinceNanos()).isEqualTo(now);
    }

    @Test
    void shouldCountFromTheNextDeliveryAfterEverythingWasAcknowledged() {
        subscribe();
        acknowledge(1, 4);
        acknowledge(5, 8);
        acknowledge(9, 10);
        now += 3600 * SECOND;
        leader.onMessages(7, 1, 11);

        assertThat(member().pending()).isEqualTo(1);
        assertThat(member().idleSinceNanos()).isEqualTo(now);
    }

    @Test
    void shouldKnowAllAcksOnlyOfClientsThatSubscribedWhileItLed() {
        PendingMessages.Range old = new PendingMessages.Range(1, 4, now + ACK_WAIT - 20 * SECOND, 0, 1);
        leader.begin(
                now,
                List.of(new ConsumerSnapshot(
                        new ConsumerState(1, 7, "orders", 1, 10, "", "", 4, 4),
                        4,
                        List.of(),
                        SequenceRanges.EMPTY,
                        List.of(new ConsumerSnapshot.MemberSnapshot(member("ack"), List.of(old))))));
        assertThat(member().isKnownFromStart()).isFalse();
        assertThat(member().idleSinceNanos()).isEqualTo(now - 20 * SECOND);

        leader.onMember(consumer(), member("another ack"));
        assertThat(member().isKnownFromStart()).isTrue();
        assertThat(member().acknowledged()).isZero();
    }

    @Test
    void shouldTellTheLogNothingOfAChannelThatIsDeleted() {
        subscribe();
        leader.onChannelDeleted(7);
        acknowledge(1, 3);

        assertThat(leader.dirtyConsumers().isEmpty()).isTrue();
        assertThat(leader.statusesAfter(0, 0)).isEmpty();
    }

    /** Deliveries wait for each step, however many consumers there are. */
    @Test
    void shouldListManyConsumersInShortSteps() {
        leader.begin(0, List.of());
        int consumers = 3_000;
        for (long id = consumers; id > 0; id--) {
            leader.onMember(
                    new ConsumerState(id, 1 + id % 2, "orders", 1, 10, "", "", 0, 100),
                    new MemberState(id, 1, "inbox", "ack." + id, 4, ACK_WAIT, true, false, null));
        }

        assertThat(leader.count(0)).isEqualTo(consumers);
        assertThat(leader.count(1)).isEqualTo(consumers / 2);
        assertThat(listInSteps(0)).containsExactlyElementsOf(ids(1, consumers, 1));
        assertThat(listInSteps(1)).containsExactlyElementsOf(ids(2, consumers, 2));
    }

    private List<Long> listInSteps(long channelId) {
        List<Long> found = new ArrayList<>();
        List<ConsumerStatus> step = leader.statusesAfter(channelId, 0);
        while (!step.isEmpty()) {
            assertThat(step).hasSizeLessThanOrEqualTo(500); // each has a member, and a range of pending messages
            step.forEach(consumer -> found.add(consumer.id()));
            step = leader.statusesAfter(channelId, found.get(found.size() - 1));
        }
        return found;
    }

    private static List<Long> ids(long first, long last, long distance) {
        return LongStream.iterate(first, id -> id <= last, id -> id + distance)
                .boxed()
                .toList();
    }
}
