package io.stanchion.raftsm.delivery;

import io.stanchion.limit.Limit;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The member that stands for all JetStream clients of a consumer. It shares position, pending ranges, memory limits and reports with the other
 * members. Unlike them, it is not assigned ranges of unread messages: filters, byte limits and ack subjects depend on the stored records. So
 * its {@link Demand} takes messages when it has read them. Owned by the leader's thread.
 */
public final class PullMember extends Member {
    /** No client session owns this member, and it is always online. */
    private static final long NO_SESSION = -1;

    private final Dispatchers all;
    private final long id;

    /** Null until {@link #serve}. */
    private @Nullable Demand demand;

    /** What the clients of the member ask for. */
    public interface Demand extends DispatchListener {
        /** How many new messages the clients would take now. */
        long credit();

        /** Whether a client waits for messages, also if the window has no room. */
        boolean isWaiting();

        /** Ends the waiting requests, because a subscriber has resumed the durable. */
        void endRequests();

        /** Removes and returns the pending messages that are due for a redelivery. */
        List<Range> takeDue();

        /** Takes over messages of another member. They are delivered when a client asks. */
        void takeOver(Range range);
    }

    /** Adds the member to its consumer. The caller calls {@link #serve} next. */
    public PullMember(Dispatchers all, ConsumerState state, JetStreamMemberState restored) {
        super(all.consumer(state), List.of());
        restored.restoreTo(pending, consumer.rangeLimits.charge);
        this.all = all;
        this.id = restored.id();
        consumer.addMember(this);
        all.onPullMemberJoined(this);
        all.settledEarly(consumer).forEach(this::settle);
    }

    public void serve(Demand served) {
        demand = served;
        consumer.listeners.add(served);
    }

    private Demand demand() {
        return Objects.requireNonNull(demand);
    }

    /** Removes the member. Other members take over its pending messages; without any, the consumer is gone. */
    public void leave() {
        all.onPullMemberLeft(this);
        consumer.listeners.remove(demand());
        all.removeMember(this, false);
    }

    @Override
    public long id() {
        return id;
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

    public long lastStored() {
        return consumer.channel().last;
    }

    public PendingMessages pending() {
        return pending;
    }

    public UnreportedChanges changes() {
        return consumer.changes;
    }

    /** The changes of a compact consumer may not fit into one report. Must precede the first change. */
    public void limitReports(PendingMessages acknowledged) {
        if (consumer.rangeLimits.charge.isCompact()) {
            consumer.changes.limitReports(consumer.lastSent(), pending, acknowledged);
        }
    }

    /** Tells the operator that this limit keeps new messages from the clients. */
    public void onStopped(Limit limit) {
        consumer.sink.onStopped(consumer.state, limit);
    }

    public void onAcksIgnored(long messages) {
        consumer.sink.onAcksIgnored(messages);
    }

    public PendingRangeLimiter rangeLimits() {
        return consumer.rangeLimits;
    }

    /** Every message up to this sequence was delivered, does not match the filter, or was deleted. */
    public long position() {
        return consumer.nextNew() - 1;
    }

    /**
     * The end of the next run of new messages. Beside other members, this one gets an equal part of them when it is the best.
     *
     * @param firstMatch where the run begins. The dispatcher knows only the gaps that a converted stream had as a channel: if 61 was deleted
     *     before the conversion and 60 after it, the run after position 59 would end at 60, and never reach 62
     */
    public long lastDeliverable(long firstMatch) {
        if (!isShared()) {
            return consumer.channel().lastOfRun(Math.max(consumer.nextNew(), firstMatch));
        }
        long last = consumer.lastDeliverable();
        EligibleMembers selection = EligibleMembers.among(consumer.members());
        return selection.best != this
                ? position()
                : Math.min(last, position() + Math.max(1, (last - position()) / selection.membersWithCredit));
    }

    // Calls from the dispatcher

    @Override
    long session() {
        return NO_SESSION;
    }

    @Override
    boolean isStarted() {
        return true;
    }

    @Override
    boolean hasFailedHeartbeat() {
        return false;
    }

    /** Without credit, no client may ever ask for the messages. */
    @Override
    boolean isCandidate() {
        return demand().credit() > 0;
    }

    /** Alone, it needs no share of the messages, and reserves only consumer sequences. */
    @Override
    long credit() {
        return isShared() ? demand().credit() : 0;
    }

    @Override
    boolean tryAssign(Range range) {
        return false;
    }

    /** Assigned messages are due at once. Their ack wait begins when a client takes them. */
    @Override
    long deadline(long nowNanos) {
        return nowNanos;
    }

    @Override
    void deliver(Range range) {
        demand().takeOver(range);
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
        return isShared() && subscription().session() != 0;
    }

    /**
     * Leaves messages to the dead letters if they have reached the delivery limit of the durable. Returns whether they have.
     *
     * @param range not pending at this moment
     */
    public boolean tryExhaust(Range range) {
        boolean isExhausted = isShared() && consumer.attempts.areExhausted(range);
        if (isExhausted) {
            consumer.exhausted.add(this, range);
        }
        return isExhausted;
    }

    /** See {@link ConsumerState#mayBeUsedBy}. */
    public boolean mayBeUsedBy(String restrictedUser) {
        return !isShared() || consumer.state.mayBeUsedBy(restrictedUser);
    }

    /** Any subscription. An offline one is the only one. */
    private Member subscription() {
        return consumer.members().get(consumer.members().get(0) == this ? 1 : 0);
    }

    /** Moves pending messages to the protocol that has a client for them. Returns whether there were any. */
    @Override
    boolean handOver() {
        if (isHeldBySubscriber()) {
            demand().endRequests();
            return !pending.isEmpty() && giveToSubscriptions(pending.takeAll());
        } else if (demand().isWaiting()) {
            return takeFromOffline();
        }
        return hasSubscriber() && giveToSubscriptions(demand().takeDue());
    }

    private boolean giveToSubscriptions(List<Range> ranges) {
        if (!ranges.isEmpty()) {
            consumer.reassign(ranges, new ReassignmentTargets(consumer.members(), 0));
        }
        return !ranges.isEmpty();
    }

    /** Takes over what the last subscriber has left, if it is offline. Returns whether there was anything. */
    public boolean takeFromOffline() {
        if (!isShared() || hasSubscriber() || subscription().pending.isEmpty()) {
            return false;
        }
        subscription().pending.takeAll().forEach(range -> consumer.redeliverWithinLimit(this, range));
        markChanged();
        return true;
    }

    /** The pending messages of all members. */
    public long pendingOfAll() {
        return consumer.members().stream()
                        .mapToLong(each -> each.pending.sizeFrom(firstStored()))
                        .sum()
                + consumer.pendingLetters().countBelow(firstStored());
    }

    /** The messages up to the position that a queue group has yet to deliver. */
    public SequenceRanges undelivered() {
        return consumer.group == null ? SequenceRanges.EMPTY : consumer.group.undelivered();
    }

    /** Whether this message is among the {@link #settled} ones. */
    public boolean isSettled(long sequence) {
        return sequence <= position()
                && !undelivered().encloses(sequence, sequence)
                && consumer.members().stream().noneMatch(each -> each.pending.hasAny(sequence, sequence));
    }

    /** The sequences up to the position that no member will deliver again. */
    public SequenceRanges settled() {
        PendingMessages done = new PendingMessages();
        if (position() > 0) {
            done.restore(new Range(1, position(), 0, 0, 0));
        }
        done.removeAll(undelivered());
        for (Member each : consumer.members()) {
            for (Range range : each.pending.ranges()) {
                for (long next = range.first();
                        next <= range.last();
                        next = range.after(range.span().lastOfRun(next))) {
                    done.remove(next, range.span().lastOfRun(next));
                }
            }
        }
        return SequenceRanges.covering(done.ranges());
    }

    /** All messages up to this sequence are acknowledged or deleted. */
    public long ackFloor() {
        long oldest = undelivered().nextPresent(0);
        for (Member each : consumer.members()) {
            oldest = Math.min(oldest, each.pending.first());
        }
        return Math.min(position(), Math.max(oldest, firstStored()) - 1);
    }

    // Dead letters

    /** A durable of NATS Streaming keeps the dead letters of its channel. */
    public void setDeadLetterSource(DeadLetterSource source) {
        consumer.deadLetters = isShared() ? consumer.exhausted : source;
    }

    public DeliveryLimit rules() {
        return all.limit;
    }

    public LetterReferences letters() {
        return consumer.letters;
    }

    /** Makes resent messages pending, and due at once. */
    public void reopen(long logIndex, List<Long> sequences, LetterReferences letters) {
        consumer.reopen(logIndex, sequences, letters).forEach(pending::add);
        markUrgent();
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
            pending.addAfterSettled(range);
        } else {
            pending.add(range);
            consumer.rotate(this);
        }
    }

    /** Lets the dispatcher drop deleted messages and serve the other members. {@link DispatchListener#onChanged} follows. */
    public void dispatch() {
        all.deliverNew(consumer);
    }

    /** Lets the subscriptions take their share, after a request or a turn of this member. */
    public void serveOthers() {
        if (isShared()) {
            all.assignNew(consumer);
        }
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
        return consumer.inferDelivered(this, acknowledged);
    }

    /** Settles these messages, at whichever member they are pending. */
    public void acknowledge(SequenceRanges done) {
        consumer.settle(this, done);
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

    /** Asks for a report at once, unless another consumer has just done so. Nobody waits for it. */
    public void markPrompt() {
        all.dirtyConsumers().addPrompt(consumer);
    }

    /** See {@link Dispatchers#setHandingOver}. */
    public boolean isHandingOver() {
        return consumer.isHandingOver;
    }
}
