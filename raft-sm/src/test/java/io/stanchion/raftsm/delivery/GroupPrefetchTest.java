package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot.MemberSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A queue group with two members that take one message at a time, and 100 stored messages. */
class GroupPrefetchTest {
    private static final long MILLI = 1_000_000L;
    private static final long ACK_WAIT = 30_000 * MILLI;

    private final List<String> calls = new ArrayList<>();
    private final Map<Long, MemberPrefetch> buffers = new HashMap<>();
    private long now = 100_000 * MILLI;
    private final Dispatchers leader = new Dispatchers(2, () -> now, new Recorder(), (channel, durable, group) -> 0);

    private final class Recorder implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {
            calls.add(delivery.subscription() + " gets " + SequenceRanges.of(delivery.first(), delivery.last())
                    + (delivery.redeliveryCount() > 0 ? " flagged" : ""));
        }

        @Override
        public MemberPrefetchHandle openBuffer(Delivery to, MemberPrefetch owner) {
            buffers.put(to.subscription(), owner);
            return new MemberPrefetchHandle() {
                @Override
                public long add(long first, long last) {
                    calls.add(to.subscription() + " buffers " + SequenceRanges.of(first, last));
                    return last;
                }

                @Override
                public boolean tryRelease(long last) {
                    return calls.add(to.subscription() + " releases " + last);
                }

                @Override
                public void close() {
                    calls.add(to.subscription() + " closes");
                }
            };
        }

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

    private void begin(long lastSent, long maybeDeliveredUntil, SequenceRanges undelivered) {
        ConsumerState group = new ConsumerState(1, 7, "orders", 1, 100, "", "workers", lastSent, 100);
        leader.begin(
                now,
                List.of(new ConsumerSnapshot(
                        group, maybeDeliveredUntil, List.of(), undelivered, List.of(member(1), member(2)))));
    }

    private static MemberSnapshot member(long id) {
        return new MemberSnapshot(
                new MemberState(id, id, "inbox", "ack." + id, 1, ACK_WAIT, true, false, null), List.of());
    }

    /** Member 1 has 3 pending and 4 to 66 in its buffer. Member 2 has 2 pending. */
    private void prefetchForFirstMember() {
        begin(0, 0, SequenceRanges.EMPTY);
        acknowledge(1, 1);
        assertThat(takeCalls())
                .containsExactly("1 gets 1", "2 gets 2", "1 buffers 3..34", "1 buffers 35..66", "1 releases 3");
    }

    private void acknowledge(long member, long sequence) {
        leader.acknowledge("ack." + member, SequenceRanges.of(sequence, sequence));
    }

    private List<String> takeCalls() {
        List<String> taken = List.copyOf(calls);
        calls.clear();
        return taken;
    }

    /** Member 2 takes all messages that are not prefetched. */
    private void idleSecondMember() {
        acknowledge(2, 2);
        for (long sequence = 67; sequence < 100; sequence++) {
            acknowledge(2, sequence);
        }
        assertThat(takeCalls()).doesNotContain("1 closes");
        acknowledge(2, 100);
        assertThat(takeCalls()).containsExactly("1 closes");
    }

    @Test
    void shouldPrefetchNothingForASlowMember() {
        begin(0, 0, SequenceRanges.EMPTY);
        now += 50 * MILLI;
        acknowledge(1, 1);

        assertThat(takeCalls()).containsExactly("1 gets 1", "2 gets 2", "1 gets 3");
    }

    @Test
    void shouldGiveAnIdleMemberWhatTheBufferOfAnotherHasNotDelivered() {
        prefetchForFirstMember();
        idleSecondMember();
        leader.prefetchReports().onMemberProgress(buffers.get(1L), 4, true);

        assertThat(takeCalls()).containsExactly("2 gets 5 flagged");
    }

    @Test
    void shouldFlagARecalledMessageOnlyForAMemberThatHasReceivedALaterOne() {
        prefetchForFirstMember();
        idleSecondMember();

        leader.prefetchReports().onMemberProgress(buffers.get(1L), 3, true);
        acknowledge(1, 3);

        assertThat(takeCalls()).containsExactly("2 gets 4 flagged", "1 gets 5");
    }

    @Test
    void shouldFlagRecalledMessagesUntilTheirNodeAnswers() {
        prefetchForFirstMember();
        now += MemberPrefetch.HOLD_NANOS;
        leader.expire(1);

        now += MemberPrefetch.RECALL_TIMEOUT_NANOS;
        leader.expire(1);
        acknowledge(2, 2);
        leader.prefetchReports().onMemberProgress(buffers.get(1L), 5, true);
        acknowledge(2, 4);
        acknowledge(2, 5);

        assertThat(takeCalls()).containsExactly("1 closes", "2 gets 4 flagged", "2 gets 5 flagged", "2 gets 6");
    }

    @Test
    void shouldRecallTheBufferOfAMemberThatHasBecomeSlow() {
        prefetchForFirstMember();
        now += MemberPrefetch.HOLD_NANOS;
        leader.expire(1);

        assertThat(takeCalls()).containsExactly("1 closes");
    }

    @Test
    void shouldStartTheAckDeadlineAtTheDelivery() {
        prefetchForFirstMember();
        now += 400 * MILLI;
        leader.prefetchReports().onMemberProgress(buffers.get(1L), 4, false);
        acknowledge(1, 3);

        ConsumerStatus status = leader.statusesAfter(0, 0).get(0);
        assertThat(status.members()).extracting(MemberStatus::pending).containsExactly(1L, 1L);
        assertThat(status.members()).extracting(MemberStatus::nextDeadlineNanos).contains(now + ACK_WAIT);
        assertThat(status.unsettled()).isEqualTo(98);
    }

    @Test
    void shouldReportPrefetchedMessagesOnce() {
        prefetchForFirstMember();
        var report = leader.dirtyConsumers().next();
        leader.onReported(report);

        ConsumerProgress group = report.getConsumers(0);
        assertThat(SequenceRanges.fromPairs(group.getUndeliveredList())).isEqualTo(SequenceRanges.of(4, 66));
        assertThat(leader.dirtyConsumers().isEmpty()).isTrue();
    }

    @Test
    void shouldReportAPrefetchedMessageAsPendingOnceItIsDelivered() {
        prefetchForFirstMember();
        leader.onReported(leader.dirtyConsumers().next());
        acknowledge(1, 3);

        ConsumerProgress group = leader.dirtyConsumers().next().getConsumers(0);
        assertThat(group.getBaseSequence()).isEqualTo(66);
        assertThat(SequenceRanges.fromPairs(group.getChangedList())).isEqualTo(SequenceRanges.of(3, 4));
        assertThat(RangeCodec.decode(group.getMembers(0).getPendingList()))
                .extracting(range -> range.span().toString())
                .containsExactly("4");
        assertThat(SequenceRanges.fromPairs(group.getUndeliveredList())).isEqualTo(SequenceRanges.of(5, 66));
    }

    @Test
    void shouldSkipAnAcknowledgedMessageAmongThoseThatAnEarlierLeaderHasPrefetched() {
        begin(20, 20, SequenceRanges.of(4, 20));
        acknowledge(1, 7);
        acknowledge(1, 4);
        acknowledge(2, 5);

        assertThat(takeCalls())
                .containsExactly("1 gets 4 flagged", "2 gets 5 flagged", "1 gets 6 flagged", "2 gets 8 flagged");
    }

    @Test
    void shouldRespectWindowsWithWhatAnEarlierLeaderHasPrefetched() {
        leader.acknowledge("ack.1", SequenceRanges.of(90, 90));
        begin(66, 100, SequenceRanges.of(4, 66));

        assertThat(takeCalls()).containsExactly("1 gets 4 flagged", "2 gets 5 flagged");
    }

    @Test
    void shouldRespectWindowsWithWhatWasPrefetchedForAMemberThatLeaves() {
        prefetchForFirstMember();
        leader.onMemberLeft(1, false);
        acknowledge(2, 2);
        acknowledge(2, 3);

        assertThat(takeCalls()).containsExactly("1 closes", "2 gets 3 flagged", "2 gets 4 flagged");
    }
}
