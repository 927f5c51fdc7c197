package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.Delivery.Prefetch;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one consumer to its members. A plain subscription has one member, a queue group any number.
 *
 * <p>Invariants: a message is pending at one member at most; no pending sequence is greater than {@code lastSent}; and
 * nothing is delivered beyond the reserved sequence, which is in the log already. So the next leader knows which
 * messages may have been delivered before.
 */
final class Dispatcher {
    /** Each run of new messages looks at all members. So a queue group of 1 000 members gets about 32 runs in a turn. */
    private static final int TURN_STEPS_MAX = 32_768;

    final long term;
    private final LongSupplier logNanos;
    private final DeliverySink sink;
    private final long id;
    private final ChannelRange channel;
    final FailedDeliveryCounter attempts;
    final PendingRangeLimiter rangeLimits;
    final ExhaustedMessages exhausted;
    final UnreportedChanges changes = new UnreportedChanges();
    final SubscriberPrefetch prefetch;

    /** Null for a plain subscription. */
    final @Nullable GroupPrefetch group;

    /** Of its {@link PullMember}; null if it has none. */
    PullMember.@Nullable Demand demand;

    /** That member, if the consumer has subscriptions too. */
    @Nullable
    PullMember shared;

    /** As of the last subscription that has joined or resumed. */
    ConsumerState state;

    /** If several members are equally suited, the first gets the next message and moves to the end. */
    private final List<Member> members = new ArrayList<>(1);

    private long lastSent;

    /** The run length of a distribution that continues in another turn; otherwise 0. */
    private long unfinishedRun;

    private final DeliveryReservation reservation;

    /** The last sequence that an earlier leader may have delivered after its last report. */
    private long maybeDeliveredUntil;

    /** @param limit read now, and again when {@link #attempts} is notified of a change */
    Dispatcher(
            long term,
            LongSupplier logNanos,
            DeliverySink sink,
            DeliveryLimit limit,
            ChannelRange channel,
            ConsumerState state,
            PendingCharge charge) {
        this.term = term;
        this.logNanos = logNanos;
        this.sink = sink;
        this.channel = channel;
        this.id = state.id();
        this.state = state;
        String durable = state.durableName();
        String queue = state.queueGroup();
        this.attempts = new FailedDeliveryCounter(term, sink, () -> limit.deliveriesMax(channel.name, durable, queue));
        this.exhausted = new ExhaustedMessages(this, durable, queue);
        this.rangeLimits = new PendingRangeLimiter(charge);
        this.prefetch = new SubscriberPrefetch(this, sink);
        this.group = state.isQueueGroup() ? new GroupPrefetch(this, sink, logNanos) : null;
        this.lastSent = state.lastSent();
        this.reservation = new DeliveryReservation(state.reservedSequence(), state.lastSent());
    }

    long id() {
        return id;
    }

    String account() {
        return state.owner().account();
    }

    long lastSent() {
        return lastSent;
    }

    ChannelRange channel() {
        return channel;
    }

    List<Member> members() {
        return members;
    }

    // New messages

    /** Delivers the messages after the consumer's position to members with credit. Returns whether to report. */
    boolean deliverNew() {
        long before = lastSent;
        boolean hasChanged = channel.deleted.ranges() > 0 && dropTrimmed(); // a prefetch buffer may have left one out
        hasChanged |= shared != null && shared.handOver();
        hasChanged |= group != null && group.deliver();
        long next = nextNew();
        long run = unfinishedRun;
        unfinishedRun = 0;
        for (int steps = 0; next <= lastDeliverable() && rangeLimits.available() > 0; steps += members.size()) {
            if (steps > TURN_STEPS_MAX) {
                unfinishedRun = run;
                return true;
            }
            EligibleMembers selection = EligibleMembers.among(members);
            Member member = selection.best != null ? selection.best : selection.bestOfFailed;
            if (member == null || member.demand != null) {
                break; // no started member has credit, or the best one takes its messages itself
            }
            if (run == 0) {
                run = rangeLimits.runLength(Math.min(selection.totalCredit, lastDeliverable() - next + 1));
            }
            long count = selection.membersWithCredit == 1 ? member.credit() : Math.min(run, member.credit());
            long last = Math.min(lastOfRange(next), next + count - 1);
            lastSent = last;
            rotate(member);
            deliver(member, deliveredNow(member, next, last, next <= maybeDeliveredUntil() ? 1 : 0));
            next = nextNew();
        }
        boolean isLeftToDemand = demand != null && next <= lastDeliverable() && rangeLimits.available() > 0;
        if (group != null && !isLeftToDemand && !isBlockedOnReservation()) {
            group.recallIfAnyIdle();
        }
        if (demand != null) {
            demand.onChanged();
        }
        return hasChanged || lastSent > before;
    }

    /** Whether the last {@link #deliverNew} has stopped at the end of its turn. */
    boolean needsAnotherTurn() {
        return unfinishedRun > 0;
    }

    /** The first stored message after the consumer's position. */
    long nextNew() {
        return channel.nextStored(lastSent);
    }

    /** The last message that is both stored and reserved. A pull member that is alone reserves consumer sequences instead. */
    long lastDeliverable() {
        long last = channel.lastOfRun(nextNew());
        return demand != null && members.size() == 1 ? last : Math.min(last, reservation.last());
    }

    /** Moves the consumer's position to this sequence. */
    void advance(long last) {
        lastSent = last;
    }

    /** Returns the last sequence that can be delivered in one range with {@code first}. */
    private long lastOfRange(long first) {
        long last = lastDeliverable();
        return first <= maybeDeliveredUntil() ? Math.min(last, maybeDeliveredUntil()) : last;
    }

    /** Whether a member waits for messages beyond the reserved sequence. */
    boolean isBlockedOnReservation() {
        return nextNew() > lastDeliverable()
                && nextNew() <= channel.last
                && rangeLimits.available() > 0
                && EligibleMembers.among(members).membersWithCredit > 0;
    }

    /** A member {@link #isBlockedOnReservation} now. */
    void markBlockedOnReservation() {
        reservation.markBlocked();
    }

    void deliver(Member member, PendingMessages.Range range) {
        if (member.demand != null) {
            member.demand.takeOver(range);
            return;
        }
        if (group != null) {
            group.recall(member); // a buffer counts only its own deliveries against the window
        }
        // The lookup for a view may take long, and may find other subjects. Until it has ended, no delivery can fail.
        member.addPending(channel.isView() ? range.unsent() : range, logNanos.getAsLong());
        Prefetch limits = group != null || channel.isView() ? null : prefetch.with(member, range);
        Delivery delivery = member.delivery(range.span(), range.redeliveries(), limits);
        if (channel.isView()) {
            sink.deliverMatches(id, delivery);
        } else {
            sink.deliver(delivery);
        }
        sink.armTimer(member.id(), range.deadlineNanos());
    }

    /** The pending range of a delivery at this moment. */
    PendingMessages.Range deliveredNow(Member member, long first, long last, int redeliveries) {
        return new PendingMessages.Range(first, last, member.deadline(logNanos.getAsLong()), redeliveries, term);
    }

    /** Ends the member's prefetch buffer, because the member or its connection is gone. */
    void abandonPrefetch(Member member) {
        prefetch.abandon(member);
        if (group != null) {
            group.abandon(member);
        }
    }

    /** The last sequence that may have been delivered without this leader's knowledge. */
    long maybeDeliveredUntil() {
        return Math.max(maybeDeliveredUntil, prefetch.maybeDeliveredUntil());
    }

    /** Moves the member at the head to the end, for round robin. A pull member may wait there for ever, so it is passed. */
    void rotate(Member chosen) {
        int head = members.get(0).demand != null && members.get(0) != chosen ? 1 : 0;
        if (members.size() > 1 && members.get(head) == chosen) {
            members.add(members.remove(head));
        }
    }

    // Acks

    /**
     * Settles acknowledged messages. A redelivered message may be pending at another member now, and is settled there.
     *
     * @param by the member whose ack inbox was used; null if it has left
     * @return whether the ack has revealed earlier messages that may not have arrived: see {@link #deliverUnsent}
     */
    boolean settle(@Nullable Member by, SequenceRanges done) {
        Member acknowledging = by != null ? by : members.get(0);
        boolean hasChanged = inferDelivered(acknowledging, done.last(done.ranges() - 1));
        if (group != null) {
            group.onAcks(by, done);
        }
        long left = done.size() - acknowledging.settle(done, logNanos.getAsLong());
        for (int i = 0; i < members.size() && left > 0; i++) {
            left -= members.get(i).pending.settle(done, rangeLimits::maySplit);
        }
        for (int i = 0; i < members.size() && left > 0; i++) {
            sink.onAcksIgnored(members.get(i).pending.markIgnored(done));
        }
        return hasChanged;
    }

    /**
     * Handles the ack of a message that only an earlier leader can have delivered. Delivery is in order, so that leader
     * also delivered all earlier messages. They count as pending at this member, and as never sent to it. In a
     * queue group they may have been in any prefetch buffer, so they wait for members with credit.
     */
    boolean inferDelivered(Member acknowledging, long acknowledged) {
        long last = Math.min(acknowledged, maybeDeliveredUntil());
        long first = nextNew();
        if (first > last || !rangeLimits.maySplit()) {
            return false;
        }
        if (group != null) {
            group.addMaybeDelivered(first, last);
        } else {
            acknowledging.pending.add(new PendingMessages.Range(first, last, logNanos.getAsLong(), 0, 0));
        }
        lastSent = last;
        return true;
    }

    /** Sends the pending messages that were never sent to this member, such as those of a member that has left. */
    void deliverUnsent(Member member) {
        if (member.isStarted() && member.demand == null) {
            AckTimeoutRedelivery.redeliverMatching(member, range -> range.term() == 0);
        }
    }

    // Joining and leaving

    /**
     * Starts a member whose client has the subscribe response. Its pending messages are redelivered before any new
     * message.
     *
     * @return whether there is a change to report. A new subscription without pending messages has its reservation in
     *     the log already
     */
    boolean start(Member member) {
        boolean hasChanged = dropTrimmed();
        List<PendingMessages.Range> pending = attempts.countEnded(member, member.pending.takeAll());
        pending.forEach(range -> redeliverWithinLimit(member, range));
        return hasChanged
                || !pending.isEmpty()
                || reservation.last() != DeliveryReservation.initial(nextNew() - 1, credit());
    }

    /**
     * Removes a member, and reassigns its pending messages to the remaining members, round robin.
     *
     * @param withItsSession whether the other members of that session end as well, and so must get no messages
     */
    void removeMember(Member leaver, boolean withItsSession) {
        members.remove(leaver);
        if (members.isEmpty() || leaver.pending.isEmpty()) {
            return;
        }
        dropTrimmed();
        channel.dropDeleted(leaver.pending);
        List<Member> leavers = withItsSession ? withOthersOfSession(leaver) : List.of(leaver);
        ReassignmentTargets reassignmentTargets =
                new ReassignmentTargets(members, withItsSession ? leaver.state.session() : 0);
        if (reassignmentTargets.isEmpty()) {
            // All remaining members end with the same session. The last of them may stay as the offline record of a
            // durable group.
            Member last = Collections.max(
                    members, Comparator.comparingLong(member -> member.demand == null ? member.id() : 0));
            for (Member each : leavers) {
                if (each != last) {
                    takePending(each).forEach(range -> addReassigned(last, range));
                }
            }
        } else {
            leavers.forEach(each -> reassign(takePending(each), reassignmentTargets));
        }
    }

    /** The first member that leaves with its session passes on the messages of all. Otherwise each of them would search all members. */
    private List<Member> withOthersOfSession(Member leaver) {
        return Stream.concat(Stream.of(leaver), members.stream())
                .filter(member -> member.demand == null && member.state.session() == leaver.state.session())
                .sorted(Comparator.comparingLong(Member::id))
                .toList();
    }

    private List<PendingMessages.Range> takePending(Member leaver) {
        return attempts.countEnded(leaver, leaver.pending.takeAll());
    }

    /** @param ranges not pending at any member at this moment */
    void reassign(List<PendingMessages.Range> ranges, ReassignmentTargets reassignmentTargets) {
        reassignmentTargets.reassign(ranges, rangeLimits.runLengthOfReassigned(ranges), this::reassignTo);
    }

    private void reassignTo(Member target, PendingMessages.Range range) {
        if (target.isStarted()) {
            redeliverWithinLimit(target, range);
        } else {
            addReassigned(target, range);
        }
    }

    /** Term 0 says that the range was never sent to this member: it is sent when the member starts. */
    void addReassigned(Member target, PendingMessages.Range range) {
        target.pending.add(range.unsent(logNanos.getAsLong()));
    }

    // Redelivery

    /**
     * Redelivers messages of this or another member, regardless of the member's window. Messages that have reached the
     * delivery limit stay pending until the log has them as dead letters.
     */
    void redeliverWithinLimit(Member member, PendingMessages.Range range) {
        if (attempts.areExhausted(range)) {
            exhausted.add(member, range);
        } else {
            redeliverIgnoringLimit(member, range);
        }
    }

    /** Redelivers even if the delivery limit is reached. */
    void redeliverIgnoringLimit(Member member, PendingMessages.Range range) {
        deliver(member, range.redelivered(member.deadline(logNanos.getAsLong()), term));
    }

    void armTimer(Member member) {
        if (group != null) {
            group.armTimer(member);
        }
        if (member.isStarted() && !member.pending.isEmpty()) {
            long earliest = member.index.earliestDeadline();
            if (earliest == PendingMessages.EXHAUSTED) {
                return; // all pending messages are exhausted
            }
            // Messages that are still overdue wait for a heartbeat. The timer must not spin meanwhile.
            long now = logNanos.getAsLong();
            sink.armTimer(member.id(), earliest <= now ? member.deadline(now) : earliest);
        }
    }

    /** Drops pending messages that are no longer stored. Returns whether there were any. */
    boolean dropTrimmed() {
        boolean isAny = false;
        for (Member member : members) {
            isAny |= channel.dropDeleted(member.pending);
        }
        return isAny;
    }

    // Replicated state

    /** Restores a member from the replicated state when a leader takes over. */
    Member restore(MemberState state, List<PendingMessages.Range> pending) {
        Member member = new Member(this, state);
        pending.forEach(member.pending::restore);
        member.acks.restore(member, logNanos.getAsLong());
        members.add(member);
        return member;
    }

    /** Records that an earlier leader may have delivered messages up to this sequence. */
    void markMaybeDeliveredUntil(long sequence) {
        maybeDeliveredUntil = sequence;
    }

    /** Returns the changes since the last report, with a new reserved sequence. */
    ConsumerProgress report() {
        ConsumerProgress.Builder report = ConsumerProgress.newBuilder()
                .setConsumer(id)
                .setLastSent(lastSent)
                .setReservedSequence(Math.max(lastPossiblyDelivered(), nextReservedSequence()));
        SequenceRanges covered = changes.moveTo(report);
        members.forEach(member -> member.addTo(report, covered));
        if (group != null) {
            report.addAllUndelivered(group.undelivered().toPairs());
        }
        if (demand != null) {
            demand.addTo(report);
        }
        return report.build();
    }

    /** The last sequence that an earlier leader or a prefetch buffer may have delivered. */
    private long lastPossiblyDelivered() {
        return Math.max(maybeDeliveredUntil(), prefetch.prefetchedUntil());
    }

    private long nextReservedSequence() {
        return isOffline() ? reservation.last() : reservation.next(nextNew() - 1, credit());
    }

    /** Whether only the offline record of a durable is there. */
    private boolean isOffline() {
        return members.stream().noneMatch(member -> member.state.isOnline());
    }

    /** Caps the reservation when no member is online to receive new messages. The replicated state has the same cap. */
    void limitReservation(long last) {
        reservation.limitTo(last);
    }

    private long credit() {
        return members.stream()
                .filter(Member::isStarted)
                .mapToLong(member -> Math.max(0, member.credit()))
                .sum();
    }

    /** Called when this report is in the log. */
    void reported(ConsumerProgress report) {
        if (!isOffline()) {
            reservation.extendTo(report.getReservedSequence());
        }
        if (demand != null) {
            demand.onReported(report);
        }
    }

    /** Called when this report will never be in the log. */
    void onReportLost(ConsumerProgress report) {
        changes.addLost(report);
        if (demand != null) {
            demand.onReportLost(report);
        }
    }

    /** Whether the next leader would flag more messages than necessary, if this consumer stays idle. */
    boolean isOverReserved() {
        return reservation.isOverReserved() || (demand != null && demand.isOverReserved());
    }
}
