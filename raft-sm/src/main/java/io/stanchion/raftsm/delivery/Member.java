package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A subscriber that shares the messages of a consumer, and what it has not acknowledged yet. */
final class Member {
    /** Deadlines are rounded up to a multiple of this, so that messages delivered one by one share a range. */
    private static final long DEADLINE_STEP_NANOS = 10_000_000L;

    final Dispatcher consumer;
    final PendingMessages pending;
    final PendingIndex index;
    final AckHistory acks = new AckHistory();
    MemberState state;

    /** The leader starts the subscription itself if no gateway has done so by this time. */
    long startByNanos;

    /** The client has the subscribe response, and {@code StartDelivery} may not be applied yet. */
    boolean isAnswered;

    /** The highest sequence that it may have received from this leader. */
    long highestDelivered;

    /** Its prefetch buffer in a queue group; null if it has none. */
    @Nullable
    MemberPrefetch prefetch;

    /** Only for an {@link PullMember}. */
    PullMember.@Nullable Demand demand;

    Member(Dispatcher consumer, MemberState state) {
        this.consumer = consumer;
        this.state = state;
        this.index = new PendingIndex(consumer.rangeLimits.charge, consumer.changes);
        this.pending = new PendingMessages(index);
    }

    long id() {
        return state.id();
    }

    /** Whether it can be sent messages. */
    boolean isStarted() {
        return state.isOnline() && (isAnswered || state.isStarted());
    }

    /** Whether it can be chosen for messages of other members. Nobody may ever ask a pull member that has no credit. */
    boolean isCandidate() {
        return demand == null || demand.credit() > 0;
    }

    boolean hasFailedHeartbeat() {
        return state.hasFailedHeartbeat();
    }

    /** How many new messages its window allows; below 1 if it must acknowledge something first. */
    long freeSlots() {
        return state.maxInFlight() - pending.size();
    }

    /** How many messages the leader may assign to it. Its node may be filling the free slots with prefetched messages. */
    long credit() {
        if (demand != null) {
            return demand.credit();
        }
        return hasPrefetched() ? 0 : freeSlots();
    }

    boolean hasPrefetched() {
        return prefetch != null && !prefetch.messages.isEmpty();
    }

    /** The ack deadline of a message that is delivered at this time. */
    long deadline(long nowNanos) {
        long exact = nowNanos + state.ackWaitNanos();
        return Math.floorDiv(exact + DEADLINE_STEP_NANOS - 1, DEADLINE_STEP_NANOS) * DEADLINE_STEP_NANOS;
    }

    Delivery delivery(SequenceSpan span, int redeliveries, Delivery.@Nullable Prefetch limits) {
        ChannelRange channel = consumer.channel();
        return new Delivery(
                id(),
                state.inbox(),
                channel.sourceId,
                channel.name,
                span.first(),
                span.last(),
                span.gaps(),
                redeliveries,
                limits,
                state.recipient());
    }

    void addPending(PendingMessages.Range delivered, long nowNanos) {
        acks.onDelivered(nowNanos);
        highestDelivered = Math.max(highestDelivered, delivered.last());
        if (consumer.group != null || delivered.redeliveries() > 0) {
            pending.add(delivered);
        } else {
            pending.addAfterSettled(delivered); // no other member can have earlier messages
        }
    }

    /** Returns how many of these messages were pending here. */
    long settle(SequenceRanges done, long nowNanos) {
        long settled = pending.settle(done, consumer.rangeLimits::maySplit);
        if (settled > 0) {
            acks.acknowledged(settled, pending.isEmpty(), nowNanos);
        }
        return settled;
    }

    /** Adds the pending messages that a report covers to the report. */
    void addTo(ConsumerProgress.Builder report, SequenceRanges covered) {
        List<Long> numbers = RangeCodec.encode(pending.rangesBeginningIn(covered));
        if (!numbers.isEmpty()) {
            report.addMembers(MemberProgress.newBuilder().setSubscription(id()).addAllPending(numbers));
        }
    }

    static Member lessLoaded(@Nullable Member one, Member other) {
        return one == null || other.pending.size() < one.pending.size() ? other : one;
    }
}
