package io.stanchion.raftsm.delivery;

import io.stanchion.limit.Limit;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import java.util.ArrayList;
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
    final DeliverySink sink;
    private final long id;
    private final ChannelRange channel;
    final FailedDeliveryCounter attempts;
    final PendingRangeLimiter rangeLimits;
    final ExhaustedMessages exhausted;
    final UnreportedChanges changes = new UnreportedChanges();
    final SubscriberPrefetch prefetch;
    final List<DispatchListener> listeners = new ArrayList<>(0);

    /** Null for a plain subscription. */
    final @Nullable GroupPrefetch group;

    /** {@link #exhausted}, unless only JetStream uses this consumer. */
    DeadLetterSource deadLetters;

    /** The log index of the last resend in this term; 0 for none. */
    private long resendIndex;

    /** Resent since the last report or list of dead letters. The late reply to their earlier letters must not settle them. */
    List<Long> justResent = List.of();

    /** These messages stay pending although the channel has deleted them. */
    LetterReferences letters;

    /** As of the last subscription that has joined or resumed. */
    ConsumerState state;

    /** Whether the redeliveries and timers from the beginning of the term still wait for a turn. */
    boolean needsTakeOver;

    /** See {@link Dispatchers#setHandingOver}. */
    boolean isHandingOver;

    /** While it is paused, no subscription counts as started. */
    private boolean isPaused;

    /** If several members are equally suited, the first gets the next message and moves to the end. */
    private final List<Member> members = new ArrayList<>(1);

    private long lastSent;

    /** The position at which full windows were last reported. */
    private long stalledAt;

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
        this.letters = state.letters();
        this.isPaused = state.isPaused();
        String durable = state.durableName();
        String queue = state.queueGroup();
        this.attempts = new FailedDeliveryCounter(term, sink, () -> limit.deliveriesMax(channel.name, durable, queue));
        this.exhausted = new ExhaustedMessages(this, durable, queue);
        this.deadLetters = exhausted;
        this.rangeLimits = new PendingRangeLimiter(charge, () -> sink.onStopped(this.state, Limit.PENDING_MEMORY));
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

    /** On the log's clock. */
    long nowNanos() {
        return logNanos.getAsLong();
    }

    // New messages

    /** Delivers the messages after the consumer's position to members with credit. Returns whether to report. */
    boolean deliverNew() {
        long before = lastSent;
        boolean hasChanged = channel.deleted.ranges() > 0 && dropTrimmed(); // a prefetch buffer may have left one out
        for (Member member : members) {
            hasChanged |= member.handOver();
        }
        hasChanged |= group != null && group.deliver();
        long next = nextNew();
        long run = unfinishedRun;
        unfinishedRun = 0;
        for (int steps = 0; next <= lastDeliverable() && rangeLimits.checkRoomForDelivery(); steps += members.size()) {
            if (steps > TURN_STEPS_MAX) {
                unfinishedRun = run;
                return true;
            }
            EligibleMembers selection = EligibleMembers.among(members);
            Member member = selection.best != null ? selection.best : selection.bestOfFailed;
            if (member == null) {
                break; // no started member has credit
            }
            if (run == 0) {
                run = rangeLimits.runLength(Math.min(selection.totalCredit, lastDeliverable() - next + 1));
            }
            long count = selection.membersWithCredit == 1 ? member.credit() : Math.min(run, member.credit());
            long last = Math.min(lastOfRange(next), next + count - 1);
            if (!member.tryAssign(deliveredNow(member, next, last, next <= maybeDeliveredUntil() ? 1 : 0))) {
                break;
            }
            next = nextNew();
        }
        boolean isAnyLeft = next <= lastDeliverable() && rangeLimits.available() > 0;
        if (group != null && !isAnyLeft && !isBlockedOnReservation()) {
            group.recallIfAnyIdle();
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

    /** The last message that is both stored and reserved. */
    long lastDeliverable() {
        return Math.min(channel.lastOfRun(nextNew()), reservation.last());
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

    /** Whether messages wait that were never delivered. */
    boolean hasUndelivered() {
        return nextNew() <= channel.last
                || (group != null && group.undelivered().ranges() > 0);
    }

    /** Called at a member's ack deadline. A full window is normal, so it is reported only after a whole ack wait without an ack, and once. */
    void reportIfStalled(PushMember member) {
        if (stalledAt != lastSent
                && member.freeSlots() <= 0
                && nowNanos() - member.acks.idleSinceNanos() >= member.state.ackWaitNanos()
                && credit() == 0
                && hasUndelivered()) {
            stalledAt = lastSent;
            sink.onStopped(state, Limit.MAX_IN_FLIGHT);
        }
    }

    /** A member {@link #isBlockedOnReservation} now. */
    void markBlockedOnReservation() {
        reservation.markBlocked();
    }

    /** The pending range of a delivery at this moment. */
    PendingMessages.Range deliveredNow(Member member, long first, long last, int redeliveries) {
        return new PendingMessages.Range(first, last, member.deadline(nowNanos()), redeliveries, term);
    }

    /** The last sequence that may have been delivered without this leader's knowledge. */
    long maybeDeliveredUntil() {
        return Math.max(maybeDeliveredUntil, prefetch.maybeDeliveredUntil());
    }

    /** Moves the member at the head to the end, for round robin. A member that is no candidate may wait there for ever, so it is passed. */
    void rotate(Member chosen) {
        int head = members.get(0) == chosen || members.get(0).isCandidate() ? 0 : 1;
        if (members.size() > 1 && members.get(head) == chosen) {
            members.add(members.remove(head));
        }
    }

    // Acks

    /**
     * Settles acknowledged messages. A redelivered message may be pending at another member now, and is settled there.
     *
     * @param by the member whose ack inbox was used; null if it has left
     * @return whether the ack has revealed earlier messages that may not have arrived: see {@link PushMember#deliverUnsent}
     */
    boolean settle(@Nullable Member by, SequenceRanges done) {
        Member acknowledging = by != null ? by : members.get(0);
        boolean hasChanged = inferDelivered(acknowledging, done.last(done.ranges() - 1));
        if (group != null) {
            group.onAcks(by, done);
        }
        long left = done.size() - acknowledging.settle(done);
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
            acknowledging.pending.add(new PendingMessages.Range(first, last, nowNanos(), 0, 0));
        }
        lastSent = last;
        return true;
    }

    // Joining and leaving

    void addMember(Member member) {
        members.add(member);
    }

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
        dropTrimmed(List.of(leaver));
        List<Member> leavers = withItsSession ? withOthersOfSession(leaver) : List.of(leaver);
        ReassignmentTargets reassignmentTargets =
                new ReassignmentTargets(members, withItsSession ? leaver.session() : 0);
        if (reassignmentTargets.isEmpty()) {
            // All remaining members end with the same session. The last of them may stay as the offline record of a
            // durable group.
            Member last = leavers.stream()
                    .filter(member -> member != leaver)
                    .max(Comparator.comparingLong(Member::id))
                    .orElse(members.get(0));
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
                .filter(member -> member.session() == leaver.session())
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
        target.pending.add(range.unsent(nowNanos()));
    }

    // Pauses

    boolean isPaused() {
        return isPaused;
    }

    void pause() {
        isPaused = true;
        PushMember.allOf(this).forEach(PushMember::abandonPrefetch);
    }

    /** Redelivers the pending messages first. Their last delivery does not count as failed, because its ack wait may not be over. */
    void resume() {
        isPaused = false;
        dropTrimmed();
        for (PushMember member : PushMember.allOf(this)) {
            if (member.isStarted()) {
                member.acks.begin(nowNanos());
                member.pending.takeAll().forEach(range -> redeliverWithinLimit(member, range));
            }
        }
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
        member.deliver(range.redelivered(member.deadline(nowNanos()), term));
    }

    /** Prepares for messages that the log has made pending again. Returns them, not pending at any member, and due at once. */
    List<PendingMessages.Range> reopen(long index, List<Long> sequences, LetterReferences allLetters) {
        letters = allLetters;
        resendIndex = index;
        justResent = Stream.concat(justResent.stream(), sequences.stream()).toList();
        PendingMessages reopened = new PendingMessages();
        for (long sequence : sequences) {
            if (sequence <= lastSent) {
                members.forEach(member -> member.pending.remove(sequence, sequence)); // it may be a gap of a range
                reopened.add(new PendingMessages.Range(sequence, sequence, 0, 0, term));
            }
        }
        return reopened.ranges();
    }

    /** Drops pending messages that are no longer stored. Returns whether there were any. */
    boolean dropTrimmed() {
        return dropTrimmed(members);
    }

    private boolean dropTrimmed(List<Member> holders) {
        SequenceRanges deleted = letters.excludeFrom(channel.deleted);
        boolean isAny = false;
        for (Member member : holders) {
            isAny |= letters.dropBelow(member.pending, channel.first);
            isAny |= deleted.ranges() > 0 && member.pending.removeAll(deleted, () -> true) > 0;
        }
        return isAny;
    }

    LetterReferences pendingLetters() {
        return letters.isEmpty()
                ? letters
                : letters.pendingIn(
                        members.stream().map(member -> member.pending).toList());
    }

    // Replicated state

    /** Records that an earlier leader may have delivered messages up to this sequence. */
    void markMaybeDeliveredUntil(long sequence) {
        maybeDeliveredUntil = sequence;
    }

    /** Returns the changes since the last report, with a new reserved sequence. */
    ConsumerProgress report() {
        letters = pendingLetters();
        justResent = List.of();
        ConsumerProgress.Builder report = ConsumerProgress.newBuilder()
                .setConsumer(id)
                .setLastSent(lastSent)
                .setResendIndex(resendIndex)
                .setReservedSequence(Math.max(lastPossiblyDelivered(), nextReservedSequence()));
        SequenceRanges covered = changes.moveTo(report);
        members.forEach(member -> member.addTo(report, covered));
        listeners.forEach(listener -> listener.addTo(report));
        if (group != null) {
            report.addAllUndelivered(group.undelivered().toPairs());
        }
        return report.build();
    }

    /** The last sequence that an earlier leader or a prefetch buffer may have delivered. */
    long lastPossiblyDelivered() {
        return Math.max(maybeDeliveredUntil(), prefetch.prefetchedUntil());
    }

    private long nextReservedSequence() {
        if (isOffline()) {
            return reservation.last();
        }
        return isHandingOver ? reservation.release(nextNew() - 1) : reservation.next(nextNew() - 1, credit());
    }

    /** Whether subscribers may get new messages without another report. */
    boolean hasReservation() {
        return !isOffline() && reservation.last() >= nextNew();
    }

    /** Whether only the offline record of a durable is there. */
    private boolean isOffline() {
        return members.stream().allMatch(member -> member.session() == 0);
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
        listeners.forEach(listener -> listener.onReported(report));
    }

    /** Called when this report will never be in the log. */
    void onReportLost(ConsumerProgress report) {
        changes.addLost(report);
        listeners.forEach(listener -> listener.onReportLost(report));
    }

    /** Whether the next leader would flag more messages than necessary, if this consumer stays idle. */
    boolean isOverReserved() {
        return reservation.isOverReserved() || listeners.stream().anyMatch(DispatchListener::isOverReserved);
    }
}
