package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.raftsm.delivery.pending.PendingIndex;
import io.stanchion.raftsm.delivery.pending.PendingMessages;
import io.stanchion.raftsm.delivery.pending.PendingMessages.Range;
import io.stanchion.raftsm.delivery.pending.RangeLimits;
import io.stanchion.raftsm.delivery.pending.SequenceRanges;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import java.util.List;

/**
 * The member that stands for all JetStream clients of a consumer. It shares position, pending ranges, memory limits and reports with the other
 * members. Unlike them, it is not assigned ranges of unread messages: filters, byte limits and ack subjects depend on the stored records. So
 * its {@link Demand} takes messages when it has read them. Owned by the leader's thread.
 */
public final class OnDemandMember {
    /** No client session owns this member, and it is always online. */
    private static final long NO_SESSION = -1;

    private final Dispatchers all;
    private final Dispatcher consumer;
    private final Member member;

    /** What the clients of the member ask for. */
    public interface Demand {
        /** How many new messages the clients would take now. */
        long credit();

        /** The stream, the position or the reservation may have changed. */
        void onChanged();

        /** Takes over messages of another member. They are delivered when a client asks. */
        void takeOver(Range range);

        void addTo(ConsumerProgress.Builder report);

        void onReported(ConsumerProgress report);

        void onReportLost(ConsumerProgress report);

        /** Whether another report should shrink a reservation once the clients are idle. */
        boolean isOverReserved();
    }

    /** Adds the member to its consumer. The caller calls {@link #serve} next. */
    public OnDemandMember(Dispatchers all, ConsumerState state, long id, List<Range> pending) {
        this.all = all;
        consumer = all.consumer(state);
        member = consumer.restore(new MemberState(id, NO_SESSION, "", "", 0, 0, true, false), pending);
        all.countWithoutSubscriptions(consumer.members().size() == 1 ? 1 : 0);
    }

    public void serve(Demand demand) {
        member.demand = demand;
        consumer.demand = demand;
    }

    /** Removes the member. Other members take over its pending messages; without any, the consumer is gone. */
    public void leave() {
        consumer.demand = null;
        all.countWithoutSubscriptions(consumer.members().size() == 1 ? -1 : 0);
        all.removeMember(member, false);
    }

    public long id() {
        return member.id();
    }

    public long channelId() {
        return consumer.channel().id;
    }

    public long firstStored() {
        return consumer.channel().first;
    }

    public PendingMessages pending() {
        return member.pending;
    }

    public PendingIndex index() {
        return member.index;
    }

    public RangeLimits rangeLimits() {
        return consumer.rangeLimits;
    }

    /** Every message up to this sequence was delivered, does not match the filter, or was deleted. */
    public long position() {
        return consumer.nextNew() - 1;
    }

    public long lastDeliverable() {
        return consumer.lastDeliverable();
    }

    /** Moves the position forward. */
    public void advance(long last) {
        consumer.advance(Math.max(last, consumer.lastSent()));
        markChanged();
    }

    /** Adds messages that were delivered for the first time. */
    public void addDelivered(Range range) {
        if (consumer.members().size() == 1) {
            member.pending.addAfterSettled(range);
        } else {
            member.pending.add(range);
        }
    }

    /** Lets the other members have their turn. */
    public void onServed() {
        all.deliverNew(consumer);
    }

    /** The last sequence that an earlier leader may have delivered after its last report. */
    public long maybeDeliveredUntil() {
        return consumer.maybeDeliveredUntil();
    }

    public void markMaybeDeliveredUntil(long sequence) {
        consumer.markMaybeDeliveredUntil(Math.max(sequence, consumer.maybeDeliveredUntil()));
    }

    /** An ack shows that an earlier leader has delivered up to this sequence. Returns whether that has moved the position. */
    public boolean inferDelivered(long acknowledged) {
        return consumer.inferDelivered(member, acknowledged);
    }

    /** Settles these messages, at whichever member they are pending. */
    public void settle(SequenceRanges done) {
        consumer.settle(member, done);
        markChanged();
    }

    /** Puts the consumer into the next report. */
    public void markChanged() {
        all.dirtyConsumers().add(consumer);
    }

    /** Asks for a report at once. */
    public void markUrgent() {
        all.dirtyConsumers().addUrgent(consumer);
    }
}
