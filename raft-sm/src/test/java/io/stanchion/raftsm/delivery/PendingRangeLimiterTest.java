package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Windows of 2^31-1 on millions of messages. */
final class PendingRangeLimiterTest {
    private static final long MESSAGES = 5_000_000;
    private static final long SPACING = 100;
    private static final long ACK_WAIT = 30_000_000_000L;

    private final List<Delivery> deliveries = new ArrayList<>();
    private long now;
    private int questions;
    private long ignoredAcks;
    private final List<Limit> stops = new ArrayList<>();
    private final Dispatchers leader = new Dispatchers(1, () -> now, new Clients(), (channel, durable, group) -> 100);

    private final class Clients implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {
            deliveries.add(delivery);
        }

        @Override
        public long endPrefetch(long subscription) {
            return 0;
        }

        @Override
        public void cancel(long subscription) {}

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            questions++;
            return false;
        }

        @Override
        public long lastWithSameSendState(long subscription, long sequence) {
            return Long.MAX_VALUE;
        }

        @Override
        public void onAcksIgnored(long messages) {
            ignoredAcks += messages;
        }

        @Override
        public void onStopped(ConsumerState consumer, Limit limit) {
            stops.add(limit);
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

    private void join(long group, long member, String user, long stored) {
        leader.onMember(
                new ConsumerState(
                        group,
                        7,
                        "orders",
                        1,
                        stored,
                        "",
                        "g" + group,
                        0,
                        Integer.MAX_VALUE,
                        new BudgetOwner("", user, 0),
                        7,
                        SequenceRanges.EMPTY,
                        false,
                        LetterReferences.NONE),
                new MemberState(
                        member, member, "inbox", "ack." + member, Integer.MAX_VALUE, ACK_WAIT, true, false, null));
    }

    private void joinThree(long stored) {
        for (long member = 1; member <= 3; member++) {
            join(100, member, "ann", stored);
        }
    }

    private List<MemberStatus> members(long group) {
        return leader.statusesAfter(0, group - 1).get(0).members();
    }

    private long pending(long group) {
        return members(group).stream().mapToLong(MemberStatus::pending).sum();
    }

    /** Of all consumers that have changed. */
    private int reportedRanges() {
        return leader.dirtyConsumers().next().getConsumersList().stream()
                .flatMap(consumer -> consumer.getMembersList().stream())
                .mapToInt(member -> RangeCodec.decode(member.getPendingList()).size())
                .sum();
    }

    /** Acks so far apart that each needs another range. */
    private void ackSparsely(long member, int acks) {
        for (long sequence = SPACING; sequence <= acks * SPACING; sequence += SPACING) {
            leader.acknowledge("ack." + member, SequenceRanges.of(sequence, sequence));
        }
    }

    @Test
    void shouldRecordALateAckHoweverManySubscriptionsAnotherUserHasClosed() {
        join(100, 1, "ann", 10);
        join(100, 2, "ann", 10);
        leader.onMemberLeft(1, false);
        assertThat(pending(100)).isEqualTo(10);
        for (long id = 1_000; id < 12_000; id++) {
            join(id, id, "eve", 10);
            leader.onMemberLeft(id, false);
        }

        leader.acknowledge("ack.1", SequenceRanges.of(1, 10));

        assertThat(pending(100)).isZero();
    }

    @Test
    void shouldReassignTheMessagesOfALeavingMemberEvenlyInFewRuns() {
        joinThree(MESSAGES);
        deliveries.clear();

        leader.onMemberLeft(1, false);

        assertThat(deliveries).hasSizeLessThanOrEqualTo(1_024);
        assertThat(pending(100)).isEqualTo(MESSAGES);
        assertThat(members(100))
                .allSatisfy(member -> assertThat(member.pending()).isGreaterThan(MESSAGES * 49 / 100));
        assertThat(questions).as("about what was sent").isOne();
    }

    @Test
    void shouldDistributeNewAndOverdueMessagesInFewRuns() {
        joinThree(0);

        leader.onMessages(7, 1, MESSAGES);
        assertThat(deliveries).hasSizeLessThanOrEqualTo(1_024);
        for (int round = 0; round < 60; round++) {
            now += ACK_WAIT;
            leader.expire(1 + round % 3);
        }

        assertThat(pending(100)).isEqualTo(MESSAGES);
        assertThat(reportedRanges()).isLessThanOrEqualTo(PendingCharge.RANGES_MAX / 2);
    }

    @Test
    void shouldStopDeliveringWhenSingleMessagesPileUpAndGoOnAfterAcks() {
        joinThree(0);
        for (long stored = 1; stored <= 20_000; stored++) {
            leader.onMessages(7, 1, stored);
        }
        assertThat(pending(100)).isEqualTo(PendingCharge.RANGES_MAX / 2);
        assertThat(leader.statusesAfter(0, 0).get(0).isPendingMemoryFull()).isTrue();
        assertThat(leader.dirtyConsumers().isBlockedOnReservation()).isFalse();

        leader.acknowledge("ack.1", SequenceRanges.of(1, 10_000));

        assertThat(pending(100)).isEqualTo(10_000);
        assertThat(stops).containsOnly(Limit.PENDING_MEMORY);
        assertThat(leader.statusesAfter(0, 0).get(0).isPendingMemoryFull()).isFalse();
    }

    @Test
    void shouldRedeliverWhatScatteredAcksCannotRecordAndAlwaysTakeAcksInOrder() {
        join(100, 1, "ann", MESSAGES);

        ackSparsely(1, 40_000);
        assertThat(reportedRanges()).isEqualTo(PendingCharge.RANGES_MAX);
        assertThat(pending(100)).isEqualTo(MESSAGES - PendingCharge.RANGES_MAX + 1);

        now += ACK_WAIT;
        leader.expire(1);
        assertThat(deliveries.get(deliveries.size() - 1).first())
                .isEqualTo(SPACING * (PendingCharge.RANGES_MAX - 1) + 1);
        for (long last = SPACING; last <= 40_000 * SPACING; last += SPACING) {
            leader.acknowledge("ack.1", SequenceRanges.of(last - SPACING + 1, last));
        }
        assertThat(pending(100)).isEqualTo(MESSAGES - 40_000 * SPACING);
    }

    @Test
    void shouldCountIgnoredAcksAndMakeNoDeadLettersOfTheirMessages() {
        leader.limitMemory(1);
        join(100, 1, "ann", 200);
        leader.acknowledge("ack.1", SequenceRanges.of(2, 100));

        for (int round = 0; round < 150; round++) {
            leader.acknowledge("ack.1", SequenceRanges.of(104, 105));
            now += ACK_WAIT;
            leader.expire(1);
        }
        leader.dirtyConsumers().next();

        assertThat(ignoredAcks).isEqualTo(300);
        assertThat(leader.dirtyConsumers().exhausted(100))
                .extracting(ExhaustedMessage::sequence)
                .containsExactly(1L);
    }

    @Test
    void shouldDeliverToOthersAndRecordTheirAcksWhileTwoUsersHoldAllTheyCan() {
        leader.limitMemory(4 * MemoryCost.ofPendingRanges(10_000));
        join(100, 100, "ann", MESSAGES);
        ackSparsely(100, 25_000);
        join(101, 101, "ben", MESSAGES);
        ackSparsely(101, 25_000);
        for (long group = 1_000; group < 2_000; group++) {
            join(group, group, "ann", MESSAGES);
            ackSparsely(group, 2);
        }
        ignoredAcks = 0;

        join(200, 200, "carol", MESSAGES);
        ackSparsely(200, 50);
        leader.onMessages(7, 1, MESSAGES + 1);

        assertThat(ignoredAcks).isZero();
        assertThat(pending(200)).isEqualTo(MESSAGES + 1 - 50);
    }

    @Test
    void shouldNotLetMembersThatComeAndGoLeaveRangesBeyondTheBudget() {
        leader.limitMemory(1);
        for (long member = 1; member <= 100; member++) {
            join(100, member, "ann", MESSAGES);
        }
        ackSparsely(1, 500);
        for (long member = 2; member <= 100; member++) {
            leader.onMemberLeft(member, false);
        }

        assertThat(reportedRanges()).isEqualTo(2);
    }

    @Test
    void shouldKeepAllConsumersOfAUserWithinItsShareAndServeOthers() {
        leader.limitMemory(4 * MemoryCost.ofPendingRanges(1_000));
        for (long group = 100; group < 108; group++) {
            join(group, group, "ann", MESSAGES);
            ackSparsely(group, 1_000);
        }
        assertThat(reportedRanges()).isBetween(800, 807 + 8 * 2);

        join(200, 200, "ben", MESSAGES);
        ackSparsely(200, 100);
        assertThat(pending(200)).isEqualTo(MESSAGES - 100);

        leader.onMemberLeft(100, false);
        ackSparsely(101, 100);
        assertThat(pending(101)).isEqualTo(MESSAGES - 100);
    }

    @Test
    void shouldReportAFullWindowOnceAfterAnAckWaitWithoutAcks() {
        leader.onMember(
                new ConsumerState(1, 7, "orders", 1, 10, "", "", 0, 10),
                new MemberState(1, 1, "inbox", "ack.1", 2, ACK_WAIT, true, false, null));
        leader.expire(1);
        assertThat(stops).isEmpty();

        for (int round = 0; round < 3; round++) {
            now += ACK_WAIT;
            leader.expire(1);
        }

        assertThat(stops).containsExactly(Limit.MAX_IN_FLIGHT);
    }
}
