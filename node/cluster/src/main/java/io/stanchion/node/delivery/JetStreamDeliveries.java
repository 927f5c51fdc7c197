package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.JetStreamSink;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.model.ConsumerScan;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.thread.Threads;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link JetStreamConsumers} with the store, the routers and the clock. The timers and turns of the members share
 * one slice of {@link TimeSlicedQueue}; a turn sends about one page. A member has no turn while it waits for the disk, and a
 * connection gets nothing while a large message is on its way to it. Nothing is sent unless the leader may deliver, which is asked again
 * after each read. Owned by the thread {@code leader-term}.
 */
final class JetStreamDeliveries implements JetStreamSink {

    private final Term term;
    private final JetStreamDeliveryContext context;
    private final Leader leader;
    private final MessageReader reader;
    private final JetStreamConsumers consumers;
    private final PageLoader loader;
    private final ConsumerScanScheduler scans;
    private final ExecutorService scanThreads =
            FairExecutor.newPool(Threads.numberedDaemons("consumer-scan"), ConsumerScanScheduler.THREADS);
    private final Map<String, FilterTimeBudget> matchingByAccount = new HashMap<>();
    private final LargeDeliveries large;
    private final ViewMessageFinder views;
    private final Outbox.PageBuffer buffer = new Outbox.PageBuffer();

    /** On the log's clock. */
    private final DeadlineQueue<Long> timers = new DeadlineQueue<>();

    /** It may have steps of members that are gone. They do nothing. */
    private final TimeSlicedQueue<Step> steps;

    private final Set<Long> loading = new HashSet<>();

    /** Only those that have something to send, or wait for their large message. */
    private final Map<Receiver, Outbox> outboxes = new LinkedHashMap<>();

    private long lastOutboxId;
    private long iteration;

    /** The outbox that was used last, which saves a lookup for each message. */
    private @Nullable Outbox lastOutbox;

    private Receiver lastReceiver = new Receiver(0, 0);

    private record Receiver(long member, int connection) {}

    /** A due timer, or else a turn. */
    private record Step(long member, boolean isTimer) {}

    /** Waits behind the acks and pulls that its account has sent in time. Equal ones merge. */
    private record DueTimer(JetStreamDeliveries deliveries, long member) implements Runnable {
        @Override
        public void run() {
            deliveries.add(new Step(member, true));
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
            MessageReader reader,
            LargeMessageMemory largeMemory,
            LeaderClocks clocks,
            Mailbox mailbox,
            TimeSlicedQueue<Runnable> tasks,
            BooleanSupplier mayDeliver,
            Consumer<CommandProto> propose) {}

    JetStreamDeliveries(Term term, JetStreamDeliveryContext context, Leader leader) {
        this.term = term;
        this.context = context;
        this.leader = leader;
        reader = leader.reader;
        consumers = new JetStreamConsumers(leader.dispatchers, term.number(), leader.clocks::logNanos, this);
        loader = new PageLoader(reader, leader.mailbox, this::onLoaded);
        scans = new ConsumerScanScheduler(scanThreads, leader.mailbox, leader.clocks::monotonicNanos);
        steps = new TimeSlicedQueue<>(leader.clocks, leader.mayDeliver, this::run);
        // Each iteration flushes the outboxes, and the consumers poll a congested destination.
        large = new LargeDeliveries(reader, leader.largeMemory, loader.threads(), leader.mailbox::post, outbox -> {});
        views = new ViewMessageFinder(
                context.streams(), loader.threads(), leader.mailbox, new SkippedMessages(leader.dispatchers));
    }

    ViewMessageFinder views() {
        return views;
    }

    JetStreamConsumers consumers() {
        return consumers;
    }

    /** Does what is due, and a bounded part of what is queued. Returns whether there is more to send now. */
    boolean runOnce() {
        long now = leader.clocks.logNanos();
        for (Long member = timers.pollDue(now); member != null; member = timers.pollDue(now)) {
            BudgetOwner owner = consumers.ownerOf(member);
            if (owner != null) {
                leader.tasks.add(owner.account(), new DueTimer(this, member));
            }
        }
        flush();
        iteration++;
        return steps.runSlice();
    }

    private void run(Step step) {
        if (step.isTimer) {
            consumers.onTimer(step.member);
        } else if (!loading.contains(step.member)) { // otherwise the end of the load schedules it again
            consumers.serve(step.member);
        }
        flush();
    }

    private void add(Step step) {
        BudgetOwner owner = consumers.ownerOf(step.member);
        if (owner != null) {
            steps.add(owner.account(), owner, step);
        }
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long nextTimer() {
        return timers.earliest();
    }

    /** Ends all waiting pulls, and sends their statuses at once. */
    void onShutdown() {
        consumers.onShutdown();
        flush();
    }

    void close() {
        scans.close();
        scanThreads.shutdown();
        loader.close();
    }

    // Sending

    private void flush() {
        if (!outboxes.isEmpty()) {
            lastOutbox = null;
            outboxes.values().removeIf(this::tryFlush);
        }
    }

    /** Returns whether all was sent. */
    private boolean tryFlush(Outbox outbox) {
        for (Outbox.Item item = outbox.first(); item != null; item = outbox.first()) {
            if (large.isBusy(outbox.id) || !leader.mayDeliver.getAsBoolean()) {
                outbox.markWaiting();
                return false;
            }
            Destination to = item.destination();
            if (item instanceof Outbox.Large waiting) {
                ClientMemoryQuota.Owner owner = ClientMemoryQuota.Owner.of(
                        to.account(), to.recipient().login().user(), outbox.id);
                large.start(outbox.id, owner, waiting.message(), new LargeReceiver(outbox, waiting));
                continue;
            }
            outbox.removeFirst();
            if (item instanceof Outbox.Page page) {
                routerOf(to).publish(page.page());
            } else if (item instanceof Outbox.Single single) {
                routerOf(to).publish(single.message());
            }
        }
        return !large.isBusy(outbox.id);
    }

    /** The message stays the first of its outbox until it is sent. */
    private final class LargeReceiver implements LargeDeliveries.Receiver {
        private final Outbox outbox;
        private final Outbox.Large item;

        LargeReceiver(Outbox outbox, Outbox.Large item) {
            this.outbox = outbox;
            this.item = item;
        }

        @Override
        public boolean isReady() {
            return leader.mayDeliver.getAsBoolean();
        }

        @Override
        public void send(ByteBuf content) {
            routerOf(item.destination())
                    .publish(outbox.messageTo(
                            item.destination(),
                            item.reply(),
                            item.message().head().size(),
                            content));
            skip();
        }

        @Override
        public void skip() {
            outbox.removeFirst();
        }
    }

    private Router routerOf(Destination destination) {
        return context.routers().apply(destination.account());
    }

    private Outbox outboxOf(long member, Destination destination) {
        if (lastOutbox == null
                || lastReceiver.member != member
                || lastReceiver.connection != destination.connection()) {
            lastReceiver = new Receiver(member, destination.connection());
            lastOutbox = outboxes.computeIfAbsent(lastReceiver, first -> new Outbox(++lastOutboxId, term, buffer));
        }
        return lastOutbox;
    }

    // Calls from the consumers

    @Override
    public Destination.Reach reach(long member, Destination destination) {
        Router router = routerOf(destination);
        Subject subject = Outbox.subjectOf(destination);
        Object found = router.destination(subject, destination.recipient());
        if (found == null
                || (!destination.queueGroup().isEmpty()
                        && !router.hasGroupMember(subject, Subject.of(destination.queueGroup())))) {
            return Destination.Reach.ABSENT;
        }
        Outbox outbox = outboxes.get(new Receiver(member, destination.connection()));
        boolean isBusy = outbox != null && large.isBusy(outbox.id);
        return !isBusy && router.isWritable(subject, found) ? Destination.Reach.READY : Destination.Reach.CONGESTED;
    }

    @Override
    public void send(long member, Destination destination, OutgoingMessage message) {
        context.traffic().onDelivered(1, message.size());
        outboxOf(member, destination).add(destination, message);
    }

    @Override
    public void send(long member, Destination destination, StatusMessage status) {
        outboxOf(member, destination).add(destination, status);
    }

    @Override
    public void schedule(long member) {
        add(new Step(member, false));
    }

    @Override
    public void armTimer(long member, long nanos) {
        if (nanos < timers.of(member)) {
            timers.set(member, nanos);
        }
    }

    @Override
    public void cancel(long member) {
        timers.remove(member);
        loading.remove(member);
        loader.cancel(member);
        scans.cancel(member);
    }

    @Override
    public void scan(
            long member, Supplier<ScanRequest> onStarted, Runnable onInterrupted, Consumer<ScanResult> onResult) {
        BudgetOwner owner = consumers.ownerOf(member);
        if (owner != null) {
            scans.add(owner, member, () -> newScan(onStarted.get(), onResult), onInterrupted);
        }
    }

    private ConsumerScanScheduler.Scan newScan(ScanRequest request, Consumer<ScanResult> onResult) {
        return work -> {
            ScanResult result = context.streams()
                    .readSnapshot(request.channelId(), content -> ConsumerScan.run(request, content, work));
            return result == null ? () -> {} : () -> onResult.accept(result);
        };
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
        loading.add(member);
        loader.load(Objects.requireNonNull(consumers.ownerOf(member)).account(), member, channelId, first, last);
    }

    private void onLoaded(long member) {
        if (loading.remove(member)) {
            schedule(member);
        }
    }

    @Override
    public void read(long channelId, long first, long last, RecordVisitor visitor) {
        reader.read(channelId, first, last, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString record) {
                visitor.onRecord(sequence, timestampNanos, record, null);
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
                visitor.onRecord(sequence, timestampNanos, record.reply(), record);
            }
        });
    }

    @Override
    public void requireDeleted(long channelId, long first, long last) {
        context.streams().requireDeleted(channelId, first, last);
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
