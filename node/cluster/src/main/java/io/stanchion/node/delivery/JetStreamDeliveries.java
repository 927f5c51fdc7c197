package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.Subject;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.JetStreamSink;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.ScanMemory;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.model.ConsumerScan;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.thread.Threads;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of JetStream in the {@link SendLoop}. It connects the {@link JetStreamConsumers} with the store, the clock and the
 * {@link JetStreamEncoder}. Owned by the thread {@code leader-term}.
 */
final class JetStreamDeliveries implements JetStreamSink, SendLoop.Sender, MemberTimers.Listener {
    private final SendLoop loop;
    private final JetStreamDeliveryContext context;
    private final Leader leader;
    private final ConsumerIsolation isolation;
    private final MessageReader reader;
    private final JetStreamConsumers consumers;
    private final ConsumerScanScheduler scans;
    private final ExecutorService scanThreads =
            FairExecutor.newPool(Threads.numberedDaemons("consumer-scan"), ConsumerScanScheduler.THREADS);
    private final Map<String, FilterTimeBudget> matchingByAccount = new HashMap<>();
    private final SubscriberWatches watches;
    private final ViewMessageFinder views;
    private final JetStreamEncoder encoder;
    private final MemberTimers timers;
    private final PendingRecalls recalls;
    private long iteration;

    /** A timer sends heartbeats and statuses, so it needs a turn. Equal ones merge. */
    private record TimerTurn(JetStreamDeliveries deliveries, long member) implements Runnable {
        @Override
        public void run() {
            deliveries.consumers.onTimer(member);
            deliveries.encoder.flush();
        }
    }

    /**
     * The parts of a term that JetStream shares with NATS Streaming.
     *
     * @param tasks where the requests of clients wait for their turn
     * @param propose does not report the outcome
     */
    record Leader(
            Dispatchers dispatchers,
            Prefetcher prefetcher,
            MessageReader reader,
            LeaderClocks clocks,
            Mailbox mailbox,
            TimeSlicedQueue<Runnable> tasks,
            Consumer<CommandProto> propose) {}

    JetStreamDeliveries(SendLoop loop, JetStreamDeliveryContext context, Leader leader, MemoryPlan plan) {
        this.loop = loop;
        this.context = context;
        this.leader = leader;
        reader = leader.reader;
        isolation = leader.dispatchers.isolation();
        ScanMemory memory =
                new ScanMemory(plan.bytes(MemoryPool.MATCH_LISTS), plan.bytes(MemoryPool.CHANGES_DURING_SCANS));
        consumers =
                new JetStreamConsumers(leader.dispatchers, loop.term().number(), leader.clocks::logNanos, this, memory);
        scans = new ConsumerScanScheduler(
                scanThreads, leader.mailbox, leader.clocks::monotonicNanos, isolation::suspend);
        encoder = new JetStreamEncoder(loop, context.routers(), consumers, isolation);
        timers = new MemberTimers(leader.tasks, this);
        recalls = new PendingRecalls(leader.clocks::logNanos);
        watches = new SubscriberWatches(
                context.routers(),
                (account, task) -> leader.mailbox.post(() -> leader.tasks.add(account, task)),
                consumers::onSubscribersChanged);
        views = new ViewMessageFinder(
                context.streams(), loop.loaders(), leader.mailbox, new SkippedMessages(leader.dispatchers), isolation);
    }

    ViewMessageFinder views() {
        return views;
    }

    PendingRecalls recalls() {
        return recalls;
    }

    JetStreamConsumers consumers() {
        return consumers;
    }

    /** Queues the timers that are due, and sends the statuses that requests have caused. Called once in each iteration. */
    void poll() {
        long now = leader.clocks.logNanos();
        timers.queueDue(now);
        recalls.expire(now);
        encoder.flush();
        iteration++;
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long nextTimer() {
        return Math.min(timers.next(), recalls.nextDeadline());
    }

    /** Ends all waiting pulls, and sends their statuses at once. */
    void onShutdown() {
        consumers.onShutdown();
        encoder.flush();
    }

    void close() {
        scans.close();
        watches.close();
        scanThreads.shutdown();
    }

    // Calls from the send loop and the timers

    @Override
    public @Nullable BudgetOwner ownerOf(long member) {
        return consumers.ownerOf(member);
    }

    @Override
    public void sendPage(long member) {
        consumers.serve(member);
        encoder.flush();
    }

    @Override
    public @Nullable String accountOf(long member) {
        BudgetOwner owner = ownerOf(member);
        return owner == null ? null : owner.account();
    }

    @Override
    public void onTimer(long member) {
        loop.schedule(this, member, new TimerTurn(this, member));
    }

    // Calls from the consumers

    @Override
    public Destination.Reach reach(long member, Destination destination) {
        return encoder.reach(member, destination);
    }

    @Override
    public void send(long member, Destination destination, OutgoingMessage message) {
        context.traffic().onDelivered(1, message.size());
        encoder.add(member, destination, message);
    }

    @Override
    public void send(long member, Destination destination, StatusMessage status) {
        encoder.add(member, destination, status);
    }

    @Override
    public void schedule(long member) {
        loop.schedule(this, member);
    }

    @Override
    public void armTimer(long member, long nanos) {
        timers.arm(member, nanos);
    }

    @Override
    public void cancel(long member) {
        timers.cancel(member);
        loop.cancelLoad(member);
        encoder.onMemberGone(member);
        scans.cancel(member);
        watches.remove(member);
    }

    @Override
    public void scan(
            long member, Supplier<ScanRequest> onStarted, Runnable onInterrupted, Consumer<ScanResult> onResult) {
        if (ownerOf(member) != null) {
            scans.add(flowOf(member), member, () -> newScan(onStarted.get(), onResult), onInterrupted);
        }
    }

    @Override
    public void cancelScan(long member) {
        scans.cancelScan(member);
    }

    private ConsumerScanScheduler.Flow flowOf(long member) {
        return new ConsumerScanScheduler.Flow(Objects.requireNonNull(ownerOf(member)), consumers.channelOf(member));
    }

    private ConsumerScanScheduler.Scan newScan(ScanRequest request, Consumer<ScanResult> onResult) {
        return work -> {
            ScanResult result = context.streams()
                    .readSnapshot(request.channelId(), content -> ConsumerScan.run(request, content, work));
            return result == null ? () -> {} : () -> onResult.accept(result);
        };
    }

    @Override
    public void scanKeys(long member, Supplier<KeyScan> onStarted, Consumer<Map<Long, String>> onResult) {
        scans.addForKeys(flowOf(member), member, () -> {
            KeyScan request = onStarted.get();
            return work -> {
                Map<Long, String> keys = context.streams()
                        .readSnapshot(request.channelId(), content -> ConsumerScan.keysOf(request, content, work));
                return keys == null ? () -> {} : () -> onResult.accept(keys);
            };
        });
    }

    @Override
    public boolean tryWatch(long member, Destination destination, Destination.Reach known) {
        Destination.Listener listener = destination.listener();
        Subject subject = Subject.ofBytes(listener.subject().toByteArray());
        if (known == Destination.Reach.CONGESTED || !subject.isLiteral()) {
            return false;
        }
        // The watch begins before the check, so that no change is missed.
        watches.add(member, listener.account(), listener.subject());
        // An existing subscriber can become reachable without a change of interest, as when its node reconnects.
        boolean mayReturnUnnoticed = known == Destination.Reach.ABSENT
                && context.routers().apply(listener.account()).hasExactInterest(subject);
        return !mayReturnUnnoticed && reach(member, destination) == known;
    }

    @Override
    public void afterScans(BudgetOwner user, Runnable task) {
        scans.afterScans(user, task);
    }

    @Override
    public LimitCounters limitCounters(String account) {
        return context.routers().apply(account).limitCounters();
    }

    @Override
    public boolean tryFollow(String account, long estimatedNanos) {
        return matchingOf(account).tryFollow(iteration, estimatedNanos);
    }

    @Override
    public boolean tryMatch(String account, long estimatedNanos, Runnable task) {
        return matchingOf(account).tryRun(estimatedNanos, task);
    }

    private FilterTimeBudget matchingOf(String account) {
        return matchingByAccount.computeIfAbsent(account, first -> new FilterTimeBudget(leader.clocks::monotonicNanos));
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return reader.lastInMemory(channelId, first, last);
    }

    @Override
    public void load(long member, long channelId, long first, long last) {
        String account = Objects.requireNonNull(accountOf(member));
        loop.load(this, new PageLoader.Page(account, member, channelId, first, last));
    }

    @Override
    public long firstUnsent(long member, SequenceSpan messages) {
        return encoder.firstUnsent(member, messages);
    }

    @Override
    public boolean tryOpenData(long member, LargeMessageReference message) {
        try {
            reader.requireFetched(message.dataId(), 1);
            return true;
        } catch (NotFetchedException miss) {
            loop.fetch(this, Objects.requireNonNull(accountOf(member)), member, miss);
            return false;
        }
    }

    @Override
    public long read(long channelId, long first, long last, RecordVisitor visitor) {
        try {
            reader.read(channelId, first, last, sinkOf(visitor));
            return last;
        } catch (NotFetchedException miss) {
            return miss.sequence() - 1;
        }
    }

    @Override
    public boolean tryRead(LetterReference letter, RecordVisitor visitor) {
        try {
            DeadLetterReader.read(reader, letter, sinkOf(visitor));
            return true;
        } catch (NotFetchedException miss) {
            return false;
        }
    }

    private static MessageReader.ReferenceSink sinkOf(RecordVisitor visitor) {
        return new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString record) {
                visitor.onRecord(sequence, timestampNanos, record, null);
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
                visitor.onRecord(sequence, timestampNanos, record.reply(), record);
            }
        };
    }

    @Override
    public void requireDeleted(long channelId, long first, long last) {
        context.streams().requireDeleted(channelId, first, last);
    }

    @Override
    public @Nullable BufferHandle tryOpenBuffer(JetStreamMemberState consumer, Destination destination) {
        JetStreamPrefetch buffer = new JetStreamPrefetch(loop, context, recalls, consumer, destination);
        return buffer.tryOpen(leader.prefetcher, consumers) ? buffer : null;
    }

    @Override
    public void propose(DeleteConsumerProto command) {
        leader.propose.accept(
                CommandProto.newBuilder().setDeleteConsumer(command).build());
    }

    @Override
    public void publish(String account, Advisory advisory) {
        context.advisories().accept(account, advisory);
    }
}
