package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.List;
import java.util.Objects;

/**
 * The member that stands for all JetStream clients of a consumer. It shares position, pending ranges, memory limits and reports with the other
 * members. Unlike them, it is not assigned ranges of unread messages: filters, byte limits and ack subjects depend on the stored records. So
 * its {@link Demand} takes messages when it has read them. Owned by the leader's thread.
 */
public final class PullMember {
    /** No client session owns this member, and it is always online. */
    private static final long NO_SESSION = -1;

    private final Dispatchers all;
    private final Dispatcher consumer;
    private final Member member;

    /** What the clients of the member ask for. */
    public interface Demand {
        /** How many new messages the clients would take now. */
        long credit();

        /** Whether a client waits for messages, also if the window has no room. */
        boolean isWaiting();

        /** Ends the waiting requests, because a subscriber has resumed the durable. */
        void endRequests();

        /** Removes and returns the pending messages that are due for a redelivery. */
        List<Range> takeDue();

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
    public PullMember(Dispatchers all, ConsumerState state, long id, List<Range> pending) {
        this.all = all;
        consumer = all.consumer(state);
        member = consumer.restore(new MemberState(id, NO_SESSION, "", "", 0, 0, true, false), pending);
        all.settledEarly(consumer).forEach(done -> member.pending.settle(done, consumer.rangeLimits::maySplit));
        all.countWithoutSubscriptions(consumer.members().size() == 1 ? 1 : 0);
    }

    public void serve(Demand demand) {
        member.demand = demand;
        consumer.demand = demand;
        consumer.shared = consumer.members().size() > 1 ? this : null;
    }

    /** Removes the member. Other members take over its pending messages; without any, the consumer is gone. */
    public void leave() {
        consumer.demand = null;
        consumer.shared = null;
        all.countWithoutSubscriptions(consumer.members().size() == 1 ? -1 : 0);
        all.removeMember(member, false);
    }

    public long id() {
        return member.id();
    }

    public long channelId() {
        return consumer.channel().id;
    }

    public BudgetOwner owner() {
        return consumer.state.owner();
    }

    public long firstStored() {
        return consumer.channel().first;
    }

    /** Like {@link Dispatchers#onMessages}, for all consumers of the channel, but it serves none of them. */
    public void moveChannelBounds(long firstStored, long lastStored) {
        consumer.channel().advance(firstStored, lastStored);
    }

    public PendingMessages pending() {
        return member.pending;
    }

    public PendingIndex index() {
        return member.index;
    }

    public PendingRangeLimiter rangeLimits() {
        return consumer.rangeLimits;
    }

    /** Every message up to this sequence was delivered, does not match the filter, or was deleted. */
    public long position() {
        return consumer.nextNew() - 1;
    }

    /** Beside other members, this one gets an equal part of the new messages when it is the best. */
    public long lastDeliverable() {
        long last = consumer.lastDeliverable();
        if (!isShared()) {
            return last;
        }
        EligibleMembers selection = EligibleMembers.among(consumer.members());
        return selection.best != member
                ? position()
                : Math.min(last, position() + Math.max(1, (last - position()) / selection.membersWithCredit));
    }

    // Durables of NATS Streaming

    /** Whether the consumer has subscriptions too. */
    public boolean isShared() {
        return consumer.members().size() > 1;
    }

    /** Whether the consumer is a plain durable whose subscriber is online. Only that subscriber gets messages then. */
    public boolean isHeldBySubscriber() {
        return consumer.group == null && hasSubscriber();
    }

    /** Whether a client of NATS Streaming is subscribed. */
    public boolean hasSubscriber() {
        return isShared() && subscription().state.isOnline();
    }

    /**
     * Leaves messages to the dead letters if they have reached the delivery limit of the durable. Returns whether they have.
     *
     * @param range not pending at this moment
     */
    public boolean tryExhaust(Range range) {
        boolean isExhausted = isShared() && consumer.attempts.areExhausted(range);
        if (isExhausted) {
            consumer.exhausted.add(member, range);
        }
        return isExhausted;
    }

    /** See {@link ConsumerState#mayBeUsedBy}. */
    public boolean mayBeUsedBy(String restrictedUser) {
        return !isShared() || consumer.state.mayBeUsedBy(restrictedUser);
    }

    /** Any subscription. An offline one is the only one. */
    private Member subscription() {
        return consumer.members().get(consumer.members().get(0) == member ? 1 : 0);
    }

    /** Moves pending messages to the protocol that has a client for them. Returns whether there were any. */
    boolean handOver() {
        Demand demand = Objects.requireNonNull(member.demand);
        if (isHeldBySubscriber()) {
            demand.endRequests();
            return !member.pending.isEmpty() && giveToSubscriptions(member.pending.takeAll());
        } else if (demand.isWaiting()) {
            return takeFromOffline();
        }
        return hasSubscriber() && giveToSubscriptions(demand.takeDue());
    }

    private boolean giveToSubscriptions(List<Range> ranges) {
        if (!ranges.isEmpty()) {
            consumer.reassign(ranges, new ReassignmentTargets(consumer.members(), 0));
        }
        return !ranges.isEmpty();
    }

    /** Takes over what the last subscriber has left, if it is offline. Returns whether there was anything. */
    public boolean takeFromOffline() {
        if (!isShared()
                || subscription().state.isOnline()
                || subscription().pending.isEmpty()) {
            return false;
        }
        subscription().pending.takeAll().forEach(range -> consumer.redeliverWithinLimit(member, range));
        markChanged();
        return true;
    }

    /** The pending messages of all members. */
    public long pendingOfAll() {
        return consumer.members().stream()
                .mapToLong(each -> each.pending.sizeFrom(firstStored()))
                .sum();
    }

    /** The messages up to the position that a queue group has yet to deliver. */
    public SequenceRanges undelivered() {
        return consumer.group == null ? SequenceRanges.EMPTY : consumer.group.undelivered();
    }

    /** All messages up to this sequence are acknowledged or deleted. */
    public long ackFloor() {
        long oldest = undelivered().nextPresent(0);
        for (Member each : consumer.members()) {
            oldest = Math.min(oldest, each.pending.first());
        }
        return Math.min(position(), Math.max(oldest, firstStored()) - 1);
    }

    // Deliveries and acks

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
            consumer.rotate(member);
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
