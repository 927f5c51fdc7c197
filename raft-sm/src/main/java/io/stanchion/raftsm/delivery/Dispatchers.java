package io.stanchion.raftsm.delivery;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The dispatchers of all consumers. They live in the memory of the leader, for one term, and are owned by its thread.
 *
 * <p>The leader delivers the next message as soon as it receives an ack. It reports many deliveries and acks at once to
 * the log afterwards, through {@link #dirtyConsumers}. Messages, consumers and members come from the log: only applied
 * messages can be delivered.
 */
public final class Dispatchers {
    /**
     * A gateway may die after it has answered the client and before it has started the subscription. So the leader starts it after this
     * time, which is longer than any client waits for the answer.
     */
    static final long START_WITHIN_NANOS = 10_000_000_000L;

    private final long term;
    private final LongSupplier logNanos;
    private final DeliverySink sink;
    final DeliveryLimit limit;
    private final Map<Long, ChannelRange> channels = new HashMap<>();

    /** The gaps of the channels that have deleted single messages in this term. The state of a deferred consumer lacks the new gaps. */
    private final Map<Long, SequenceRanges> deletedByChannel = new HashMap<>();

    /** By ID, so that a list of them can be read in steps. */
    private final NavigableMap<Long, Dispatcher> consumers = new TreeMap<>();

    private final Map<Long, PushMember> members = new HashMap<>();
    /** The JetStream members of durables. Any other JetStream member has the ID of its consumer. */
    private final Map<Long, PullMember> sharedMembers = new HashMap<>();

    private final ConsumerIsolation isolation = new ConsumerIsolation(this);
    private final AckInboxes ackInboxes = new AckInboxes();

    /** Only pending messages are charged here. The log decides about everything else. */
    private final MemoryBudget budget = new MemoryBudget();

    private final DirtyConsumers dirtyConsumers;
    private final PrefetchProgressHandler prefetchReports;
    private final FairDispatchQueue turns;
    private final List<EarlyAck> earlyAcks = new ArrayList<>();
    /** What the early acks have settled, by consumer, until the first report. A pull member is restored after them. */
    private final Map<Long, List<SequenceRanges>> settledEarly = new HashMap<>();

    private boolean isActive;
    private long deliveredUntilNanos;
    private boolean isHandingOver;

    /** The time of the last {@link #markArrived}. */
    private long arrivedUntilNanos;

    /** The consumers that only JetStream uses. They are not in the lists for monitoring. */
    private int withoutSubscriptions;

    private record EarlyAck(String ackInbox, SequenceRanges done) {}

    /**
     * @param term of the leader
     * @param logNanos the log's clock, Unix nanoseconds
     * @param limit read once for each consumer, and again after {@link #onLimitChanged}
     */
    public Dispatchers(long term, LongSupplier logNanos, DeliverySink sink, DeliveryLimit limit) {
        this.term = term;
        this.logNanos = logNanos;
        this.sink = sink;
        this.limit = limit;
        this.dirtyConsumers = new DirtyConsumers(term, isolation);
        this.prefetchReports = new PrefetchProgressHandler(members, consumers, dirtyConsumers, this::deliverNew);
        this.turns = new FairDispatchQueue(this, sink, members, ackInboxes);
    }

    public ConsumerIsolation isolation() {
        return isolation;
    }

    public FairDispatchQueue turns() {
        return turns;
    }

    /** @param maxMemoryBytes the whole budget, as in the settings; 0 is unlimited */
    public void limitMemory(long maxMemoryBytes) {
        budget.limit(maxMemoryBytes);
    }

    public PendingCharge newPendingCharge(BudgetOwner owner) {
        return budget.newPendingCharge(owner);
    }

    // The beginning of a term

    /**
     * Starts delivery for this term: first messages that may have been lost with an earlier leader and overdue
     * messages, then new messages. Each consumer starts in a turn of its account. Acks received before this call are applied first.
     *
     * @param deliveredUntilNanos when an earlier leader was last known to be active, on the log clock
     * @param all every consumer in the log, offline durables too
     */
    public void begin(long deliveredUntilNanos, List<ConsumerSnapshot> all) {
        all.forEach(this::restore);
        earlyAcks.forEach(ack -> isolation.run(consumerOfAckInbox(ack.ackInbox), () -> settle(ack.ackInbox, ack.done)));
        earlyAcks.clear();
        isActive = true;
        this.deliveredUntilNanos = deliveredUntilNanos;
        for (Dispatcher consumer : consumers.values()) {
            consumer.needsTakeOver = true;
            turns.serve(consumer);
        }
    }

    /** Adds a consumer from the replicated state: each consumer when a term begins, and imported consumers later. */
    public void restore(ConsumerSnapshot snapshot) {
        List<Long> ids =
                snapshot.members().stream().map(each -> each.member().id()).toList();
        isolation.join(snapshot.consumer(), ids, () -> addRestored(snapshot));
    }

    private void addRestored(ConsumerSnapshot snapshot) {
        Dispatcher consumer = consumer(snapshot.consumer());
        consumer.markMaybeDeliveredUntil(snapshot.maybeDeliveredUntil());
        if (consumer.group != null) {
            consumer.group.restore(snapshot.undelivered());
        }
        snapshot.formerInboxes().forEach(inbox -> ackInboxes.add(consumer, inbox));
        for (ConsumerSnapshot.MemberSnapshot member : snapshot.members()) {
            PushMember restored = new PushMember(consumer, member.member(), member.pending());
            consumer.addMember(restored);
            restored.startByNanos = logNanos.getAsLong() + START_WITHIN_NANOS;
            register(restored);
        }
    }

    /** Redelivers what an earlier leader has left, once. This precedes all other deliveries of the consumer, and changes of its members. */
    private void takeOver(Dispatcher consumer) {
        if (!consumer.needsTakeOver) {
            return;
        }
        consumer.needsTakeOver = false;
        if (consumer.dropTrimmed()) {
            dirtyConsumers.add(consumer); // the log still has them as pending
        }
        List<PushMember> all = PushMember.allOf(consumer);
        List<PushMember> holders = all.stream()
                .filter(member -> member.isStarted() && !member.pending.isEmpty())
                .toList();
        AckTimeoutRedelivery.redeliverAfterFailover(consumer, holders, deliveredUntilNanos);
        for (PushMember holder : holders) {
            AckTimeoutRedelivery.redeliverOrDefer(holder, logNanos.getAsLong(), sink);
            dirtyConsumers.add(consumer);
        }
        all.forEach(PushMember::armTimer);
    }

    // The planned end of a term

    /** During a handover, reports give up the reservations, so no new message is delivered. Acks still count. */
    public void setHandingOver(boolean isOn) {
        isHandingOver = isOn;
        for (Dispatcher consumer : List.copyOf(consumers.values())) {
            consumer.isHandingOver = isOn;
            if (isOn && consumer.hasReservation()) {
                dirtyConsumers.add(consumer);
            }
            turns.serve(consumer);
        }
    }

    /**
     * Returns a time before which all deliveries may count as arrived, once their nodes have confirmed them. The recent deliveries of a subscription
     * that may still lack them are dated after that time, so that the next leader repeats them.
     */
    public long markArrived(LongPredicate isAllSent) {
        long now = logNanos.getAsLong();
        long since = Math.max(arrivedUntilNanos, now - PendingMessages.IN_FLIGHT_NANOS);
        for (PushMember member : List.copyOf(members.values())) {
            if (member.isStarted() && !member.pending.isEmpty() && !isAllSent.test(member.id())) {
                isolation.run(member.id(), () -> {
                    member.restartAckWaitsSince(since, now);
                    dirtyConsumers.add(member.consumer);
                });
            }
        }
        arrivedUntilNanos = now;
        return now;
    }

    public boolean isEmpty() {
        return consumers.isEmpty();
    }

    // Effects of applied entries

    /** Called when a member has joined, resumed, gone offline or otherwise changed, and for one member when a pause begins or ends. */
    public void onMember(ConsumerState consumerState, MemberState state) {
        isolation.join(consumerState, List.of(state.id()), () -> putMember(consumerState, state));
    }

    private void putMember(ConsumerState consumerState, MemberState state) {
        Dispatcher consumer = consumer(consumerState);
        PushMember known = members.get(state.id());
        boolean isResumed = known == null || !known.state.ackInbox().equals(state.ackInbox());
        boolean isStartedNow =
                state.isOnline() && state.isStarted() && (known == null || isResumed || !known.hasResponse());
        if (known == null) {
            known = new PushMember(consumer, state, List.of());
            consumer.addMember(known);
        } else {
            ackInboxes.onMemberLeft(known);
            known.state = state;
        }
        register(known);
        if (isResumed || !state.isOnline()) {
            known.abandonPrefetch();
        }
        if (isResumed) {
            consumer.rangeLimits.charge.transfer(consumerState.owner());
            consumer.state = consumerState;
            known.acks.begin(logNanos.getAsLong());
            known.startByNanos = logNanos.getAsLong() + START_WITHIN_NANOS;
        }
        if (isStartedNow) {
            start(known);
        } else if (!state.isOnline()) {
            known.isAnswered = false;
            consumer.limitReservation(consumerState.reservedSequence());
            consumer.attempts.countInterrupted(known);
            dirtyConsumers.add(consumer); // its reserved sequence has changed
        } else if (known.isAnswered && state.isStarted()) {
            known.isAnswered = false;
            if (!known.pending.isEmpty()) {
                consumer.changes.addAll(); // the log has marked the deliveries reported so far as unsent
                dirtyConsumers.add(consumer);
            }
        }
        followPause(consumer, consumerState);
        known.armTimer();
        turns.serve(consumer);
    }

    private void followPause(Dispatcher consumer, ConsumerState wanted) {
        if (wanted.isPaused() && !consumer.isPaused()) {
            consumer.pause();
        } else if (!wanted.isPaused() && consumer.isPaused()) {
            consumer.resume();
            dirtyConsumers.add(consumer);
        }
    }

    /**
     * A member has left its consumer permanently. A consumer without members is gone.
     *
     * @param withItsSession whether all subscriptions of its client session end
     */
    public void onMemberLeft(long subscription, boolean withItsSession) {
        isolation.leave(subscription, () -> removeSubscription(subscription, withItsSession));
    }

    private void removeSubscription(long subscription, boolean withItsSession) {
        PushMember leaver = members.get(subscription);
        if (leaver != null) {
            takeOver(leaver.consumer);
            members.remove(subscription);
            ackInboxes.onMemberLeft(leaver);
            leaver.abandonPrefetch();
            removeMember(leaver, withItsSession);
        }
    }

    void removeMember(Member leaver, boolean withItsSession) {
        Dispatcher consumer = leaver.consumer;
        consumer.removeMember(leaver, withItsSession);
        if (consumer.members().isEmpty()) {
            remove(consumer);
        } else {
            dirtyConsumers.add(consumer);
            turns.serve(consumer);
        }
    }

    /**
     * Called when an administrator has moved a consumer to another position. The pending messages of the former members are dropped.
     *
     * @param formerMembers all members of the former consumer
     * @param moved replaces the former consumer, with nothing pending
     */
    public void onMoved(List<Long> formerMembers, ConsumerSnapshot moved) {
        for (long subscription : formerMembers) {
            isolation.leave(subscription, () -> {
                PushMember former = members.get(subscription);
                if (former != null) {
                    end(former.consumer);
                }
                sink.cancel(subscription);
            });
        }
        restore(moved);
        isolation.run(moved.consumer().id(), () -> startMoved(consumer(moved.consumer())));
    }

    private void startMoved(Dispatcher consumer) {
        for (PushMember member : PushMember.allOf(consumer)) {
            member.acks.begin(logNanos.getAsLong());
            member.armTimer();
        }
        dirtyConsumers.add(consumer); // delivery waits until the log has a reservation
        deliverNew(consumer);
    }

    /** A channel has new messages, or has lost its oldest. */
    public void onMessages(long channelId, long firstStored, long lastStored) {
        ChannelRange channel = channels.get(channelId);
        if (channel != null) {
            channel.advance(firstStored, lastStored);
            turns.serve(channel);
        }
    }

    /** Like {@link #onMessages}, but it serves no consumer. */
    public void moveChannelBounds(long channelId, long firstStored, long lastStored) {
        ChannelRange channel = channels.get(channelId);
        if (channel != null) {
            channel.advance(firstStored, lastStored);
        }
    }

    void onMessagesDeleted(long channelId, SequenceRanges deleted) {
        deletedByChannel.put(channelId, deleted);
        ChannelRange channel = channels.get(channelId);
        if (channel != null) {
            channel.deleted = deleted;
            turns.serve(channel);
        }
    }

    public void onChannelDeleted(long channelId) {
        deletedByChannel.remove(channelId);
        ChannelRange deleted = channels.get(channelId);
        if (deleted != null) {
            List.copyOf(deleted.consumers.values())
                    .forEach(consumer -> isolation.run(consumer.id(), () -> end(consumer)));
            channels.remove(channelId);
        }
        isolation.onChannelDeleted(channelId);
    }

    /** Forgets a suspended consumer, without running its code. */
    void forget(ConsumerState suspended) {
        Dispatcher consumer = consumers.get(suspended.id());
        if (consumer == null) {
            channels.computeIfPresent(
                    suspended.channelId(), (id, channel) -> channel.consumers.isEmpty() ? null : channel);
            return;
        }
        for (Member member : consumer.members()) {
            if (member instanceof PushMember push) {
                members.remove(push.id());
                ackInboxes.onMemberLeft(push);
            } else if (member instanceof PullMember pull) {
                onPullMemberLeft(pull);
            }
        }
        remove(consumer);
    }

    /** By its own ID, or by that of a member; null if it is gone. */
    @Nullable
    ConsumerState consumerOf(long id) {
        Member member = members.containsKey(id) ? members.get(id) : sharedMembers.get(id);
        Dispatcher consumer = member == null ? consumers.get(id) : member.consumer;
        return consumer == null ? null : consumer.state;
    }

    /** The ID of the consumer that has or had this ack inbox; 0 if there is none. */
    public long consumerOfAckInbox(String ackInbox) {
        PushMember member = ackInboxes.member(ackInbox);
        AckInboxes.FormerEntry former = ackInboxes.formerMember(ackInbox);
        return member != null ? member.consumer.id() : former != null ? former.consumer() : 0;
    }

    /** Forgets a consumer that is gone with all its members. */
    private void end(Dispatcher consumer) {
        PushMember.allOf(consumer).forEach(member -> {
            members.remove(member.id());
            ackInboxes.onMemberLeft(member);
            member.abandonPrefetch();
        });
        remove(consumer);
    }

    Dispatcher consumer(ConsumerState state) {
        ChannelRange channel = channels.computeIfAbsent(
                state.channelId(), id -> new ChannelRange(state, deletedByChannel.getOrDefault(id, state.deleted())));
        channel.advance(state.firstStored(), state.lastStored());
        Dispatcher consumer = consumers.computeIfAbsent(state.id(), id -> {
            Dispatcher created =
                    new Dispatcher(term, logNanos, sink, limit, channel, state, newPendingCharge(state.owner()));
            created.isHandingOver = isHandingOver;
            channel.consumers.put(id, created);
            return created;
        });
        takeOver(consumer);
        return consumer;
    }

    private void remove(Dispatcher consumer) {
        consumer.rangeLimits.charge.close();
        consumers.remove(consumer.id());
        consumer.channel().consumers.remove(consumer.id());
        if (consumer.channel().consumers.isEmpty()) {
            channels.remove(consumer.channel().id);
        }
        dirtyConsumers.remove(consumer);
    }

    private void register(PushMember member) {
        members.put(member.id(), member);
        ackInboxes.add(member);
    }

    // Client events and timeouts

    /**
     * Called when a gateway has sent the subscribe response, so that messages may follow at once. {@code StartDelivery}
     * has the same effect a little later: this call only saves latency, and is ignored if it comes too early.
     */
    public void onSubscribeAnswered(String ackInbox) {
        PushMember member = isActive ? ackInboxes.member(ackInbox) : null;
        if (member != null && member.state.isOnline() && !member.hasResponse()) {
            takeOver(member.consumer);
            member.isAnswered = true;
            start(member);
            member.armTimer();
            turns.serve(member.consumer);
        }
    }

    private void start(PushMember member) {
        if (member.isStarted() && member.consumer.start(member)) {
            dirtyConsumers.add(member.consumer);
        }
    }

    /** A subscriber has acknowledged messages. An ack that matches no pending message is ignored, because the protocol has no reply to an ack. */
    public void acknowledge(String ackInbox, SequenceRanges done) {
        if (done.ranges() == 0) {
            return;
        }
        if (!isActive) {
            earlyAcks.add(new EarlyAck(ackInbox, done));
            return;
        }
        settle(ackInbox, done);
    }

    /** Receives what the subscribers' nodes report about their prefetch buffers. */
    public PrefetchProgressHandler prefetchReports() {
        return prefetchReports;
    }

    private void settle(String ackInbox, SequenceRanges done) {
        PushMember member = ackInboxes.member(ackInbox);
        AckInboxes.FormerEntry formerEntry = member == null ? ackInboxes.formerMember(ackInbox) : null;
        Dispatcher consumer =
                member != null ? member.consumer : formerEntry != null ? consumers.get(formerEntry.consumer()) : null;
        SequenceRanges counting = formerEntry == null ? done : done.upTo(formerEntry.last());
        if (consumer == null || counting.ranges() == 0) {
            return; // an unknown inbox, or its consumer is gone
        }
        boolean hasChanged = consumer.settle(member, counting);
        dirtyConsumers.add(consumer);
        if (isActive) {
            takeOver(consumer);
            if (hasChanged) {
                PushMember.allOf(consumer).forEach(PushMember::deliverUnsent);
            }
            deliverNew(consumer);
        } else {
            settledEarly.computeIfAbsent(consumer.id(), id -> new ArrayList<>()).add(counting);
        }
    }

    List<SequenceRanges> settledEarly(Dispatcher consumer) {
        return settledEarly.getOrDefault(consumer.id(), List.of());
    }

    /** Called at the deadline that was passed to {@link DeliverySink#armTimer}. Does nothing if it is too early. */
    public void expire(long subscription) {
        PushMember member = members.get(subscription);
        if (member == null || !member.state.isOnline()) {
            return;
        }
        if (!member.state.isStarted() && logNanos.getAsLong() >= member.startByNanos) {
            sink.start(subscription);
            member.startByNanos = logNanos.getAsLong() + START_WITHIN_NANOS; // retry if the command is lost
        }
        if (member.isStarted() && (!member.pending.isEmpty() || member.hasPrefetched())) {
            Dispatcher consumer = member.consumer;
            consumer.dropTrimmed();
            consumer.reportIfStalled(member);
            AckTimeoutRedelivery.redeliver(member, logNanos.getAsLong(), sink);
            dirtyConsumers.add(consumer);
            deliverNew(consumer);
        }
        member.armTimer();
    }

    /**
     * The subscriber's inbox has a listener again. Redelivers the messages that were in flight when the subscriber was lost.
     *
     * @param presentUntilNanos when the subscriber was last known to be connected, on the log clock
     */
    public void onSubscriberReconnected(long subscription, long presentUntilNanos) {
        PushMember member = members.get(subscription);
        if (member != null && member.isStarted()) { // otherwise its start redelivers everything
            Dispatcher consumer = member.consumer;
            consumer.dropTrimmed();
            member.abandonPrefetch();
            AckTimeoutRedelivery.redeliverInFlight(member, presentUntilNanos);
            dirtyConsumers.add(consumer);
            deliverNew(consumer);
            member.armTimer();
        }
    }

    void deliverNew(Dispatcher consumer) {
        assignNew(consumer);
        consumer.listeners.forEach(DispatchListener::onChanged);
    }

    void assignNew(Dispatcher consumer) {
        takeOver(consumer);
        boolean isMoved = consumer.deliverNew();
        if (!isHandingOver && consumer.isBlockedOnReservation()) {
            consumer.markBlockedOnReservation();
            dirtyConsumers.addUrgent(consumer);
        } else if (isMoved) {
            dirtyConsumers.add(consumer);
        }
        if (consumer.needsAnotherTurn()) {
            turns.serve(consumer);
        }
    }

    @Nullable
    PushMember member(long subscription) {
        return members.get(subscription);
    }

    /** Whether this subscription exists. */
    public boolean has(long subscription) {
        return members.containsKey(subscription);
    }

    /** Whether any message of this delivery is still pending at its subscription. */
    public boolean isPending(Delivery delivery) {
        PushMember member = members.get(delivery.subscription());
        return member != null && member.pending.hasAny(delivery.first(), delivery.last());
    }

    // Monitoring

    /**
     * Some consumers of a channel, or of all channels if {@code channelId} is 0, in the order of their IDs. Deliveries wait for this call, so
     * it returns only as many as it can read quickly: at least one, unless there are no more.
     *
     * @param after the ID of the last consumer that the caller has; 0 for the first call
     */
    public List<ConsumerStatus> statusesAfter(long channelId, long after) {
        return ConsumerStatus.firstOf(
                consumersOf(channelId).tailMap(after, false).values());
    }

    /** How many consumers a channel has, or all channels if {@code channelId} is 0. */
    public int count(long channelId) {
        return consumersOf(channelId).size() - (channelId == 0 ? withoutSubscriptions : 0);
    }

    void onPullMemberJoined(PullMember member) {
        if (member.isShared()) {
            sharedMembers.put(member.id(), member);
        } else {
            withoutSubscriptions++;
        }
    }

    void onPullMemberLeft(PullMember member) {
        if (member.isShared()) {
            sharedMembers.remove(member.id());
        } else {
            withoutSubscriptions--;
        }
    }

    NavigableMap<Long, Dispatcher> consumersOf(long channelId) {
        ChannelRange channel = channels.get(channelId);
        return channelId == 0 ? consumers : channel == null ? Collections.emptyNavigableMap() : channel.consumers;
    }

    // Reports and their outcomes

    /** The consumers with unreported changes. */
    public DirtyConsumers dirtyConsumers() {
        return dirtyConsumers;
    }

    /** Whether this leader may deliver. Until then, acks are buffered and must not be confirmed as being in the log. */
    public boolean isActive() {
        return isActive;
    }

    /** Called when this report is in the log. */
    public void onReported(ReportProgressProto report) {
        settledEarly.clear();
        for (ConsumerProgress progress : report.getConsumersList()) {
            Dispatcher consumer = consumers.get(progress.getConsumer());
            if (consumer != null) {
                isolation.run(consumer.id(), () -> consumer.reported(progress));
                turns.serve(consumer);
            }
        }
    }

    /** Called when this report will never be in the log. */
    public void onReportLost(ReportProgressProto report) {
        for (ConsumerProgress progress : report.getConsumersList()) {
            Dispatcher consumer = consumers.get(progress.getConsumer());
            if (consumer != null) {
                isolation.run(consumer.id(), () -> consumer.onReportLost(progress));
                dirtyConsumers.add(consumer);
            }
        }
    }

    /** Reads the delivery limit again. The new limit also applies to messages that are pending already. */
    public void onLimitChanged() {
        consumers.values().forEach(consumer -> isolation.run(consumer.id(), consumer.attempts::onLimitChanged));
    }

    /** The log has settled this message. An ack that comes now has no effect. */
    public void onDeadLetterSettled(ExhaustedMessage message) {
        Dispatcher consumer = consumers.get(message.consumer());
        if (consumer != null && !consumer.justResent.contains(message.sequence())) {
            consumer.deadLetters.onSettled(message.sequence());
            dirtyConsumers.add(consumer);
            deliverNew(consumer);
        }
    }

    /** Called when a dead letter cannot be stored. See {@link DeadLetterSource#onRefused}. */
    public void onDeadLetterRefused(ExhaustedMessage message, String problem) {
        Dispatcher consumer = consumers.get(message.consumer());
        if (consumer != null) {
            consumer.deadLetters.onRefused(message.sequence(), problem);
            dirtyConsumers.add(consumer);
        }
    }

    /** The earlier dead letter from which this message is read; null for an ordinary message. */
    public @Nullable LetterReference letterOf(ExhaustedMessage message) {
        Dispatcher consumer = consumers.get(message.consumer());
        return consumer == null ? null : consumer.letters.get(message.sequence());
    }

    /** Drops a resent message, because a delivery has found its dead letter deleted. */
    public void onLetterDeleted(long subscription, LetterReference letter) {
        PushMember member = members.get(subscription);
        if (member != null && letter.equals(member.consumer.letters.get(letter.getSequence()))) {
            member.settleDeadLetter(letter.getSequence());
            dirtyConsumers.add(member.consumer);
            turns.serve(member.consumer);
        }
    }

    /** The log has made messages pending again. Does nothing for a consumer that only JetStream uses. */
    public void onResent(long consumerId, long index, List<Long> sequences, LetterReferences letters) {
        Dispatcher consumer = consumers.get(consumerId);
        if (consumer != null && !PushMember.allOf(consumer).isEmpty()) {
            takeOver(consumer);
            consumer.reassign(
                    consumer.reopen(index, sequences, letters), new ReassignmentTargets(consumer.members(), 0));
            dirtyConsumers.addUrgent(consumer);
            turns.serve(consumer);
        }
    }
}
