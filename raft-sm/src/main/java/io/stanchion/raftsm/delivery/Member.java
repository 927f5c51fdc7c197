package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Shares the messages of a consumer with its other members, and holds those that it has not acknowledged yet. */
abstract sealed class Member permits PushMember, PullMember {
    final Dispatcher consumer;
    final PendingMessages pending;

    /** @param restored its pending messages in the replicated state */
    Member(Dispatcher consumer, List<Range> restored) {
        this.consumer = consumer;
        this.pending = new PendingMessages(consumer.rangeLimits.charge, consumer.changes);
        restored.forEach(pending::restore);
    }

    abstract long id();

    /** The client session that owns it; 0 if it is offline. */
    abstract long session();

    /** Whether it can be sent messages. */
    abstract boolean isStarted();

    /** Whether it can be chosen for messages of other members. */
    boolean isCandidate() {
        return true;
    }

    abstract boolean hasFailedHeartbeat();

    /** How many new messages it can take now. */
    abstract long credit();

    /** The ack deadline of a message that is assigned to it at this time. */
    abstract long deadline(long nowNanos);

    /** Offers the next new messages. Returns false if it takes them later; no other member gets them until then. */
    abstract boolean tryAssign(Range range);

    /** Makes these messages pending here, and has them sent. */
    abstract void deliver(Range range);

    /** Returns how many of these messages were pending here. */
    long settle(SequenceRanges done) {
        return pending.settle(done, consumer.rangeLimits::maySplit);
    }

    /** Settles a message that has become a dead letter, whatever memory that takes. */
    public void settleDeadLetter(long sequence) {
        pending.settle(SequenceRanges.of(sequence, sequence), () -> true);
    }

    /** Exchanges pending messages with other members, before new messages are assigned. Returns whether there were any. */
    boolean handOver() {
        return false;
    }

    /** Adds the pending messages that a report covers to the report. */
    void addTo(ConsumerProgress.Builder report, SequenceRanges covered) {
        List<Long> numbers = RangeCodec.encode(asReported(pending.within(covered)));
        if (!numbers.isEmpty()) {
            report.addMembers(MemberProgress.newBuilder().setSubscription(id()).addAllPending(numbers));
        }
    }

    /** These pending messages as the next leader is to see them. */
    List<Range> asReported(List<Range> ranges) {
        return ranges;
    }

    static Member lessLoaded(@Nullable Member one, Member other) {
        return one == null || other.pending.size() < one.pending.size() ? other : one;
    }
}
