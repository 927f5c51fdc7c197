package io.stanchion.raftsm.delivery;

import static java.util.Objects.requireNonNull;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches messages for the fast members of a queue group that has a backlog, and recalls them when another member is
 * idle.
 *
 * <p>Each buffer gets other messages, so the group's position moves when a message is prefetched. An unsettled message up to
 * that position is in exactly one place: pending at a member, in the buffer of a member, or unassigned. Unassigned messages
 * were recalled, or were prefetched by an earlier leader. They go to the next members with credit, before any new message.
 *
 * <p>Programs may expect that messages without the redelivered flag arrive in ascending order. So a recalled message 5 is flagged
 * for a member that has received 67. A recall is no failed delivery, and does not count towards dead letters.
 */
final class GroupPrefetch {
    /** A member that needs longer for a message gains little from prefetch, and would delay the messages in its buffer. */
    private static final long FAST_ACK_NANOS = 10_000_000L;

    private final Dispatcher consumer;
    private final DeliverySink sink;
    private final LongSupplier logNanos;

    /** The redelivery count is 1 if a message may have been delivered, and otherwise 0. No range has gaps. */
    private final PendingMessages unassigned;

    /** A member that has just acknowledged quickly. */
    private @Nullable PushMember toRefill;

    GroupPrefetch(Dispatcher consumer, DeliverySink sink, LongSupplier logNanos) {
        this.consumer = consumer;
        this.sink = sink;
        this.logNanos = logNanos;
        this.unassigned = PendingMessages.chargedTo(consumer.rangeLimits.charge);
    }

    // Delivery

    /**
     * Delivers unassigned and buffered messages to members with free slots, and refills a buffer. Returns whether any message
     * was delivered, or dropped because it is no longer stored.
     */
    boolean deliver() {
        consumer.members().forEach(this::expire);
        long unassignedBefore = unassigned.size();
        consumer.channel().dropDeleted(unassigned);
        deliverUnassigned();
        boolean isAny = unassigned.size() < unassignedBefore;
        if (toRefill != null) {
            refill(toRefill);
            toRefill = null;
        }
        for (Member each : consumer.members()) {
            if (each instanceof PushMember member && member.prefetch != null && member.prefetch.isAwaited()) {
                isAny = true;
                if (!member.prefetch.tryRelease()) {
                    recall(member);
                }
            }
        }
        return isAny;
    }

    private void deliverUnassigned() {
        while (!unassigned.isEmpty()) {
            EligibleMembers selection = EligibleMembers.among(consumer.members());
            Member member = selection.best != null ? selection.best : selection.bestOfFailed;
            // These messages hold ranges themselves, so an idle member gets them even if no range is available.
            if (member == null || (consumer.rangeLimits.available() <= 0 && !member.pending.isEmpty())) {
                return;
            }
            Range range = requireNonNull(unassigned.rangeContaining(unassigned.first()));
            long run = consumer.rangeLimits.runLength(Math.min(selection.totalCredit, unassigned.size()));
            long count = selection.membersWithCredit == 1 ? member.credit() : Math.min(run, member.credit());
            long last = Math.min(range.last(), range.first() + count - 1);
            unassigned.remove(range.first(), last);
            boolean isLate = member instanceof PushMember push && range.first() < push.highestDelivered;
            int redeliveries = isLate ? 1 : range.redeliveries();
            member.deliver(consumer.deliveredNow(member, range.first(), last, redeliveries));
        }
    }

    /** Prefetches only if the backlog suffices for all members, so that recalls are rare. */
    private void refill(PushMember member) {
        long needed = (long) MemberPrefetch.REFILL_MESSAGES * consumer.members().size();
        long next = consumer.nextNew();
        if (!unassigned.isEmpty()
                || next <= consumer.maybeDeliveredUntil()
                || consumer.channel().last - next + 1 < needed
                || consumer.rangeLimits.available() <= member.state.maxInFlight()) {
            return;
        }
        if (consumer.lastDeliverable() - next + 1 < needed) {
            consumer.markBlockedOnReservation();
            return;
        }
        if (member.prefetch == null) {
            member.prefetch = new MemberPrefetch(member, sink, logNanos);
        }
        member.prefetch.refill();
        armTimer(member);
    }

    /** Called before the acks of a member, or of a former member, are settled. */
    void onAcks(@Nullable Member acknowledging, SequenceRanges done) {
        unassigned.removeAll(done, consumer.rangeLimits::maySplit);
        if (!(acknowledging instanceof PushMember by)) {
            return;
        }
        if (by.prefetch != null) {
            by.prefetch.inferDelivered(done);
        }
        boolean isFast = (logNanos.getAsLong() - by.acks.idleSinceNanos()) / done.size() < FAST_ACK_NANOS;
        boolean isEligible =
                by.isStarted() && !by.hasFailedHeartbeat() && by.state.maxInFlight() <= PrefetchBuffer.WINDOW_MAX;
        toRefill = isFast && isEligible && !consumer.channel().isView() ? by : null;
    }

    // Taking messages back

    /** Recalls all buffers if a member has credit. Call this when there is no other message to give to that member. */
    void recallIfAnyIdle() {
        if (EligibleMembers.among(consumer.members()).best == null) {
            return;
        }
        for (Member each : consumer.members()) {
            if (each instanceof PushMember member && member.hasPrefetched()) {
                recall(member);
            }
        }
    }

    /** Ends the member's buffer. If it holds messages, the member gets no others until its node has answered. */
    void recall(PushMember member) {
        MemberPrefetch prefetch = member.prefetch;
        if (prefetch != null) {
            prefetch.recall();
            member.prefetch = member.hasPrefetched() ? prefetch : null;
            armTimer(member);
        }
    }

    /** Ends the member's buffer without waiting for its node. Until that node answers, the messages are flagged. */
    void abandon(PushMember member) {
        toRefill = null;
        MemberPrefetch prefetch = member.prefetch;
        if (prefetch != null) {
            member.prefetch = null;
            prefetch.recall();
            for (Range range : prefetch.abandon()) {
                addMaybeDelivered(range.first(), range.last());
                member.highestDelivered = Math.max(member.highestDelivered, range.last());
            }
        }
    }

    private void expire(Member any) {
        if (!(any instanceof PushMember member) || member.prefetch == null) {
            return;
        }
        MemberPrefetch prefetch = member.prefetch;
        boolean isDue = logNanos.getAsLong() >= prefetch.deadlineNanos();
        if (isDue && prefetch.isRecalled()) {
            abandon(member);
        } else if (isDue || prefetch.messages.first() < consumer.channel().first) {
            recall(member);
        }
    }

    void armTimer(PushMember member) {
        if (member.prefetch != null && member.hasPrefetched()) {
            sink.armTimer(member.id(), member.prefetch.deadlineNanos());
        }
    }

    /** See {@link PrefetchProgressHandler#onMemberProgress}. */
    void onProgress(MemberPrefetch prefetch, long last, boolean isEnded) {
        prefetch.onDelivered(last);
        if (!isEnded) {
            return;
        }
        prefetch.messages.takeAll().forEach(unassigned::add);
        if (prefetch.member.prefetch == prefetch) {
            prefetch.member.prefetch = null;
        }
        for (Range range : prefetch.abandoned()) {
            for (long sequence = Math.max(range.first(), last + 1); sequence <= range.last(); sequence++) {
                if (unassigned.remove(sequence, sequence) > 0) {
                    unassigned.add(range.part(sequence, sequence)); // was not delivered after all
                }
            }
        }
    }

    /** Adds messages that are pending at no member, and need the redelivered flag. */
    void addMaybeDelivered(long first, long last) {
        unassigned.add(new Range(first, last, 0, 1, 0));
    }

    // Reports and monitoring

    /** Takes over what an earlier leader has reported as {@link #undelivered}. */
    void restore(SequenceRanges reported) {
        for (int i = 0; i < reported.ranges(); i++) {
            addMaybeDelivered(reported.first(i), reported.last(i));
        }
    }

    /** The buffered and the unassigned messages. */
    SequenceRanges undelivered() {
        List<Range> all = new ArrayList<>(unassigned.ranges());
        for (Member each : consumer.members()) {
            if (each instanceof PushMember member && member.prefetch != null) {
                all.addAll(member.prefetch.messages.ranges());
            }
        }
        return SequenceRanges.covering(all);
    }
}
