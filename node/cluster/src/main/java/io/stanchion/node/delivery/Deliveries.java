package io.stanchion.node.delivery;

import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.StartDeliveryProto;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.ConsumerStatus;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.MemberPrefetch;
import io.stanchion.raftsm.delivery.MemberPrefetchHandle;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.Acknowledged;
import io.stanchion.raftsm.effect.Effect.ChannelDeleted;
import io.stanchion.raftsm.effect.Effect.ConsumerMoved;
import io.stanchion.raftsm.effect.Effect.ConsumerRestored;
import io.stanchion.raftsm.effect.Effect.JetStreamMemberChanged;
import io.stanchion.raftsm.effect.Effect.JetStreamMemberLeft;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import io.stanchion.raftsm.effect.Effect.MemberLeft;
import io.stanchion.raftsm.effect.Effect.MessagesChanged;
import io.stanchion.raftsm.effect.Effect.StreamMessagesChanged;
import io.stanchion.raftsm.effect.Effect.TermBegun;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.thread.ThreadOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to all subscribers, driven by applied entries, client acks and connection state. The {@link Dispatchers} decide which
 * subscriber receives which message. The {@link SendLoop} sends them. This class connects both, tracks ack deadlines, and reports progress to
 * the log. Owned by the thread {@code leader-term}.
 */
final class Deliveries implements DeliverySink, MemberTimers.Listener, SubscriberReconnectMonitor.Listener {
    /** Gateways give up on a request before these times, and then accept further ones. So older requests are dropped, which bounds the queue. */
    private static final long RECALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long ACKS_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Proposer proposer;
    private final LimitCounters limitCounters;
    private final LeaderClocks clocks;

    private final Dispatchers dispatchers;
    private final ConsumerIsolation isolation;
    private final ConsumerAlarms alarms;
    private final DeliveryProgressProposer reports;
    private final SubscriberReconnectMonitor inboxes;
    private final SendLoop loop;
    private final Prefetcher prefetcher;
    private final StanDeliveries stan;
    private final Predicate<Delivery> isPending;
    private final StanCounters counters;
    private final ThreadOwner owner = new ThreadOwner();
    private DeadLetterRules rules;

    private final Function<JetStreamDeliveryContext, JetStreamDeliveries> newJetStream;
    private @Nullable JetStreamDeliveryContext jetStreamContext;

    /** Null until JetStream is used in this term. */
    private @Nullable JetStreamDeliveries jetStream;

    /** Requests for JetStream consumers that came before the term has begun. Their gateways limit them. */
    private final List<Runnable> early = new ArrayList<>();

    /** What the nodes have told this leader before its term has begun. */
    private final Map<String, ForwardedReport> forwarded = new HashMap<>();

    private long deliveredUntilNanos;

    /** When a dispatcher must check a subscription again, on the log's clock. */
    private final MemberTimers ackDeadlines;

    /** What an account causes besides sending: dispatching, acks, ack deadlines, and requests for JetStream consumers. */
    private final TimeSlicedQueue<Runnable> tasks;

    /** Counts the acks of one call that wait for their turn. The gateways limit their calls. */
    private final class WaitingAcks {
        private final Runnable onCommitted;
        private int count;

        WaitingAcks(int count, Runnable onCommitted) {
            this.count = count;
            this.onCommitted = onCommitted;
        }

        void countDown() {
            if (--count == 0) {
                reports.acknowledged(onCommitted);
            }
        }
    }

    /** Follows reloads. */
    private final class PresentRules implements DeliveryLimit {
        @Override
        public int deliveriesMax(String channel, String durableName, String queueGroup) {
            return rules.deliveriesMax(channel, durableName, queueGroup);
        }

        @Override
        public String deadLetterTarget(String account, String stream, String consumer) {
            return rules.deadLetterTarget(account, stream, consumer);
        }
    }

    /** @param mayDeliver asked before a page is sent, because another node may have been elected while it was read from disk */
    Deliveries(
            Term term,
            LeaderSettings settings,
            LeaderContext context,
            Proposer proposer,
            Mailbox mailbox,
            BooleanSupplier mayDeliver,
            BooleanSupplier isTermOver) {
        this.proposer = proposer;
        this.clocks = context.clocks();
        this.tasks = new TimeSlicedQueue<>(clocks, () -> true, Runnable::run);
        this.counters = context.counters();
        this.limitCounters = context.memory().limitCounters();
        this.rules = settings.deadLetters();
        this.dispatchers = new Dispatchers(term.number(), clocks::logNanos, this, new PresentRules());
        this.isolation = dispatchers.isolation();
        this.alarms = new ConsumerAlarms(limitCounters.faults(), isTermOver, this::release, this::jetStreamNameOf);
        isolation.reportTo(alarms);
        dispatchers.limitMemory(settings.machine().getMaxMemoryBytes());
        DeadLetters deadLetters = new DeadLetters(term.number(), () -> rules, dispatchers, proposer, mailbox, context);
        this.isPending = dispatchers::isPending;
        this.reports = new DeliveryProgressProposer(dispatchers, deadLetters, proposer, clocks);
        this.prefetcher =
                new Prefetcher(term.number(), context.acks(), context.memory().bytes(MemoryPool.PREFETCH));
        this.ackDeadlines = new MemberTimers(tasks, this);
        this.inboxes = new SubscriberReconnectMonitor(clocks, tasks, prefetcher, ackDeadlines::isArmed);
        this.loop = new SendLoop(term, context, mailbox, mayDeliver);
        counters.onTermBegun(loop.large().memory());
        this.stan = new StanDeliveries(
                loop,
                context,
                prefetcher,
                inboxes,
                dispatchers,
                tasks,
                (subscription, letter) -> mailbox.post(
                        () -> isolation.run(subscription, () -> dispatchers.onLetterDeleted(subscription, letter))));
        stan.prefetch().setEnabledForGroups(settings.queueGroupPrefetch());
        this.newJetStream = given -> new JetStreamDeliveries(
                loop,
                given,
                new JetStreamDeliveries.Leader(
                        dispatchers,
                        prefetcher,
                        context.reader(),
                        clocks,
                        mailbox,
                        tasks,
                        command -> proposer.propose(command, reply -> {})),
                context.memory());
    }

    /** Handles an effect of an applied entry. Returns false for effects that do not concern only deliveries. */
    boolean perform(Effect effect) {
        assert owner.isCurrent();
        isolation.releaseSuspended();
        if (effect instanceof MessagesChanged changed) {
            dispatchers.onMessages(changed.channelId(), changed.firstStored(), changed.lastStored());
        } else if (effect instanceof MemberChanged changed) {
            dispatchers.onMember(changed.consumer(), changed.member());
        } else if (effect instanceof MemberLeft left) {
            dispatchers.onMemberLeft(left.subscription(), left.withItsSession());
        } else if (effect instanceof Acknowledged last) {
            isolation.run(
                    dispatchers.consumerOfAckInbox(last.ackInbox()),
                    () -> dispatchers.acknowledge(last.ackInbox(), last.done()));
        } else if (effect instanceof ConsumerMoved moved) {
            dispatchers.onMoved(moved.formerMembers(), moved.consumer());
        } else if (effect instanceof ConsumerRestored restored) {
            dispatchers.restore(restored.consumer());
        } else if (effect instanceof TermBegun taken) {
            deliveredUntilNanos = taken.deliveredUntilNanos(); // first, because a delivery to a view starts JetStream
            dispatchers.begin(taken.deliveredUntilNanos(), taken.consumers());
        } else if (effect instanceof Effect.MessagesDeleted deleted) {
            new SkippedMessages(dispatchers).onDeleted(deleted.channelId(), deleted.deleted());
        } else if (effect instanceof StreamMessagesChanged changed) {
            withJetStream(consumers -> consumers.onStreamChanged(changed.change()));
        } else if (effect instanceof JetStreamMemberChanged changed) {
            withJetStream(consumers -> consumers.onMember(changed.consumer(), changed.member(), changed.isCreated()));
        } else if (effect instanceof Effect.MessagesResent resent) {
            counters.onResent(resent.sequences().size() + resent.copies());
            isolation.run(resent.consumer(), () -> {
                dispatchers.onResent(resent.consumer(), resent.index(), resent.sequences(), resent.letters());
                withJetStream(consumers ->
                        consumers.onResent(resent.consumer(), resent.index(), resent.sequences(), resent.letters()));
            });
        } else if (effect instanceof JetStreamMemberLeft left) {
            withJetStream(consumers -> consumers.onMemberLeft(left.member(), left.isMoved()));
        } else {
            if (effect instanceof ChannelDeleted deleted) {
                dispatchers.onChannelDeleted(deleted.channelId());
            }
            return false;
        }
        return true;
    }

    void serveJetStream(JetStreamDeliveryContext given) {
        jetStreamContext = given;
    }

    /** Does nothing on a node that does not serve JetStream. */
    private void withJetStream(Consumer<JetStreamConsumers> action) {
        if (jetStream == null && jetStreamContext != null) {
            jetStream = newJetStream.apply(jetStreamContext);
            jetStream.consumers().begin(deliveredUntilNanos, forwarded);
            forwarded.clear();
        }
        if (jetStream != null) {
            action.accept(jetStream.consumers());
        }
    }

    /** Runs a request for JetStream consumers once the term has begun. The requests of an account keep their order. */
    private void whenBegun(String account, long waitNanosMax, Consumer<JetStreamConsumers> request) {
        long since = clocks.monotonicNanos();
        onQuery(account, () -> clocks.monotonicNanos() - since <= waitNanosMax, request);
    }

    /** Runs a request in its turn, unless nobody awaits it by then. */
    void onQuery(String account, BooleanSupplier isAwaited, Consumer<JetStreamConsumers> request) {
        assert owner.isCurrent();
        Runnable task = () -> {
            if (isAwaited.getAsBoolean()) {
                try {
                    withJetStream(request);
                } catch (RuntimeException e) {
                    alarms.onRequestFault(account, e);
                }
            }
        };
        if (dispatchers.isActive() && early.isEmpty()) {
            tasks.add(account, task);
        } else {
            early.add(() -> tasks.add(account, task));
        }
    }

    /** The buffers of earlier leaders deliver nothing once this term has begun. */
    void afterRecalls(String account, String stream, Runnable task) {
        whenBegun(
                account,
                RECALL_NANOS_MAX,
                consumers -> Objects.requireNonNull(jetStream).recalls().await(account, stream, task));
    }

    /** Handles pulls, acks and flow control. The reply to acks waits until they are committed. */
    void onConsumerRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
        whenBegun(
                account,
                request.hasPull() ? Long.MAX_VALUE : ACKS_NANOS_MAX,
                consumers -> consumers.onRequest(account, request, reply -> {
                    Runnable confirm = () -> onReply.accept(consumers.confirm(account, request, reply));
                    if (reply.getDeliveredUntil() == 0) {
                        onReply.accept(reply);
                    } else if (request.getAcksCount() > 0) {
                        afterReport(account, confirm);
                    } else {
                        reports.whenRecorded(account, confirm);
                    }
                }));
    }

    /** Runs the acks and requests that wait for their turn, because this node is about to stop leading. */
    void finishTasks() {
        while (!tasks.isEmpty()) {
            tasks.runSlice();
        }
    }

    /** See {@link Dispatchers#setHandingOver}. */
    void setHandingOver(boolean isOn) {
        dispatchers.setHandingOver(isOn);
    }

    boolean hasConsumers() {
        return !dispatchers.isEmpty();
    }

    /** Whether all that can be sent has left this thread, and no recall of a JetStream buffer is open. */
    boolean isDrained() {
        return loop.isIdle() && (jetStream == null || jetStream.recalls().nextDeadline() == DeadlineQueue.NONE);
    }

    /** See {@link Dispatchers#markArrived}. */
    long markArrived() {
        finishTasks();
        return dispatchers.markArrived(
                subscription -> stan.maySendAtOnce(subscription) && inboxes.isInCluster(subscription));
    }

    void endPulls() {
        finishTasks();
        if (jetStream != null) {
            jetStream.onShutdown();
        }
    }

    /** Reports at once, and runs the task when the progress of this account is committed. */
    void afterReport(String account, Runnable task) {
        assert owner.isCurrent();
        reports.recordNow(account, task);
    }

    /** Applies new settings, also to pending messages. */
    void reconfigure(LeaderSettings changed) {
        assert owner.isCurrent();
        rules = changed.deadLetters();
        stan.prefetch().setEnabledForGroups(changed.queueGroupPrefetch());
        dispatchers.limitMemory(changed.machine().getMaxMemoryBytes());
        dispatchers.onLimitChanged();
    }

    void onForwarded(String nodeId, ForwardedReport report) {
        if (!dispatchers.isActive()) {
            forwarded.put(nodeId, report);
        }
    }

    /** Handles acks from a gateway. */
    void acknowledge(StanAcks acks, Runnable onCommitted) {
        assert owner.isCurrent();
        if (!acks.getAnswered().isEmpty()) {
            isolation.run(
                    dispatchers.consumerOfAckInbox(acks.getAnswered()),
                    () -> dispatchers.onSubscribeAnswered(acks.getAnswered()));
            onCommitted.run();
            return;
        }
        WaitingAcks waiting = new WaitingAcks(acks.getAcksCount() + 1, onCommitted);
        for (AckProto ack : acks.getAcksList()) {
            String account = dispatchers.isActive() ? dispatchers.turns().accountOfAckInbox(ack.getAckInbox()) : null;
            if (account == null) {
                settle(waiting, ack);
            } else {
                tasks.add(account, () -> settle(waiting, ack));
            }
        }
        waiting.countDown(); // a call may be empty
    }

    private void settle(WaitingAcks waiting, AckProto ack) {
        if (SequenceRanges.checkPairs(ack.getRangesList()).isEmpty()) { // a faulty peer must not stop this leader
            try {
                prefetcher.onAck(ack);
                stan.prefetch().onAck(ack);
                dispatchers.acknowledge(ack.getAckInbox(), SequenceRanges.fromPairs(ack.getRangesList()));
            } catch (RuntimeException e) {
                isolation.suspend(dispatchers.consumerOfAckInbox(ack.getAckInbox()), e);
            }
        }
        waiting.countDown();
    }

    /** Does what is due, and a bounded part of what is queued. Returns whether there is more to send now. */
    boolean runOnce() {
        assert owner.isCurrent();
        if (!early.isEmpty() && dispatchers.isActive()) {
            early.forEach(Runnable::run);
            early.clear();
        }
        long logNanos = clocks.logNanos();
        ackDeadlines.queueDue(logNanos);
        stan.sampler().queueDue(logNanos);
        inboxes.poll(this);
        tasks.runSlice();
        stan.retryBackpressured();
        if (jetStream != null) {
            jetStream.poll();
        }
        boolean hasMore = loop.runSlice();
        reports.propose();
        return isolation.releaseSuspended() || hasMore || !tasks.isEmpty();
    }

    private String jetStreamNameOf(long member) {
        return jetStream == null ? "" : jetStream.consumers().nameOf(member);
    }

    private void release(long member) {
        ackDeadlines.cancel(member);
        stan.withdraw(member);
        if (jetStream != null) {
            jetStream.consumers().release(member);
        }
    }

    @Override
    public @Nullable String accountOf(long subscription) {
        return dispatchers.turns().accountOfSubscription(subscription);
    }

    @Override
    public void onTimer(long subscription) {
        isolation.run(subscription, () -> dispatchers.expire(subscription));
    }

    /** The next consumers, see {@link Dispatchers#statusesAfter}, and how many there are in all; empty until the term has begun. */
    Optional<ListPage<ConsumerStatus>> statusAfter(long channelId, long after) {
        return dispatchers.isActive()
                ? Optional.of(new ListPage<>(dispatchers.statusesAfter(channelId, after), dispatchers.count(channelId)))
                : Optional.empty();
    }

    DeliveryProgressProposer reports() {
        return reports;
    }

    /** Whether messages wait for a subscriber that reads slowly. */
    boolean isAnyBackpressured() {
        return stan.isAnyBackpressured();
    }

    /** Monotonic nanoseconds, or {@link DeadlineQueue#NONE}. */
    long next() {
        return Math.min(inboxes.next(), reports.next());
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long nextMemberTimer() {
        long ofStan = Math.min(ackDeadlines.next(), stan.sampler().next());
        return Math.min(ofStan, jetStream == null ? DeadlineQueue.NONE : jetStream.nextTimer());
    }

    void close() {
        alarms.close();
        loop.close();
        counters.onTermEnded(loop.large().memory());
        stan.close();
        if (jetStream != null) {
            jetStream.close();
        }
    }

    // Calls from the dispatchers

    @Override
    public void inTurn(String account, Runnable task) {
        assert owner.isCurrent();
        tasks.add(account, task);
    }

    @Override
    public void deliver(Delivery delivery) {
        stan.add(delivery).prune(isPending);
    }

    /** A node without JetStream sends nothing. */
    @Override
    public void deliverMatches(long consumer, Delivery delivery) {
        withJetStream(consumers -> Objects.requireNonNull(jetStream).views().add(consumer, delivery, match -> {
            if (dispatchers.isPending(match)) {
                deliver(match);
            }
        }));
    }

    @Override
    public MemberPrefetchHandle openBuffer(Delivery first, MemberPrefetch owner) {
        return stan.prefetch().open(first, owner);
    }

    @Override
    public void cancel(long subscription) {
        stan.withdraw(subscription);
    }

    @Override
    public long endPrefetch(long subscription) {
        if (!dispatchers.has(subscription)) {
            ackDeadlines.cancel(subscription); // the deadline may be years away, and the inbox is monitored until then
        }
        return stan.endPrefetch(subscription);
    }

    @Override
    public boolean isUnsent(long subscription, long sequence) {
        return stan.isWaiting(subscription, sequence);
    }

    @Override
    public long lastWithSameSendState(long subscription, long sequence) {
        return stan.lastAlike(subscription, sequence);
    }

    @Override
    public void onAcksIgnored(long messages) {
        if (messages > 0) {
            limitCounters.record(
                    Limit.SCATTERED_ACKS,
                    messages,
                    "ignored acks for lack of memory, so their messages are redelivered; raise max_memory");
        }
    }

    @Override
    public void onStopped(ConsumerState consumer, Limit limit) {
        String reason = switch (limit) {
            case PENDING_MEMORY ->
                "its unacknowledged messages fill the memory for them; acknowledge some, or raise max_memory";
            case KEY_LOOK_AHEAD ->
                "its look-ahead is full of messages that wait for their keys; see 'stanchion explain'";
            default -> "its window of unacknowledged messages is full; acknowledge some, or raise the limit";
        };
        limitCounters.record(
                limit,
                "{} gets no new messages: {} account={} user={}",
                alarms.titleOf(consumer),
                reason,
                consumer.owner().account(),
                consumer.owner().user());
    }

    @Override
    public void armTimer(long subscription, long deadlineNanos) {
        ackDeadlines.arm(subscription, deadlineNanos);
    }

    @Override
    public void start(long subscription) {
        StartDeliveryProto start =
                StartDeliveryProto.newBuilder().setSubscription(subscription).build();
        proposer.propose(CommandProto.newBuilder().setStartDelivery(start).build(), reply -> {});
    }

    // Calls from the inbox monitor

    @Override
    public void onReturned(long subscription, long presentUntilNanos) {
        isolation.run(subscription, () -> dispatchers.onSubscriberReconnected(subscription, presentUntilNanos));
    }

    @Override
    public void onPresent(long subscription) {
        stan.schedule(subscription);
    }

    @Override
    public void onNothingPending(long subscription) {
        stan.withdraw(subscription);
    }
}
