package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The messages in one {@link MemberPrefetchHandle}, from its opening until its node has reported its end. They are not pending, and
 * have no ack deadline, before they are delivered. Outside this package, this class only identifies the buffer.
 */
public final class MemberPrefetch {
    /** A buffer is recalled if it was not refilled for this time, because its member has become slow. */
    static final long HOLD_NANOS = 500_000_000L;

    /** A recalled buffer is abandoned if its node does not answer within this time. */
    static final long RECALL_TIMEOUT_NANOS = 1_000_000_000L;

    /** A buffer is refilled when it has room for this many messages. */
    static final int REFILL_MESSAGES = PrefetchBuffer.MESSAGES_MAX / 2;

    final PushMember member;

    /** No range has gaps. */
    final PendingMessages messages;

    private final DeliverySink sink;
    private final LongSupplier logNanos;
    private final MemberPrefetchHandle buffer;
    private boolean isRecalled;
    private long deadlineNanos;

    /** What the buffer held when it was abandoned. */
    private List<Range> abandoned = List.of();

    MemberPrefetch(PushMember member, DeliverySink sink, LongSupplier logNanos) {
        this.member = member;
        this.sink = sink;
        this.logNanos = logNanos;
        this.messages = PendingMessages.chargedTo(member.consumer.rangeLimits.charge);
        long next = member.consumer.nextNew();
        Delivery.Prefetch limits = new Delivery.Prefetch(member.state.ackInbox(), member.state.maxInFlight(), next);
        this.buffer = sink.openBuffer(member.delivery(SequenceSpan.of(next, next), 0, limits), this);
    }

    /** Adds new messages while there is room. */
    void refill() {
        Dispatcher consumer = member.consumer;
        while (!isRecalled && messages.size() <= PrefetchBuffer.MESSAGES_MAX - REFILL_MESSAGES) {
            long first = consumer.nextNew();
            long wanted = Math.min(consumer.lastDeliverable(), first + REFILL_MESSAGES - 1);
            long last = first <= wanted ? buffer.add(first, wanted) : first - 1;
            if (last < first) {
                return;
            }
            messages.add(new Range(first, last, 0, 0, 0));
            consumer.advance(last);
            deadlineNanos = logNanos.getAsLong() + HOLD_NANOS;
        }
    }

    /** Whether the member has a free slot that its node has not filled from this buffer. */
    boolean isAwaited() {
        return !isRecalled && !messages.isEmpty() && member.freeSlots() > 0;
    }

    /** Fills the member's window from the buffer. Returns false if the buffer cannot deliver now. */
    boolean tryRelease() {
        long left = member.freeSlots();
        long last = 0;
        for (Range range : messages.ranges()) {
            last = left > 0 ? Math.min(range.last(), range.first() + left - 1) : last;
            left -= range.size();
        }
        if (!buffer.tryRelease(last)) {
            return false;
        }
        onDelivered(last);
        return true;
    }

    /** The messages up to this sequence become pending at the member. */
    void onDelivered(long last) {
        for (Range range : messages.ranges()) {
            if (range.first() <= last) {
                Range delivered = member.consumer.deliveredNow(member, range.first(), Math.min(range.last(), last), 0);
                messages.remove(delivered.first(), delivered.last());
                member.addPending(delivered);
                sink.armTimer(member.id(), delivered.deadlineNanos());
            }
        }
    }

    /** An ack of a buffered message proves its delivery, even if the report of the member's node is lost or late. */
    void inferDelivered(SequenceRanges acknowledged) {
        for (int i = 0; i < acknowledged.ranges(); i++) {
            if (messages.hasAny(acknowledged.first(i), acknowledged.last(i))) {
                onDelivered(acknowledged.last(i));
            }
        }
    }

    /** Ends the buffer, and waits for its node to report what was delivered. */
    void recall() {
        if (!isRecalled) {
            isRecalled = true;
            deadlineNanos = logNanos.getAsLong() + RECALL_TIMEOUT_NANOS;
            buffer.close();
        }
    }

    boolean isRecalled() {
        return isRecalled;
    }

    /** When the buffer is recalled or, if it is recalled already, abandoned. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Removes and returns the messages, although it is unknown which of them were delivered. */
    List<Range> abandon() {
        abandoned = messages.takeAll();
        return abandoned;
    }

    List<Range> abandoned() {
        return abandoned;
    }
}
