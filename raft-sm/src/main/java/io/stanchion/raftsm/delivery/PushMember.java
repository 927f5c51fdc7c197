package io.stanchion.raftsm.delivery;

import static io.stanchion.raftsm.delivery.state.PendingMessages.DEADLINE_STEP_NANOS;

import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A subscription of NATS Streaming. It is assigned sequences as far as its window allows, and the messages are read afterwards. */
final class PushMember extends Member {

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

    /** Null unless its messages have recently waited long to be sent. */
    @Nullable
    DelayedMessages delayed;

    PushMember(Dispatcher consumer, MemberState state, List<Range> restored) {
        super(consumer, restored);
        this.state = state;
        acks.restore(this, consumer.nowNanos());
    }

    /** A copy of the subscriptions among the members of a consumer. */
    static List<PushMember> allOf(Dispatcher consumer) {
        return consumer.members().stream()
                .filter(PushMember.class::isInstance)
                .map(PushMember.class::cast)
                .toList();
    }

    @Override
    long id() {
        return state.id();
    }

    @Override
    long session() {
        return state.session();
    }

    @Override
    boolean isStarted() {
        return hasResponse() && !consumer.isPaused();
    }

    /** Whether its client has the subscribe response. */
    boolean hasResponse() {
        return state.isOnline() && (isAnswered || state.isStarted());
    }

    @Override
    boolean hasFailedHeartbeat() {
        return state.hasFailedHeartbeat();
    }

    /** How many new messages its window allows; below 1 if it must acknowledge something first. */
    long freeSlots() {
        return state.maxInFlight() - pending.size();
    }

    /** Its node may be filling the free slots with prefetched messages. */
    @Override
    long credit() {
        return hasPrefetched() ? 0 : freeSlots();
    }

    boolean hasPrefetched() {
        return prefetch != null && !prefetch.messages.isEmpty();
    }

    @Override
    long deadline(long nowNanos) {
        long exact = nowNanos + state.ackWaitNanos();
        return Math.floorDiv(exact + DEADLINE_STEP_NANOS - 1, DEADLINE_STEP_NANOS) * DEADLINE_STEP_NANOS;
    }

    /** When these pending messages were last assigned to it, on the log's clock. */
    long assignedNanos(Range range) {
        return range.deadlineNanos() - state.ackWaitNanos();
    }

    /** Dates the messages that this leader has assigned since a time to the present. */
    void restartAckWaitsSince(long sinceNanos, long nowNanos) {
        for (Range range : pending.ranges()) {
            if (range.term() == consumer.term && !range.isExhausted() && assignedNanos(range) >= sinceNanos) {
                pending.remove(range.first(), range.last());
                pending.add(range.withDeadline(deadline(nowNanos)));
            }
        }
    }

    @Override
    List<Range> asReported(List<Range> ranges) {
        return delayed == null
                ? ranges
                : ranges.stream().map(delayed::asReported).toList();
    }

    @Override
    boolean tryAssign(Range range) {
        consumer.advance(range.last());
        consumer.rotate(this);
        deliver(range);
        return true;
    }

    @Override
    void deliver(Range range) {
        if (consumer.group != null) {
            consumer.group.recall(this); // a buffer counts only its own deliveries against the window
        }
        Range rest = range;
        for (long last = consumer.letters.lastOfRead(rest.first());
                last < rest.last();
                last = consumer.letters.lastOfRead(rest.first())) {
            send(rest.part(rest.first(), last));
            rest = rest.part(last + 1, rest.last());
        }
        send(rest);
    }

    /** @param range messages of the channel, or one message that is read from its dead letter */
    private void send(Range range) {
        if (consumer.channel().isView() && consumer.letters.get(range.first()) == null) {
            // The lookup may take long, and may find other subjects. Until it has ended, no delivery can fail.
            addPending(range.unsent());
            consumer.sink.deliverMatches(consumer.id(), delivery(range.span(), range.redeliveries(), null));
        } else {
            addPending(range);
            Delivery.Prefetch limits = consumer.group != null ? null : consumer.prefetch.with(this, range);
            consumer.sink.deliver(delivery(range.span(), range.redeliveries(), limits));
        }
        consumer.sink.armTimer(id(), range.deadlineNanos());
    }

    /** Sends the pending messages that were never sent to this member, such as those of a member that has left. */
    void deliverUnsent() {
        if (isStarted()) {
            AckTimeoutRedelivery.redeliverMatching(this, range -> range.term() == 0);
        }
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
                state.recipient(),
                consumer.letters.get(span.first()));
    }

    void addPending(Range delivered) {
        acks.onDelivered(consumer.nowNanos());
        highestDelivered = Math.max(highestDelivered, delivered.last());
        if (consumer.group != null || delivered.redeliveries() > 0) {
            pending.add(delivered);
        } else {
            pending.addAfterSettled(delivered); // no other member can have earlier messages
        }
    }

    @Override
    long settle(SequenceRanges done) {
        long settled = super.settle(done);
        if (settled > 0) {
            acks.acknowledged(settled, pending.isEmpty(), consumer.nowNanos());
        }
        return settled;
    }

    /** Ends its prefetch buffer, because the member or its connection is gone. */
    void abandonPrefetch() {
        consumer.prefetch.abandon(this);
        if (consumer.group != null) {
            consumer.group.abandon(this);
        }
    }

    /** Asks for a call of {@link Dispatchers#expire} at the next deadline: of its start, its prefetch buffer or an ack. */
    void armTimer() {
        if (state.isOnline() && !state.isStarted()) {
            consumer.sink.armTimer(id(), startByNanos);
        }
        if (consumer.group != null) {
            consumer.group.armTimer(this);
        }
        long earliest = pending.earliestDeadline();
        if (isStarted() && !pending.isEmpty() && earliest != PendingMessages.EXHAUSTED) {
            // Messages that are still overdue wait for a heartbeat. The timer must not spin meanwhile.
            long now = consumer.nowNanos();
            consumer.sink.armTimer(id(), earliest <= now ? deadline(now) : earliest);
        }
    }
}
