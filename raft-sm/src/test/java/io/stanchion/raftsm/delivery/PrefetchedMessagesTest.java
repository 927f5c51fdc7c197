package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader does about messages that are at the node of their subscriber already. */
class PrefetchedMessagesTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<String> ordered = new ArrayList<>();
    private long sentUntil;
    private final Dispatchers leader =
            new Dispatchers(1, () -> 100 * SECOND, new Orders(), (channel, durable, group) -> 0);

    private final class Orders implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {
            ordered.add("give " + delivery.last()
                    + (delivery.redeliveryCount() > 0 ? " again" : "")
                    + (delivery.prefetch() == null
                            ? ""
                            : ", prefetch until " + delivery.prefetch().until()));
        }

        @Override
        public long endPrefetch(long subscription) {
            return sentUntil;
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

    @BeforeEach
    void begin() {
        leader.begin(0, List.of());
    }

    /** @param session 0 if the durable is offline */
    private void onMember(String queueGroup, int window, long session) {
        leader.onMember(
                new ConsumerState(1, 7, "orders", 1, 100, "billing", queueGroup, 0, 50),
                new MemberState(1, session, "inbox", "ack." + session, window, 30 * SECOND, true, false, null));
    }

    private List<String> takeOrdered() {
        List<String> taken = List.copyOf(ordered);
        ordered.clear();
        return taken;
    }

    @Test
    void shouldPrefetchOnlyForAPlainSubscriberWithASmallWindow() {
        onMember("", 17, 1);
        assertThat(takeOrdered()).containsExactly("give 17");
    }

    @Test
    void shouldPrefetchNothingWithADeliveryToAQueueGroup() {
        onMember("group", 1, 1);
        assertThat(takeOrdered()).containsExactly("give 1");
    }

    @Test
    void shouldPrefetchUpToTheReservedSequence() {
        onMember("", 2, 1);
        assertThat(takeOrdered()).containsExactly("give 2, prefetch until 50");
    }

    @Test
    void shouldCountMessagesFromThePrefetchBufferAsDelivered() {
        onMember("", 1, 1);
        takeOrdered();
        leader.prefetchReports().onDelivered(1, 4);
        leader.acknowledge("ack.1", SequenceRanges.of(1, 3));
        leader.acknowledge("ack.1", SequenceRanges.of(4, 4));
        assertThat(takeOrdered()).containsExactly("give 4, prefetch until 50", "give 5, prefetch until 50");

        leader.prefetchReports().onDelivered(1, 1_000);
        assertThat(takeOrdered()).as("no more than it was offered").containsExactly("give 50, prefetch until 50");
    }

    /** The next leader flags what may have been delivered, and uses the last report for that. */
    @Test
    void shouldReportHowFarPrefetchedMessagesMayHaveBeenDelivered() {
        onMember("", 1, 1);
        for (int i = 0; i < 3; i++) {
            ReportProgressProto report = leader.dirtyConsumers().next();
            leader.onReported(report);
            leader.acknowledge("ack.1", SequenceRanges.of(99, 99)); // has no effect, but there is something to report
            assertThat(report.getConsumers(0).getReservedSequence()).isGreaterThanOrEqualTo(50);
        }
    }

    @Test
    void shouldFlagWhatMayHaveComeFromALostPrefetchBuffer() {
        onMember("", 1, 1);
        leader.acknowledge("ack.1", SequenceRanges.of(1, 1));
        takeOrdered();
        sentUntil = 20;
        leader.onSubscriberReconnected(1, 100 * SECOND);
        assertThat(takeOrdered()).containsExactly("give 2 again");

        leader.acknowledge("ack.1", SequenceRanges.of(2, 2));
        assertThat(takeOrdered()).containsExactly("give 3 again");
        leader.prefetchReports().onEnded(1, 4);
        leader.acknowledge("ack.1", SequenceRanges.of(3, 3));
        leader.acknowledge("ack.1", SequenceRanges.of(4, 4));
        assertThat(takeOrdered())
                .as("the subscriber's node has said what was given")
                .containsExactly("give 4 again", "give 5, prefetch until 50");
    }

    @Test
    void shouldFlagNothingThatWasNeverPrefetched() {
        onMember("", 1, 1);
        leader.acknowledge("ack.1", SequenceRanges.of(1, 2));
        onMember("", 1, 0);
        takeOrdered();
        onMember("", 1, 2);
        leader.acknowledge("ack.2", SequenceRanges.of(2, 2));

        assertThat(takeOrdered()).containsExactly("give 2 again", "give 3, prefetch until 50");
    }

    @Test
    void shouldAcceptAcksOfPrefetchedMessagesAfterTheSubscriberHasClosed() {
        onMember("", 1, 1);
        sentUntil = 20;
        onMember("", 1, 0);
        onMember("", 1, 2); // the durable goes on under another ack inbox
        takeOrdered();
        leader.acknowledge("ack.1", SequenceRanges.of(1, 3));

        assertThat(takeOrdered()).containsExactly("give 4 again");
    }
}
