package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.record.FormerInboxRecord;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.proto.record.QueueGroupRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.budget.BudgetCharge;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.FormerInbox;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A position in a channel, and the members that share the messages after it: a plain subscription has one member, a
 * queue group any number. All clients of a JetStream consumer are one {@link JetStreamMember}.
 *
 * <p>The leader decides in its memory which member gets which message
 * ({@link io.stanchion.raftsm.delivery.Dispatchers}). What is pending here comes from its reports, so it may be some
 * milliseconds old. Everything up to {@code lastSent} that is neither pending nor undelivered is acknowledged.
 *
 * <p>Invariant: a message is pending at one member at most, and no pending sequence is greater than {@code lastSent}.
 * When the last member of a durable consumer leaves, its record stays, offline, with what it had pending. The next
 * client to subscribe resumes that record.
 */
public final class Consumer extends StoredRow {
    /** Plain subscriptions first, the oldest before the others, then queue groups by name. */
    static final Comparator<Consumer> ORDER = Comparator.comparing(
                    (Consumer consumer) -> consumer.isQueueGroup() ? consumer.name() : ConsumerName.NONE)
            .thenComparing(Consumer::id);

    /** Acks arrive within milliseconds. Normally, no more members than this leave in that time. */
    private static final int FORMER_INBOXES_MAX = 8;

    private final long id;
    private final Channel channel;
    private final ConsumerName name;

    private final List<Subscription> members = new ArrayList<>(1);

    private final BudgetCharge charge;
    private final PendingCharge pendingCharge;
    private long lastSent;
    private long reservedSequence;
    private boolean isPaused;

    /** Messages of a queue group that the leader has prefetched or recalled, and has not reported as delivered. */
    private final PendingMessages undelivered;

    /** Ack inboxes of members that have left, or were resumed under others, the oldest first. */
    private final Deque<FormerInbox> formerInboxes = new ArrayDeque<>(0);

    private DeadLetterStatsRecord deadLetters = DeadLetterStatsRecord.getDefaultInstance();

    /** The member for JetStream clients, which is not among the subscriptions; null if there is none. */
    private @Nullable JetStreamMember jetStream;

    Consumer(
            DirtyRows changeLog,
            long id,
            Channel channel,
            ConsumerName name,
            BudgetOwner owner,
            long lastSent,
            long reservedSequence) {
        super(changeLog);
        this.id = id;
        this.channel = channel;
        this.name = name;
        this.lastSent = lastSent;
        this.reservedSequence = reservedSequence;
        charge = budget().newCharge(owner);
        pendingCharge = budget().newPendingCharge(owner);
        undelivered = PendingMessages.chargedTo(pendingCharge);
        recharge();
    }

    /** For a plain subscription also the ID of its only member. */
    public long id() {
        return id;
    }

    public Channel channel() {
        return channel;
    }

    public ConsumerName name() {
        return name;
    }

    /** Whether any number of clients may join; a plain subscription has exactly one member. */
    public boolean isQueueGroup() {
        return !name.queueGroup().isEmpty();
    }

    public boolean isDurable() {
        return !name.durableName().isEmpty();
    }

    /** The user that has created it or resumed it last; empty if it was imported, or its client did not have to log in. */
    public String user() {
        return owner().user();
    }

    /** Every message up to this sequence was delivered, prefetched for a queue group, or trimmed. */
    public long lastSent() {
        return lastSent;
    }

    /** Every message up to this sequence was delivered or trimmed. */
    public long deliveredUntil() {
        return undelivered.isEmpty() ? lastSent : undelivered.first() - 1;
    }

    /** Messages of a queue group up to {@link #lastSent} that are neither acknowledged nor pending at a member. */
    public SequenceRanges undelivered() {
        return SequenceRanges.covering(undelivered.ranges());
    }

    boolean isUndelivered(long sequence) {
        return undelivered.hasAny(sequence, sequence);
    }

    void addUndelivered(SequenceRanges added) {
        for (int i = 0; i < added.ranges(); i++) {
            undelivered.add(new PendingMessages.Range(added.first(i), added.last(i), 0, 0, 0));
        }
    }

    /** The state that the leader needs for delivery. */
    public ConsumerState state() {
        return new ConsumerState(
                id,
                channel.id(),
                channel.name(),
                channel.source().first(),
                channel.source().last(),
                name.durableName(),
                name.queueGroup(),
                lastSent,
                reservedSequence,
                owner(),
                channel.source().id(),
                channel.messages().deleted(),
                isPaused,
                pendingLetters());
    }

    /** The last message that an earlier leader can have delivered, whatever it has reserved. */
    public long deliverableUntil() {
        return channel.deliverable();
    }

    ConsumerSnapshot snapshot() {
        return new ConsumerSnapshot(
                state(),
                Math.min(reservedSequence, channel.source().deliverable()),
                List.copyOf(formerInboxes),
                undelivered(),
                members.stream()
                        .map(member -> new ConsumerSnapshot.MemberSnapshot(
                                member.state(), member.pending().ranges()))
                        .toList());
    }

    // Memory

    /** Who has created it, or resumed it last. */
    public BudgetOwner owner() {
        return charge.owner();
    }

    public void transfer(BudgetOwner owner) {
        charge.transfer(owner);
        pendingCharge.transfer(owner);
        changed();
    }

    /** For the pending messages of all members. */
    PendingCharge pendingCharge() {
        return pendingCharge;
    }

    private void recharge() {
        long inboxes = 0;
        for (FormerInbox inbox : formerInboxes) {
            inboxes += MemoryCost.ofFormerInbox(inbox.ackInbox());
        }
        charge.set(name.cost(inboxes) + MemoryCost.ofDeadLetters(deadLetters));
    }

    @Override
    protected void closeCharges() {
        charge.close();
        pendingCharge.close();
    }

    // Members

    /** A view: it changes when a member joins or leaves. */
    public List<Subscription> members() {
        return Collections.unmodifiableList(members);
    }

    /** The offline record of a durable consumer's last member; null while a member is online. */
    public @Nullable Subscription offlineMember() {
        return members.size() == 1 && !members.get(0).isOnline() ? members.get(0) : null;
    }

    public @Nullable JetStreamMember jetStreamMember() {
        return jetStream;
    }

    void setJetStreamMember(JetStreamMember member) {
        jetStream = member;
    }

    /** Removes the JetStream member from a consumer with subscriptions. They take over its pending messages. */
    void removeJetStreamMember() {
        takeOverFromJetStream();
        jetStream = null;
    }

    /** Gives the subscriptions, if there are any, the messages that are pending at clients of JetStream. */
    void takeOverFromJetStream() {
        if (jetStream != null && hasSubscriptions()) {
            members.get(0).addReassigned(jetStream.pending().takeAll());
        }
    }

    /** Whether clients of JetStream have come to depend on this consumer. */
    public boolean isUsedByJetStream() {
        return jetStream != null && jetStream.isUsed();
    }

    /** Whether this consumer stays when its last subscription ends for this reason. */
    public boolean outlives(EndReason why) {
        return isDurable() && (why != EndReason.UNSUBSCRIBE || (isQueueGroup() && isUsedByJetStream()));
    }

    /** Whether NATS Streaming knows this consumer. */
    public boolean hasSubscriptions() {
        return !members.isEmpty();
    }

    void join(Subscription member) {
        members.add(member);
        changed();
    }

    void leave(Subscription member) {
        members.remove(member);
        changed();
    }

    /**
     * Remembers a former ack inbox, so that the next leader can attribute acks that are still in flight. If the memory
     * budget is exhausted, only the newest inbox is kept.
     */
    void rememberInbox(String ackInbox) {
        formerInboxes.add(new FormerInbox(
                ackInbox, Math.min(reservedSequence, channel.source().last())));
        boolean hasMemory = budget().refusal(owner(), MemoryCost.ofFormerInbox(ackInbox)) == null;
        while (formerInboxes.size() > (hasMemory ? FORMER_INBOXES_MAX : 1)) {
            formerInboxes.remove();
        }
        recharge();
        changed();
    }

    void restoreInboxes(List<FormerInboxRecord> stored) {
        stored.forEach(inbox -> formerInboxes.add(new FormerInbox(inbox.getAckInbox(), inbox.getLast())));
        recharge();
    }

    private List<FormerInboxRecord> storedInboxes() {
        return formerInboxes.stream()
                .map(inbox -> FormerInboxRecord.newBuilder()
                        .setAckInbox(inbox.ackInbox())
                        .setLast(inbox.last())
                        .build())
                .toList();
    }

    boolean isLast(Subscription member) {
        return members.size() == 1 && members.get(0) == member;
    }

    // Reports of the leader

    /**
     * Replaces the pending messages that the leader's report covers. A member may have left or joined since the leader wrote the
     * report; none of its pending messages is lost.
     */
    public void update(ConsumerProgress report) {
        advance(report.getLastSent());
        if (jetStream != null && !hasSubscriptions()) {
            // The member's row is the only one. It has the last sent sequence, and no reserved sequence.
            jetStream.changed();
            reservedSequence = lastSent;
        } else if (offlineMember() == null || jetStream != null) {
            reservedSequence = report.getReservedSequence();
        } else { // the leader may not have known yet that the last member has left
            reservedSequence = Math.max(lastSent, Math.min(reservedSequence, report.getReservedSequence()));
        }
        // Later messages are in the log because of an ack that came before this report. A later report covers them.
        SequenceRanges covered = UnreportedChanges.coveredBy(report);
        members.forEach(member -> member.pending().removeAll(covered));
        if (jetStream != null) {
            updateJetStream(jetStream, report, covered);
        }
        if (isQueueGroup()) {
            undelivered.remove(0, report.getLastSent());
            addUndelivered(SequenceRanges.fromPairs(report.getUndeliveredList()));
        }
        for (MemberProgress reported : report.getMembersList()) {
            if (jetStream != null && jetStream.id() == reported.getSubscription()) {
                continue;
            }
            List<PendingMessages.Range> pending = RangeCodec.decode(reported.getPendingList());
            Subscription holder = member(reported.getSubscription());
            if (holder != null) {
                holder.applyReportedPending(pending);
            } else if (hasSubscriptions()) {
                members.get(0).addReassigned(pending);
            }
        }
    }

    private static void updateJetStream(JetStreamMember member, ConsumerProgress report, SequenceRanges covered) {
        List<PendingMessages.Range> pending = new ArrayList<>();
        for (MemberProgress reported : report.getMembersList()) {
            if (reported.getSubscription() == member.id()) {
                pending.addAll(RangeCodec.decode(reported.getPendingList()));
            }
        }
        if (report.hasJetStream() || !pending.isEmpty()) { // a leader without JetStream does not know them
            pending.sort(Comparator.comparingLong(PendingMessages.Range::first));
            member.pending().replace(covered, pending);
        }
    }

    /**
     * Settles acknowledged messages. The leader may not have reported their delivery yet. It has delivered all earlier
     * messages too, so those become pending. In a queue group it may only have prefetched them.
     */
    public void settle(Subscription acknowledging, SequenceRanges done, long nowNanos) {
        settle(acknowledging, done, nowNanos, pendingCharge::hasRangeForAck);
    }

    private void settle(Subscription acknowledging, SequenceRanges done, long nowNanos, BooleanSupplier maySplit) {
        long acknowledged = Math.min(
                done.last(done.ranges() - 1),
                Math.min(reservedSequence, channel.source().last()));
        if (acknowledged > lastSent) {
            if (isQueueGroup()) {
                addUndelivered(SequenceRanges.of(lastSent + 1, acknowledged));
            } else {
                acknowledging.addUnsent(new PendingMessages.Range(lastSent + 1, acknowledged, nowNanos, 0, 0));
            }
            advance(acknowledged);
        }
        if (undelivered.removeAll(done, maySplit) > 0) {
            changed();
        }
        members.forEach(member -> member.pending().settle(done, maySplit));
        if (jetStream != null) {
            jetStream.pending().settle(done, maySplit);
        }
    }

    /** Whether the log has no ack of this message. */
    public boolean isUnsettled(long sequence) {
        boolean isUnsettled = sequence > lastSent
                || undelivered.hasAny(sequence, sequence)
                || (jetStream != null && jetStream.pending().hasAny(sequence, sequence));
        for (int i = 0; i < members.size() && !isUnsettled; i++) {
            isUnsettled = members.get(i).pending().rangeContaining(sequence) != null;
        }
        return isUnsettled;
    }

    /** Settles a message as a dead letter. It is never delivered to this consumer again. */
    public void recordDeadLetter(DeadLetterStatsRecord message) {
        SequenceRanges sequence = SequenceRanges.of(message.getSequence(), message.getSequence());
        if (hasSubscriptions()) {
            settle(members.get(0), sequence, message.getTimeNanos(), () -> true);
        } else {
            Objects.requireNonNull(jetStream).pending().settle(sequence, () -> true);
        }
        setDeadLetters(deadLetters().toBuilder()
                .setMessages(deadLetters().getMessages() + 1)
                .setSequence(message.getSequence())
                .setTimeNanos(message.getTimeNanos())
                .setChannel(message.getChannel())
                .setSubject(message.getSubject())
                .setChannelSequence(message.getChannelSequence())
                .build());
    }

    /** Makes a settled message pending again, without failed deliveries, and due at once. */
    void reopen(long sequence, long term) {
        members.forEach(member -> member.pending().remove(sequence, sequence)); // it may be a gap of a range
        if (jetStream != null) {
            jetStream.pending().remove(sequence, sequence);
        }
        PendingMessages.Range due = new PendingMessages.Range(sequence, sequence, 0, 0, term);
        if (hasSubscriptions()) {
            members.get(0).addUnsent(due);
        } else {
            JetStreamMember member = Objects.requireNonNull(jetStream);
            member.pending().add(member.config().getOrderKeyCount() == 0 ? due : due.held());
        }
    }

    void setDeadLetters(DeadLetterStatsRecord stats) {
        if (jetStream != null && !jetStream.isShared()) {
            jetStream.setDeadLetters(stats);
            return;
        }
        deadLetters = stats;
        recharge();
        changed();
        if (!hasRow()) {
            members.forEach(Subscription::changed);
        }
    }

    /** The number of dead letters, and the last of them. */
    public DeadLetterStatsRecord deadLetters() {
        return jetStream == null || jetStream.isShared()
                ? deadLetters
                : jetStream.record().getDeadLetters();
    }

    /** The pending messages that are read from their dead letters. */
    LetterReferences pendingLetters() {
        if (deadLetters().getReferencesCount() == 0) {
            return LetterReferences.NONE;
        }
        List<PendingMessages> holders = new ArrayList<>();
        members.forEach(member -> holders.add(member.pending()));
        if (jetStream != null) {
            holders.add(jetStream.pending());
        }
        return LetterReferences.of(deadLetters().getReferencesList()).pendingIn(holders);
    }

    void setLetterReferences(List<LetterReference> letters) {
        if (!letters.equals(deadLetters().getReferencesList())) {
            setDeadLetters(deadLetters().toBuilder()
                    .clearReferences()
                    .addAllReferences(letters)
                    .build());
        }
    }

    void restoreDeadLetters(DeadLetterStatsRecord stored) {
        deadLetters = stored;
        recharge();
    }

    /** Whether an administrator has stopped the deliveries to its subscribers. */
    public boolean isPaused() {
        return isPaused;
    }

    public void setPaused(boolean paused, EffectCollector out) {
        if (paused != isPaused) {
            isPaused = paused;
            changed();
            members.get(0).changed();
            out.onMemberChanged(members.get(0));
        }
    }

    void restorePaused(boolean stored) {
        isPaused = stored;
    }

    /** Caps the reserved sequence when no member is online to receive new messages. */
    void limitReservation() {
        reservedSequence = Math.min(reservedSequence, channel.source().last());
        changed();
    }

    private void advance(long sent) {
        lastSent = Math.max(lastSent, sent);
        changed();
        if (!hasRow()) {
            members.forEach(Subscription::changed);
        }
    }

    private @Nullable Subscription member(long subscription) {
        for (Subscription member : members) {
            if (member.id() == subscription) {
                return member;
            }
        }
        return null;
    }

    // Row

    /** A plain subscription and its consumer share one row, which the subscription writes. */
    @Override
    public boolean hasRow() {
        return isQueueGroup();
    }

    /** Adds to a member's row what that row says about the consumer. */
    void writeTo(SubscriptionRecord.Builder member) {
        if (isQueueGroup()) {
            member.setGroup(id);
        } else {
            member.setDurableName(name.durableName())
                    .setPaused(isPaused)
                    .setLastSent(lastSent)
                    .setReservedSequence(reservedSequence)
                    .addAllFormerInboxes(storedInboxes());
            if (deadLetters.getSerializedSize() > 0) {
                member.setDeadLetters(deadLetters);
            }
        }
    }

    void restoreMember(Subscription member) {
        members.add(member);
    }

    @Override
    protected ChangeSet.Table table() {
        return ChangeSet.Table.SUBSCRIPTIONS;
    }

    @Override
    protected ByteString key() {
        return RowKeys.of(channel.id(), id);
    }

    @Override
    protected ByteString value() {
        QueueGroupRecord.Builder stored = QueueGroupRecord.newBuilder()
                .setName(name.queueGroup())
                .setPaused(isPaused)
                .setUser(owner().user())
                .setSource(owner().source())
                .setDurableName(name.durableName())
                .setLastSent(lastSent)
                .setReservedSequence(reservedSequence)
                .addAllUndelivered(undelivered().toPairs())
                .addAllFormerInboxes(storedInboxes());
        members.forEach(member -> stored.addMembers(member.id()));
        if (deadLetters.getSerializedSize() > 0) {
            stored.setDeadLetters(deadLetters);
        }
        return SubscriptionRow.newBuilder().setGroup(stored).build().toByteString();
    }
}
