package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.limit.Limit;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.SequenceInfo;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leader's state of one JetStream consumer. It takes the requests of its clients, and decides when it needs a turn. Owned by the leader's thread. */
final class JetStreamConsumer
        implements PullMember.Demand, MatchCursor.Listener, PriorityGroup.Load, WaitingQueries.Source {
    /** The next leader flags as many messages as are reserved. A consumer that is faster gets a larger reservation from its rate. */
    private static final long RESERVED_FOR_DEMAND_MAX = 4_096;

    private static final long DELETE_RETRY_NANOS = 1_000_000_000L;

    /** Any consumer of any account may free the memory that this one waits for. */
    private static final long MEMORY_RETRY_NANOS = 1_000_000_000L;

    /** A full window is normal. It is reported after the ack wait without an ack, but not before this time. */
    private static final long STALL_NANOS = 10_000_000_000L;

    /** Further requests do not wait for a recall, so their acks of buffered messages are ignored. */
    private static final int DEFERRED_ACKS_MAX = 16;

    private final PullMember member;
    private final JetStreamSink sink;
    private final LongSupplier logNanos;
    private final long term;
    private final ConsumerAdvisories advisories;
    private final MatchCursor cursor;
    private final ConsumerSequences sequences;
    private final FirstDeliverySequences firstDeliveries;
    private final Redeliveries redeliveries;
    private final Acknowledgements acks;
    private final DeadLetterBacklog deadLetters;
    private final DeletedMessageHandler deleted;
    private final Receivers receivers;
    private final DeliveryPacer pacer;
    private final MessageSender sender;
    private final ConsumerPrefetch prefetch;
    private final WaitingQueries queries;

    /** Null without order per key. */
    private final @Nullable KeyOrder order;

    private JetStreamMemberState state;

    private boolean wasPulled;
    private boolean wasEstimated;

    /** Requests with acks that wait for the end of a recall. */
    private final List<Runnable> deferredAcks = new ArrayList<>();

    /** The information before the first delivery; null until it is known, and under a later leader. */
    private @Nullable ConsumerInfo asCreated;

    /** Ends with a timer, so that the end has one advisory. */
    private boolean isPaused;

    private boolean isNew;
    private long acknowledgedNanos;

    /** The last ack that has settled a message, or the first delivery after which no ack came. Only for operators. */
    private long unacknowledgedSinceNanos;

    /** When the consumer was last in use, for its {@code inactive_threshold}. */
    private long activeNanos;

    private long deleteRetryNanos;

    /** The {@link #unacknowledgedSinceNanos} of the last reported stall. */
    private long reportedStall = -1;

    /** The position from which this leader has used the present filter. */
    private long filteredSince;

    JetStreamConsumer(
            PullMember member,
            JetStreamMemberState state,
            boolean isCreated,
            StreamChangeFanOut followers,
            MatchListCache lists,
            long term,
            LongSupplier logNanos,
            JetStreamSink sink) {
        this.member = member;
        this.state = state.withoutPending();
        this.term = term;
        this.logNanos = logNanos;
        this.sink = sink;
        isNew = isCreated;
        advisories = new ConsumerAdvisories(sink, state);
        cursor = new MatchCursor(member, state, followers, lists, sink, this);
        if (!member.pending().isEmpty()) {
            followers.add(cursor);
        }
        filteredSince = member.position();
        sequences = new ConsumerSequences(state.record().getProgress(), isCreated);
        firstDeliveries =
                new FirstDeliverySequences(state.record().getProgress().getFloorConsumerSeq());
        deadLetters = new DeadLetterBacklog(member, this.state, logNanos, this::endWithoutDeadLetter, this::giveUp);
        member.setDeadLetterSource(deadLetters);
        redeliveries = new Redeliveries(member, state, sink, advisories, deadLetters, term);
        acks = new Acknowledgements(member, state.config(), redeliveries, firstDeliveries, advisories, deadLetters);
        acks.onReported(state.record().getProgress());
        deleted = new DeletedMessageHandler(member, redeliveries.exhausted(), firstDeliveries, advisories);
        Supplier<StatusMessage> heartbeat = () -> StatusMessage.heartbeat(sequences.last(), lastDelivered());
        receivers = state.config().getDeliverSubject().isEmpty()
                ? new WaitingPulls(member.id(), sink, heartbeat)
                : new PushBinding(state, sink, heartbeat);
        pacer = new DeliveryPacer(state);
        var parts = new MessageSender.Parts(cursor, sequences, firstDeliveries, redeliveries, acks, receivers, pacer);
        order = state.config().getOrderKeyCount() == 0 ? null : new KeyOrder(member, state, sink, parts, term);
        sender = new MessageSender(member, state, sink, parts, order, isCreated);
        prefetch = new ConsumerPrefetch(member, sink, sender, parts);
        queries = new WaitingQueries(cursor, prefetch, this);
        acknowledgedNanos = state.record().getProgress().getAcknowledgedNanos();
        unacknowledgedSinceNanos =
                Math.max(acknowledgedNanos, state.record().getProgress().getDeliveredNanos());
        activeNanos = logNanos.getAsLong();
        isPaused = activeNanos < state.config().getPauseUntilNanos();
        configurePulls();
    }

    private void configurePulls() {
        if (receivers instanceof WaitingPulls pulls) {
            pulls.configure(state.config(), () -> new PriorityGroup(state.config(), advisories, this, term));
        }
    }

    JetStreamMemberState state() {
        return state;
    }

    PullMember member() {
        return member;
    }

    // The log

    /** This consumer is the result of a reset. The waiting pulls go on. */
    void replace(JetStreamConsumer former) {
        if (receivers instanceof WaitingPulls pulls && former.receivers instanceof WaitingPulls waiting) {
            pulls.takeOver(waiting);
        }
        former.close();
    }

    /** See {@link InheritedDeliveries#takeOver}. */
    void start(long doubtSinceNanos, long begunNanos, Map<String, ForwardedReport> forwarded) {
        member.serve(this);
        if (isNew) {
            cursor.requireCount();
        }
        deleted.dropBelow(member.firstStored());
        if (!isNew && hasAcks()) {
            new InheritedDeliveries(member, state, redeliveries, cursor, term)
                    .takeOver(doubtSinceNanos, begunNanos, forwarded);
        }
        if (order != null) {
            order.start(state.record().getProgress(), logNanos.getAsLong());
        }
        redeliveries.takeOverExhausted(logNanos.getAsLong());
        onTimer();
    }

    void configure(JetStreamMemberState changed) {
        ConsumerConfig former = state.config();
        ConsumerConfig config = changed.config();
        boolean isFilterChanged =
                changed.record().getFilterChanges() != state.record().getFilterChanges();
        prefetch.recall(logNanos.getAsLong());
        if (isFilterChanged || !config.getDeliverSubject().equals(former.getDeliverSubject())) {
            prefetch.abandon(logNanos.getAsLong()); // these changes apply at the present position
        }
        state = changed.withoutPending();
        deadLetters.configure(state);
        sender.skip(state);
        redeliveries.configure(config);
        acks.configure(config);
        pacer.configure(config);
        sender.configure(config);
        if (order != null) {
            order.configure(config);
        }
        configurePulls();
        if (config.getPauseUntilNanos() != former.getPauseUntilNanos()) {
            isPaused = logNanos.getAsLong() < config.getPauseUntilNanos();
        }
        if (isFilterChanged) {
            cursor.setFilter(SubjectFilter.of(JetStreamMemberState.filtersOf(config)));
            filteredSince = member.position();
            member.markUrgent(); // the next leader cannot repeat unreported deliveries of the former filter
        }
        if (receivers instanceof PushBinding push) {
            push.configure(changed);
        }
        if (!config.getDeliverSubject().equals(former.getDeliverSubject())) {
            redeliveries.repeat(range -> true);
        }
        activeNanos = logNanos.getAsLong();
        onTimer();
    }

    @Override
    public void onStreamChanged(StreamChange change) {
        deleted.onStreamChanged(change);
    }

    @Override
    public void onSkippedChanges(long firstStored) {
        deleted.dropBelow(firstStored);
    }

    @Override
    public void onScanned(ScanResult.Verification verification) {
        deleted.drop(verification.gone());
        redeliveries.resolveInferred(verification);
        if (isNew && cursor.window().isCounted()) {
            isNew = false;
            if (cursor.window().beforeSelection() > member.position()) {
                acks.add(member.position() + 1, cursor.window().beforeSelection());
                member.advance(cursor.window().beforeSelection());
            }
            asCreated = info();
        }
        sink.armTimer(member.id(), 0); // not at once: the dispatcher may not know the latest change yet
    }

    /** The log has made these messages pending again. */
    void onResent(long index, List<Long> resent, LetterReferences letters) {
        member.reopen(index, resent, letters);
        resent.forEach(sequence -> deadLetters.onResent(sequence, sequences.last()));
        if (order != null) {
            resent.forEach(sequence -> order.onResent(sequence, logNanos.getAsLong()));
        }
        onChanged();
    }

    private void endWithoutDeadLetter(Range message) {
        if (DeadLetterBacklog.isTerminated(message)) {
            member.settleDeadLetter(message.first());
            acks.add(message.first(), message.last());
        } else {
            giveUp(message);
        }
    }

    private void giveUp(Range message) {
        redeliveries.giveUp(message);
    }

    /** The consumer was deleted or replaced. */
    void close() {
        prefetch.recall(logNanos.getAsLong());
        cursor.close();
        receivers.close();
        queries.close();
        retryDeferredAcks();
        member.leave();
        sink.cancel(member.id());
    }

    /** Unlike {@link #close}, this leaves the consumer in the log, so its clients must not be told of a deletion. */
    void onSuspended() {
        queries.endAll();
        cursor.close();
        endRequests();
        prefetch.recall(logNanos.getAsLong());
        retryDeferredAcks();
    }

    // Clients

    boolean mayBeUsedBy(String restrictedUser) {
        return member.mayBeUsedBy(restrictedUser);
    }

    boolean hasAcks() {
        return sender.hasAcks();
    }

    boolean hasFlowControlAcks() {
        return state.config().getAckPolicy() == ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL;
    }

    /** A client that acknowledges by flow control must be asked: when half of the window is used, and with each heartbeat. */
    private void requestAcks(long pendingAbove, long nowNanos) {
        if (hasFlowControlAcks() && member.pending().size() > pendingAbove && receivers instanceof PushBinding push) {
            push.requestAnswer(nowNanos);
        }
    }

    void onBufferReport(long number, long deliveredUntil) {
        long now = logNanos.getAsLong();
        if (prefetch.onReport(number, deliveredUntil, now)) {
            acknowledgedNanos = now;
            unacknowledgedSinceNanos = now;
        }
    }

    /** An ack of a buffered message is stale, or has overtaken the report through another node. A recall tells which. */
    boolean tryDeferAcks(long lastSequence, Runnable retry) {
        if (!prefetch.isInDoubt(lastSequence) || deferredAcks.size() == DEFERRED_ACKS_MAX) {
            return false;
        }
        deferredAcks.add(retry);
        prefetch.recall(logNanos.getAsLong());
        onChanged();
        return true;
    }

    private void retryDeferredAcks() {
        List<Runnable> retries = List.copyOf(deferredAcks);
        deferredAcks.clear();
        retries.forEach(Runnable::run);
    }

    /** Returns the sequence up to which the acks have taken effect. */
    long acknowledge(SequenceRanges acked, List<ConsumerAck> others) {
        long now = logNanos.getAsLong();
        long last = Acknowledgements.lastOf(acked, others);
        // An ack that may be meant for a predecessor proves no delivery of an earlier leader.
        boolean mayBeStale = last <= state.record().getStaleAcksUntil() && !prefetch.hasOpened();
        if (order == null && !mayBeStale && member.inferDelivered(prefetch.onAck(last, now))) {
            cursor.verifyPending();
            cursor.requireCount(); // at once, because the filter may change
            if (state.config().getMaxAckPending() == 1) {
                redeliveries.repeat(range -> range.term() != term); // a later delivery shows that these have ended
            }
        }
        long pendingBefore = member.pending().size();
        List<ConsumerAck> current = deadLetters.withoutStale(others);
        long until = order == null ? acks.apply(acked, current, now) : order.acknowledge(acked, current, now);
        if (member.pending().size() < pendingBefore) {
            unacknowledgedSinceNanos = now;
        }
        acknowledgedNanos = now;
        activeNanos = receivers instanceof WaitingPulls ? now : activeNanos;
        member.markChanged();
        proceed();
        return until;
    }

    void onSubscribersChanged() {
        receivers.onSubscribersChanged();
        sink.armTimer(member.id(), receivers.nextTimer());
    }

    /** @param acked the last message that the client has stored; 0 if it does not say */
    void onFlowControl(String token, long acked) {
        if (receivers instanceof PushBinding push) {
            long last = Math.min(acked, member.position());
            if (hasFlowControlAcks() && push.isOpen(token) && last > 0) {
                acknowledge(SequenceRanges.of(1, last), List.of());
            }
            push.onFlowControl(token, logNanos.getAsLong());
            onChanged();
        }
    }

    /** @param onEnded called once, when the request has ended in any way */
    void pull(PullRequest request, String restrictedUser, Runnable onEnded) {
        long now = logNanos.getAsLong();
        Destination inbox = Destination.ofPull(state.account(), request);
        StatusMessage refusal = StatusMessage.PUSH_BASED;
        if (!member.mayBeUsedBy(restrictedUser)) {
            refusal = StatusMessage.OF_ANOTHER_USER;
        } else if (receivers instanceof WaitingPulls pulls && !member.isHeldBySubscriber()) {
            member.takeFromOffline();
            wasPulled = true;
            activeNanos = now;
            refusal = StatusMessage.ofExceededLimit(request, state.config());
            refusal = refusal != null ? refusal : PriorityGroup.refusalOf(request, state.config());
            refusal = refusal != null || pulls.tryAdmit(request, now) ? refusal : StatusMessage.PIN_MISMATCH;
            refusal = refusal != null || !request.getNoWait() ? refusal : refusalOfNoWait(request);
            if (refusal == null && pulls.hasRoom(state.config().getMaxWaiting(), now)) {
                pulls.add(inbox, request, onEnded, now);
                proceed();
                return;
            } else if (refusal == null && request.getIdleHeartbeatNanos() <= 0) {
                // A client with heartbeats notices the silence, and does not ask again at once.
                refusal = StatusMessage.TOO_MANY_WAITING;
            }
        }
        if (refusal != null) {
            sink.send(member.id(), inbox, refusal);
        }
        onEnded.run();
    }

    /** Returns false if the consumer has no such priority group. */
    boolean tryUnpin(String group) {
        if (receivers instanceof WaitingPulls pulls
                && state.config().getPriorityGroupsList().contains(group)) {
            pulls.unpin(group);
            onChanged();
            return true;
        }
        return false;
    }

    @Override
    public long backlog() {
        Range due = sender.nextDue();
        return cursor.window().isCounted()
                ? sender.undelivered() + (due == null || KeyOrder.isWaiting(due) ? 0 : 1)
                : Long.MAX_VALUE;
    }

    @Override
    public long unacknowledged() {
        return member.pending().size() - (order == null ? 0 : order.waiting());
    }

    private long lastDelivered() {
        return order == null ? member.position() : order.lastDelivered();
    }

    private long floorConsumerSequence() {
        if (order == null) {
            return firstDeliveries.floor(member.pending(), sequences.last());
        }
        order.update(logNanos.getAsLong());
        return firstDeliveries.floorOfUnordered(unacknowledged(), sequences.last());
    }

    /** Takes back all that could still be delivered, so that the next report reserves nothing. */
    private void prepareHandover(long nowNanos) {
        prefetch.recall(nowNanos);
        if (order != null) {
            order.update(nowNanos);
            order.onHandOver();
        }
        // Negative while the log still has the reservation of a leader that has crashed.
        if (sequences.available() != 0 && !prefetch.isActive()) {
            member.markChanged();
        }
    }

    void onShutdown() {
        if (receivers instanceof WaitingPulls pulls) {
            touch();
            pulls.onShutdown();
        }
    }

    private @Nullable StatusMessage refusalOfNoWait(PullRequest request) {
        if (!cursor.window().isCounted() || redeliveries.firstDue() != null || order != null) {
            return null;
        } else if (cursor.window().count() == 0) {
            return request.getExpiresNanos() > 0 ? null : StatusMessage.NO_MESSAGES;
        }
        return receivers.demand() > cursor.window().count() ? StatusMessage.REQUESTS_PENDING : null;
    }

    /**
     * Passes the information about the consumer to the caller, as soon as {@code num_pending} is known.
     *
     * @param onEnded runs instead if the consumer is deleted, replaced or suspended before that
     */
    void query(Query query, BooleanSupplier isAwaited, Consumer<ConsumerInfo> onInfo, Runnable onEnded) {
        long now = logNanos.getAsLong();
        boolean keepsAlive = isNew && query.hasConsumerInfo() && !receivers.isActive();
        queries.add(query, now, keepsAlive, isAwaited, onInfo, onEnded);
        prefetch.recall(logNanos.getAsLong());
        onChanged();
    }

    /** Whether it has passed this message, and an ack would change nothing. */
    boolean isSettled(long sequence) {
        return !redeliveries.exhausted().hasAny(sequence, sequence) && member.isSettled(sequence);
    }

    /** Lacks what a prefetch buffer has not reported yet. If {@code num_pending} is outdated, it is counted for a later call. */
    ConsumerInfo observe() {
        if (!isNew) { // otherwise it is counting, or its creator has gone
            cursor.requireCount();
        }
        return isNew && wasEstimated ? withUpperBound(knownInfo()) : knownInfo();
    }

    private ConsumerInfo info() {
        receivers.refresh(touch());
        return knownInfo();
    }

    private ConsumerInfo knownInfo() {
        ConsumerInfo.Builder info = ConsumerInfo.newBuilder()
                .setStream(state.stream())
                .setName(state.record().getName())
                .setCreatedNanos(state.record().getCreatedNanos())
                .setConfig(state.config())
                .setDelivered(SequenceInfo.newBuilder()
                        .setConsumerSeq(sequences.last())
                        .setStreamSeq(lastDelivered())
                        .setLastActiveNanos(sender.deliveredNanos()))
                .setAckFloor(SequenceInfo.newBuilder()
                        .setConsumerSeq(floorConsumerSequence())
                        .setStreamSeq(member.ackFloor())
                        .setLastActiveNanos(acknowledgedNanos))
                .setNumAckPending(order == null ? member.pendingOfAll() : unacknowledged())
                .setNumRedelivered(redelivered())
                .setPauseRemainingNanos(Math.max(0, state.config().getPauseUntilNanos() - logNanos.getAsLong()))
                .setNumPending(sender.undelivered() + member.undelivered().size())
                .setActivity(activity());
        receivers.addTo(info);
        return info.build();
    }

    /** With one attempt, the exhausted messages were never redelivered. */
    private long redelivered() {
        return state.config().getMaxDeliver() == 1
                ? 0
                : member.pending().redeliveredMessages() + redeliveries.exhaustedMessages();
    }

    private ConsumerActivity.Builder activity() {
        ConsumerActivity.Builder activity = ConsumerActivity.newBuilder()
                .setUnacknowledgedSinceNanos(unacknowledged() == 0 ? 0 : unacknowledgedSinceNanos)
                .setPendingMemoryFull(isPendingMemoryFull())
                .setExhausted(redeliveries.exhaustedMessages());
        redeliveries.exhausted().ranges().forEach(range -> activity.setLastExhausted(range.last()));
        if (order != null) {
            order.addTo(activity);
        }
        deadLetters.addTo(activity);
        Range worst = member.pending().mostRedelivered();
        return worst == null
                ? activity
                : activity.setWorstSequence(worst.first()).setWorstRedeliveries(worst.redeliveries());
    }

    // Turns and timers

    /** Returns the present time, and records it if the consumer has been in use until now. */
    private long touch() {
        long now = logNanos.getAsLong();
        if (receivers.isActive()
                || (receivers instanceof WaitingPulls && redeliveries.nextDeadline() != Long.MAX_VALUE)) {
            activeNanos = now;
        }
        return now;
    }

    void serve() {
        long now = touch();
        cursor.follow();
        if (cursor.window().isCounted() && !isPaused && !member.isHandingOver()) {
            unacknowledgedSinceNanos = unacknowledged() == 0 ? now : unacknowledgedSinceNanos;
            if (!prefetch.tryTakeTurn(state, now)) {
                sender.takeTurn(now);
                requestAcks(state.config().getMaxAckPending() / 2, now);
            }
            if (order != null) {
                order.takeTurn(now);
            }
        }
        proceed();
    }

    /** Decides on the next turn. The dispatcher takes part only if subscriptions compete for the messages. */
    private void proceed() {
        member.serveOthers();
        onChanged();
    }

    void onBufferEnded(JetStreamSink.BufferHandle buffer, long deliveredUntil) {
        onBufferReport(buffer.number(), deliveredUntil);
        prefetch.onEnded(buffer, deliveredUntil, logNanos.getAsLong());
        onChanged();
    }

    void restartAckWait(long sequence, boolean hasStalled) {
        redeliveries.restartAckWait(sequence, hasStalled, logNanos.getAsLong());
        if (order != null) {
            order.onAckWaitRestarted(sequence);
        }
        sink.armTimer(member.id(), 0);
    }

    void onTimer() {
        long now = touch();
        prefetch.check(now);
        if (!prefetch.isActive()) {
            retryDeferredAcks();
        }
        redeliveries.expire(now);
        deadLetters.onTimer(now);
        if (now >= queries.nextTimer() || (!queries.isEmpty() && now >= inactiveNanos())) {
            queries.poll(now);
        }
        if (now >= stallNanos()) {
            reportedStall = unacknowledgedSinceNanos;
            member.onStopped(isWindowFull() ? Limit.MAX_ACK_PENDING : Limit.KEY_LOOK_AHEAD);
        }
        if (isPaused && now >= state.config().getPauseUntilNanos()) {
            isPaused = false;
            advisories.onPauseEnded(state.config().getPauseUntilNanos());
        }
        if (now >= receivers.nextTimer()) {
            boolean isIdle = receivers instanceof PushBinding push && now >= push.nextHeartbeat();
            receivers.onTimer(now);
            if (isIdle) {
                requestAcks(0, now);
            }
        }
        if (now >= inactiveNanos() && !receivers.isActive()) {
            deleteRetryNanos = now + DELETE_RETRY_NANOS;
            sink.propose(DeleteConsumerProto.newBuilder()
                    .setAccount(state.account())
                    .setStream(state.stream())
                    .setName(state.record().getName())
                    .setConsumer(member.id())
                    .setTerm(term)
                    .build());
        }
        member.dispatch();
    }

    private boolean isPendingMemoryFull() {
        return hasAcks()
                && member.rangeLimits().available() <= 0
                && (sender.undelivered() > 0
                        || (order == null && redeliveries.firstDue() != null && sender.nextDue() == null));
    }

    private boolean isWindowFull() {
        return state.config().getMaxAckPending() > 0
                && unacknowledged() >= state.config().getMaxAckPending();
    }

    /** When to report that clients wait because the window or the look-ahead is full. */
    private long stallNanos() {
        boolean isStopped = (isWindowFull() || (order != null && unacknowledged() > 0 && order.isLookAheadFull()))
                && sender.undelivered() > 0
                && receivers.isActive();
        return isStopped && reportedStall != unacknowledgedSinceNanos
                ? unacknowledgedSinceNanos
                        + Math.max(
                                STALL_NANOS,
                                JetStreamMemberState.duration(state.config().getAckWaitNanos()))
                : Long.MAX_VALUE;
    }

    /** When the consumer is deleted unless a client uses it. */
    private long inactiveNanos() {
        long threshold = JetStreamMemberState.duration(state.config().getInactiveThresholdNanos());
        return threshold == 0 ? Long.MAX_VALUE : Math.max(activeNanos + threshold, deleteRetryNanos);
    }

    @Override
    public void onChanged() {
        cursor.follow();
        long now = touch();
        if (member.isHandingOver()) {
            prepareHandover(now);
        }
        prefetch.check(now);
        if (order != null) {
            order.update(now);
        }
        queries.answerIfCounted();
        if (!deferredAcks.isEmpty() && !prefetch.isActive()) {
            sink.armTimer(member.id(), 0); // not at once: the caller may be the dispatcher
            return;
        }
        boolean isPaced = pacer.waitUntilNanos() > now;
        if (isPaused) {
            receivers.onDrained();
        } else if (receivers.mayBeReady() && !isPaced && !prefetch.isRecalled()) {
            prepareTurn();
        }
        long timer = Math.min(redeliveries.nextDeadline(), receivers.nextTimer());
        timer = Math.min(timer, prefetch.nextTimer());
        timer = Math.min(timer, order == null ? Long.MAX_VALUE : order.nextTimer());
        timer = Math.min(timer, deadLetters.nextTimer());
        timer = Math.min(timer, queries.nextTimer());
        timer = Math.min(timer, stallNanos());
        timer = Math.min(
                timer, receivers.isActive() && isPendingMemoryFull() ? now + MEMORY_RETRY_NANOS : Long.MAX_VALUE);
        timer = Math.min(timer, isPaused ? state.config().getPauseUntilNanos() : Long.MAX_VALUE);
        timer = Math.min(timer, isPaced ? pacer.waitUntilNanos() : Long.MAX_VALUE);
        sink.armTimer(member.id(), receivers.isActive() ? timer : Math.min(timer, inactiveNanos()));
    }

    @Override
    public ConsumerInfo answer(Query query) {
        return query.getConsumerInfo().getAsCreated() && asCreated != null ? asCreated : info();
    }

    /** If a consumer is durable or has had a pull, its count continues without a caller, so that a client that times out and asks again finally gets an answer. */
    @Override
    public boolean keepsCounting() {
        return wasPulled
                || receivers.isActive()
                || !state.config().getDurableName().isEmpty();
    }

    @Override
    public void keepAlive(long nowNanos) {
        activeNanos = nowNanos;
    }

    @Override
    public ConsumerInfo estimate() {
        sink.limitCounters(state.account())
                .record(
                        Limit.PENDING_COUNT,
                        "reported an upper bound as num_pending, because the consumer is still counting its messages; CONSUMER.INFO waits for the exact number account={} stream={} consumer={}",
                        state.account(),
                        state.stream(),
                        state.record().getName());
        wasEstimated = true;
        return withUpperBound(info());
    }

    private ConsumerInfo withUpperBound(ConsumerInfo known) {
        long unread = Math.max(0, member.lastStored() - Math.max(member.position(), member.firstStored() - 1));
        return known.toBuilder()
                .setNumPending(known.getNumPending() - cursor.window().count() + unread)
                .build();
    }

    private void prepareTurn() {
        Range due = sender.nextDue();
        if (due != null && redeliveries.isUnverified(due) && cursor.window().isCounted()) {
            cursor.verifyPending();
        }
        cursor.requireMatches();
        if (!cursor.window().isCounted()) {
            return;
        }
        if ((order == null ? cursor.window().count() == 0 : order.isDrained()) && redeliveries.firstDue() == null) {
            receivers.onDrained();
        }
        if (member.isHandingOver()) {
            return;
        }
        if (order != null && order.needsTurn()) {
            sink.schedule(member.id());
        }
        boolean hasMessages = due != null || sender.hasNew();
        if (hasMessages && sequences.available() > 0) {
            sink.schedule(member.id());
        } else if (hasMessages) {
            sequences.onBlocked(logNanos.getAsLong());
            member.markUrgent();
        } else if (sequences.available() < Math.min(1, credit())) {
            member.markChanged(); // so that the next message need not wait for the log
        }
    }

    @Override
    public long credit() {
        return receivers.mayBeReady() ? Math.min(receivers.demand(), sender.window()) : 0;
    }

    @Override
    public boolean isWaiting() {
        return receivers.isActive();
    }

    @Override
    public void endRequests() {
        if (receivers instanceof WaitingPulls pulls) {
            pulls.endAll(StatusMessage.RESUMED);
        }
    }

    @Override
    public List<Range> takeDue() {
        return redeliveries.takeDue();
    }

    @Override
    public void takeOver(Range range) {
        redeliveries.takeOver(range);
        onChanged();
    }

    // Reports

    @Override
    public void addTo(ConsumerProgress.Builder report) {
        long wanted = JetStreamMemberState.RESERVED_WITHOUT_ACKS;
        if (hasAcks()) {
            // Each pending message makes room for a new one, or is redelivered.
            long room = sender.window() + member.pending().size();
            wanted = Math.min(RESERVED_FOR_DEMAND_MAX, Math.min(isPaused ? 0 : receivers.demand(), room));
            wanted = Math.max(wanted, prefetch.reservedMin());
        }
        report.setJetStream(JetStreamProgress.newBuilder()
                .setConsumerSeq(sequences.last())
                .setPartlyReported(sequences.onReport(member.changes()))
                .setReservedConsumerSeq(
                        member.isHandingOver() && !prefetch.isActive()
                                ? sequences.release()
                                : sequences.reserve(wanted, logNanos.getAsLong()))
                .setFloorConsumerSeq(floorConsumerSequence())
                .setMaybeDelivered(sender.maybeDelivered())
                .setMaybeDeliveredUntil(sender.maybeDelivered() > 0 ? member.maybeDeliveredUntil() : 0)
                .setDeliveredNanos(sender.deliveredNanos())
                .setAcknowledgedNanos(acknowledgedNanos)
                .setFilterChanges(state.record().getFilterChanges())
                .setFilteredSince(state.record().getFilterChanges() == 0 ? 0 : filteredSince)
                .addAllExhausted(
                        SequenceRanges.covering(redeliveries.exhausted().ranges())
                                .toPairs())
                .addAllAcknowledged(acks.takeUnreported(report)));
        if (order != null) {
            order.onReport(report.getJetStreamBuilder());
        }
        redeliveries.addTo(report.getJetStreamBuilder());
        sender.routed().addTo(report.getJetStreamBuilder());
    }

    @Override
    public void onReported(ConsumerProgress report) {
        if (order != null) {
            order.onReported();
        }
        deadLetters.onReported(report.getLastSent());
        acks.onReported(report.getJetStream());
        sequences.onReported(report.getJetStream());
        sequences.onReserved(report.getJetStream().getReservedConsumerSeq(), logNanos.getAsLong());
    }

    @Override
    public void onReportLost(ConsumerProgress report) {
        acks.onReportLost(report.getJetStream());
    }

    @Override
    public boolean isOverReserved() {
        return sequences.isOverReserved();
    }
}
