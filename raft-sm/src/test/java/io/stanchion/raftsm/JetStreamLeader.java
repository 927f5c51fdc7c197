package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.ForwardedRun;
import io.stanchion.proto.jetstream.ForwardedRuns;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.PrefetchBuffer;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.JetStreamSink;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.ScanMemory;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ConsumerScan;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.store.CorruptMessageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The JetStream part of a leader, for one term. Its caller decides when effects, scans, turns, timers and reports happen. */
public final class JetStreamLeader implements JetStreamSink {
    public final LimitCounters limitCounters = new LimitCounters();
    public final List<Advisory> advisories = new ArrayList<>();
    public final Set<String> absent = new HashSet<>();

    /** Until the next load, a read stops after this many sequences, as it does at an offloaded message. */
    public int fetchedSequences = Integer.MAX_VALUE;

    long sequencesRead;

    /** Whether the next read finds nothing in memory. */
    public boolean isCold;

    /** A delivery that still waits for its data, as that of a large message does; 0 for none. */
    long unsent;

    public boolean hasTimeToMatch = true;
    public int followedChanges;
    public int scans;
    int cancelledScans;
    boolean areQueriesAwaited = true;
    public int reaches;
    public int urgentReports;

    /** The limits that have stopped a consumer, unless the caller has made the dispatchers. */
    List<Limit> stops = List.of();

    /** The latest prefetch buffer. */
    @Nullable
    PrefetchBuffer<Sent> buffer;

    long bufferNumber;
    boolean answersRecalls = true;

    /** Takes messages and the frames of buffers to the node of the clients, in order. */
    Executor mesh = Runnable::run;

    /** The nodes of the clients; empty for the leader. */
    public List<String> route = List.of();

    private final StreamLog log;
    private final Consumer<Sent> clients;
    private final Dispatchers dispatchers;
    private final JetStreamConsumers consumers;
    private final Queue<List<Effect>> effects = new ArrayDeque<>();
    private final Queue<Runnable> otherThreads = new ArrayDeque<>();
    private final Set<Long> scheduled = new LinkedHashSet<>();
    private final Map<Long, Long> timers = new TreeMap<>();
    private final Map<Long, BooleanSupplier> watches = new TreeMap<>();
    private final Map<String, ForwardedReport> forwarded;
    private final Map<Long, Integer> openScans = new TreeMap<>();
    private int openedBuffers;
    private long lastSender;
    private List<Runnable> awaitingReport = new ArrayList<>();

    /**
     * What a client receives.
     *
     * @param member 0 unless the nodes remember the delivery
     * @param ack the tokens of the ack subject; empty for a status
     */
    public record Sent(
            long member,
            String inbox,
            String subject,
            List<String> ack,
            @Nullable StatusMessage status) {
        public String consumer() {
            return ack.get(3);
        }

        public long deliveries() {
            return Long.parseLong(ack.get(4));
        }

        public long sequence() {
            return Long.parseLong(ack.get(5));
        }

        public long consumerSequence() {
            return Long.parseLong(ack.get(6));
        }

        public long pending() {
            return Long.parseLong(ack.get(8));
        }

        private ForwardedRuns asForwarded() {
            return ForwardedRuns.newBuilder()
                    .addRuns(ForwardedRun.newBuilder()
                            .setFirst(sequence())
                            .setLast(sequence())
                            .setLastConsumerSeq(consumerSequence())
                            .setDeliveries((int) deliveries()))
                    .build();
        }
    }

    /** The answer of a node that has passed on these deliveries, and no others within this time. */
    public static ForwardedReport reportOf(List<Sent> passedOn, long completeNanos) {
        Map<Long, ForwardedRuns.Builder> byMember = new TreeMap<>();
        passedOn.forEach(sent -> byMember.computeIfAbsent(sent.member(), first -> ForwardedRuns.newBuilder())
                .mergeFrom(sent.asForwarded()));
        ForwardedReport.Builder report = ForwardedReport.newBuilder().setCompleteNanos(completeNanos);
        byMember.forEach((member, runs) -> report.putMembers(member, runs.build()));
        return report.build();
    }

    /** Begins the present term of the log. */
    public JetStreamLeader(StreamLog log, Consumer<Sent> clients) {
        this(log, clients, Map.of());
    }

    /** @param forwarded the deliveries of earlier leaders that the surviving nodes remember */
    public JetStreamLeader(StreamLog log, Consumer<Sent> clients, Map<String, ForwardedReport> forwarded) {
        this(log, clients, new NoSubscribers(), forwarded);
    }

    private JetStreamLeader(
            StreamLog log, Consumer<Sent> clients, NoSubscribers sink, Map<String, ForwardedReport> forwarded) {
        this(log, clients, new Dispatchers(log.term, () -> log.nowNanos, sink, DeliveryLimit.NONE), forwarded);
        stops = sink.stops;
    }

    /** @param dispatchers of that term, which have not begun */
    public JetStreamLeader(StreamLog log, Consumer<Sent> clients, Dispatchers dispatchers) {
        this(log, clients, dispatchers, Map.of());
    }

    private JetStreamLeader(
            StreamLog log, Consumer<Sent> clients, Dispatchers dispatchers, Map<String, ForwardedReport> forwarded) {
        this.forwarded = forwarded;
        this.log = log;
        this.clients = clients;
        this.dispatchers = dispatchers;
        consumers = new JetStreamConsumers(
                dispatchers, log.term, () -> log.nowNanos, this, new ScanMemory(8 << 20, 160 << 20));
        apply(CommandProto.newBuilder()
                .setBeginTerm(BeginTermProto.newBuilder().setTerm(log.term))
                .build());
        takeEffects();
    }

    public ReplyProto apply(CommandProto command) {
        return follow(log.apply(command));
    }

    public ReplyProto follow(StreamLog.Applied applied) {
        effects.add(applied.effects());
        for (ReplicaEvent event : log.state().streams().drainEvents()) {
            if (event instanceof ReplicaEvent.AdvisoryDue due) {
                advisories.add(due.advisory());
            }
        }
        return applied.reply();
    }

    /** Whether this leader knows all that the log has applied. */
    public boolean isUpToDate() {
        return effects.isEmpty();
    }

    public void takeEffects() {
        while (takeEntry()) {}
    }

    public boolean takeEntry() {
        List<Effect> next = effects.poll();
        if (next != null) {
            next.forEach(this::perform);
        }
        return next != null;
    }

    private void perform(Effect effect) {
        DispatcherEffects.follow(effect, dispatchers);
        if (effect instanceof Effect.TermBegun begun) {
            consumers.begin(begun.deliveredUntilNanos(), forwarded);
        } else if (effect instanceof Effect.JetStreamMemberChanged changed) {
            consumers.onMember(changed.consumer(), changed.member(), changed.isCreated());
        } else if (effect instanceof Effect.JetStreamMemberLeft left) {
            consumers.onMemberLeft(left.member(), left.isMoved());
        } else if (effect instanceof Effect.StreamMessagesChanged changed) {
            consumers.onStreamChanged(changed.change());
        } else if (effect instanceof Effect.MessagesResent resent) {
            consumers.onResent(resent.consumer(), resent.index(), resent.sequences(), resent.letters());
        } else if (effect instanceof Effect.TrimUnfinished) {
            otherThreads.add(() -> apply(CommandProto.newBuilder()
                    .setTick(TickProto.getDefaultInstance())
                    .build()));
        }
    }

    /** Sends a request. {@code onReply} gets the reply to acks when they are committed. */
    public void request(String consumer, ConsumerRequest.Builder request, Consumer<ConsumerReply> onReply) {
        takeEffects();
        consumers.onRequest(
                StreamLog.ACCOUNT,
                request.setStream(StreamLog.STREAM).setConsumer(consumer).build(),
                reply -> {
                    if (reply.getDeliveredUntil() == 0) {
                        onReply.accept(reply);
                    } else {
                        awaitingReport.add(() -> onReply.accept(reply));
                    }
                });
    }

    /** Object storage has returned the data of the {@link #unsent} message after an outage. */
    void endStall() {
        consumers.restartAckWait(lastSender, unsent, true);
        unsent = 0;
    }

    public void setHandingOver(boolean isOn) {
        dispatchers.setHandingOver(isOn);
    }

    public void onShutdown() {
        consumers.onShutdown();
    }

    public ConsumerInfo info(String consumer) {
        List<QueryReply> replies = new ArrayList<>();
        query(Query.newBuilder().setConsumerInfo(ConsumerQuery.newBuilder().setName(consumer)), replies::add);
        runUntilIdle();
        return replies.get(0).getConsumers(0);
    }

    QueryReply listPassively() {
        List<QueryReply> replies = new ArrayList<>();
        query(
                Query.newBuilder()
                        .setConsumers(ListQuery.newBuilder().setLimit(256).setPassive(true)),
                replies::add);
        return replies.get(0);
    }

    void query(Query.Builder query, Consumer<QueryReply> onReply) {
        takeEffects();
        consumers.query(StreamLog.ACCOUNT, query.setStream(StreamLog.STREAM).build(), () -> areQueriesAwaited, onReply);
    }

    public boolean runOtherThread() {
        Runnable next = otherThreads.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    public boolean takeTurn() {
        if (scheduled.isEmpty()) {
            return false;
        }
        long member = scheduled.iterator().next();
        scheduled.remove(member);
        consumers.serve(member);
        return true;
    }

    public boolean fireTimers() {
        new TreeMap<>(watches).forEach((member, isChanged) -> {
            if (isChanged.getAsBoolean()) {
                watches.remove(member);
                consumers.onSubscribersChanged(member);
            }
        });
        List<Long> due = timers.keySet().stream()
                .filter(member -> timers.get(member) <= log.nowNanos)
                .toList();
        due.forEach(timers::remove);
        due.forEach(consumers::onTimer);
        return !due.isEmpty();
    }

    /** Writes a report. The result applies it, or loses it if it gets false. */
    public Consumer<Boolean> beginReport() {
        ReportProgressProto report = dispatchers.dirtyConsumers().next();
        List<Runnable> covered = awaitingReport;
        awaitingReport = new ArrayList<>();
        return isApplied -> {
            if (isApplied) {
                apply(CommandProto.newBuilder().setProgress(report).build());
                dispatchers.onReported(report);
                covered.forEach(Runnable::run);
            } else {
                dispatchers.onReportLost(report);
                awaitingReport.addAll(covered);
            }
        };
    }

    /** Sets {@code max_memory}. */
    public void limitMemory(long maxBytes) {
        dispatchers.limitMemory(maxBytes);
    }

    Dispatchers dispatchers() {
        return dispatchers;
    }

    public void shrinkReservations() {
        dispatchers.dirtyConsumers().shrinkReservations();
    }

    /** Does all that needs no time to pass, except for reports that are not urgent. */
    public void runUntilIdle() {
        for (int steps = 0;
                takeEntry() || runOtherThread() || fireTimers() || takeTurn() || reportIfUrgent();
                steps++) {
            assertThat(steps).as("steps until the leader is idle").isLessThan(100_000);
        }
    }

    private boolean reportIfUrgent() {
        boolean isUrgent = dispatchers.dirtyConsumers().isBlockedOnReservation();
        if (isUrgent) {
            urgentReports++;
            beginReport().accept(true);
        }
        return isUrgent;
    }

    @Override
    public boolean tryWatch(long member, Destination destination, Destination.Reach known) {
        BooleanSupplier isChanged = () ->
                absent.contains(destination.listener().subject().toStringUtf8()) != (known == Destination.Reach.ABSENT);
        watches.put(member, isChanged);
        return !isChanged.getAsBoolean();
    }

    @Override
    public Destination.Reach reach(long member, Destination destination) {
        reaches++;
        return absent.contains(destination.listener().subject().toStringUtf8())
                ? Destination.Reach.ABSENT
                : Destination.Reach.READY;
    }

    @Override
    public void send(long member, Destination destination, OutgoingMessage message) {
        lastSender = member;
        message.routeThrough(message.isTracked() ? route : List.of());
        Sent sent = toSent(member, destination, message);
        mesh.execute(() -> clients.accept(sent));
    }

    private static Sent toSent(long member, Destination destination, OutgoingMessage message) {
        String ack = new String(message.ackSubject(), 0, message.ackSubjectLength(), StandardCharsets.UTF_8);
        return new Sent(
                message.isTracked() ? member : 0,
                destination.subject().toStringUtf8(),
                message.subject().toStringUtf8(),
                List.of(ack.split("\\.", -1)),
                null);
    }

    @Override
    public void send(long member, Destination destination, StatusMessage status) {
        clients.accept(new Sent(0, destination.subject().toStringUtf8(), "", List.of(), status));
    }

    @Override
    public void schedule(long member) {
        scheduled.add(member);
    }

    @Override
    public void armTimer(long member, long nanos) {
        timers.merge(member, nanos, Math::min);
    }

    @Override
    public void cancel(long member) {
        timers.remove(member);
    }

    @Override
    public void cancelScan(long member) {
        cancelledScans++;
        openScans.remove(member);
    }

    @Override
    public void scan(
            long member, Supplier<ScanRequest> onStarted, Runnable onInterrupted, Consumer<ScanResult> onResult) {
        int number = ++scans;
        openScans.put(member, number);
        Executor steps = step -> unlessGone(member, () -> {
            if (openScans.getOrDefault(member, 0) == number) {
                step.run();
            }
        });
        Runnable finish = () -> startScan(steps, onStarted, request -> {
            ScanResult result = ConsumerScan.run(request, log.content(), WorkBudget.unlimited());
            steps.execute(() -> onResult.accept(result));
        });
        if (number % 3 == 0) { // these exceed their first turn
            startScan(steps, onStarted, request -> {
                onInterrupted.run();
                finish.run();
            });
        } else {
            finish.run();
        }
    }

    private static void startScan(Executor steps, Supplier<ScanRequest> onStarted, Consumer<ScanRequest> scan) {
        steps.execute(() -> {
            ScanRequest request = onStarted.get();
            steps.execute(() -> scan.accept(request));
        });
    }

    @Override
    public void scanKeys(long member, Supplier<KeyScan> onStarted, Consumer<Map<Long, String>> onResult) {
        KeyScan request = onStarted.get();
        unlessGone(member, () -> {
            Map<Long, String> keys = ConsumerScan.keysOf(request, log.content(), WorkBudget.unlimited());
            unlessGone(member, () -> onResult.accept(keys));
        });
    }

    private void unlessGone(long member, Runnable later) {
        otherThreads.add(() -> {
            if (consumers.ownerOf(member) != null) {
                later.run();
            }
        });
    }

    @Override
    public void afterScans(BudgetOwner user, Runnable task) {
        otherThreads.add(task);
    }

    @Override
    public boolean tryFollow(String account, long estimatedNanos) {
        followedChanges++;
        return true;
    }

    @Override
    public boolean tryMatch(String account, long estimatedNanos, Runnable task) {
        if (hasTimeToMatch) {
            task.run();
        }
        return hasTimeToMatch;
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return isCold ? first - 1 : last;
    }

    @Override
    public void load(long member, long channelId, long first, long last) {
        isCold = false;
        fetchedSequences = Integer.MAX_VALUE;
        otherThreads.add(() -> schedule(member));
    }

    /** Like the store, it leaves out what is before the first message, and may return other deleted messages. */
    @Override
    public long read(long channelId, long first, long last, RecordVisitor visitor) {
        long firstStored = log.content().first();
        long end = Math.min(last, first - 1 + fetchedSequences);
        isCold |= end < last;
        sequencesRead += end - first + 1;
        log.published.subMap(first, true, end + 1, false).forEach((sequence, stored) -> {
            if (sequence >= firstStored) {
                visitor.onRecord(sequence, stored.timestampNanos(), stored.record(), null);
            }
        });
        return end;
    }

    @Override
    public long firstUnsent(long member, SequenceSpan messages) {
        return unsent != 0 && messages.contains(unsent) ? unsent : 0;
    }

    @Override
    public boolean tryRead(LetterReference letter, RecordVisitor visitor) {
        if (fetchedSequences == 0) {
            return false;
        }
        if (log.state().streams().byId(letter.getLettersId()).content().contains(letter.getLetterSequence())) {
            visitor.onRecord(
                    letter.getSequence(),
                    letter.getTimeNanos(),
                    log.published.get(letter.getSequence()).record(),
                    null);
        }
        return true;
    }

    @Override
    public boolean tryOpenData(long member, LargeMessageReference message) {
        return true;
    }

    @Override
    public void requireDeleted(long channelId, long first, long last) {
        var stream = log.state().streams().byId(channelId);
        if (stream != null && LongStream.rangeClosed(first, last).anyMatch(stream.content()::contains)) {
            throw new CorruptMessageException("one of " + first + ".." + last + " is missing");
        }
    }

    @Override
    public BufferHandle tryOpenBuffer(JetStreamMemberState consumer, Destination destination) {
        PrefetchBuffer<Sent> opened = new PrefetchBuffer<>(1, sent -> {
            clients.accept(sent);
            return true;
        });
        long number = log.term << Integer.SIZE | ++openedBuffers;
        mesh.execute(() -> {
            buffer = opened;
            bufferNumber = number;
        });
        return new BufferHandle() {
            @Override
            public long number() {
                return number;
            }

            @Override
            public List<String> route() {
                return route;
            }

            @Override
            public boolean tryAdd(OutgoingMessage message) {
                Sent sent = toSent(consumer.id(), destination, message);
                mesh.execute(() -> opened.add(sent.sequence(), sent));
                return true;
            }

            @Override
            public boolean tryRelease(long sequence) {
                mesh.execute(() -> opened.deliverUntil(sequence));
                return true;
            }

            @Override
            public void close() {
                mesh.execute(() -> {
                    opened.clear();
                    if (answersRecalls) {
                        otherThreads.add(() -> consumers.onBufferEnded(consumer.id(), this, opened.lastDelivered()));
                    }
                });
            }
        };
    }

    @Override
    public void propose(DeleteConsumerProto command) {
        otherThreads.add(
                () -> apply(CommandProto.newBuilder().setDeleteConsumer(command).build()));
    }

    @Override
    public void publish(String account, Advisory advisory) {
        advisories.add(advisory);
    }

    /** JetStream never uses the path of NATS Streaming. */
    private static final class NoSubscribers implements DeliverySink {
        final List<Limit> stops = new ArrayList<>();

        @Override
        public void onStopped(ConsumerState consumer, Limit limit) {
            stops.add(limit);
        }

        @Override
        public void deliver(Delivery delivery) {
            throw new AssertionError(delivery);
        }

        @Override
        public long endPrefetch(long subscription) {
            return 0;
        }

        @Override
        public void cancel(long subscription) {}

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return false;
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {
            throw new AssertionError("a timer for " + subscription);
        }

        @Override
        public void start(long subscription) {
            throw new AssertionError("a start of " + subscription);
        }
    }

    @Override
    public LimitCounters limitCounters(String account) {
        return limitCounters;
    }
}
