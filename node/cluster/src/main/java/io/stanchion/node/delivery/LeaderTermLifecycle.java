package io.stanchion.node.delivery;

import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.delivery.ConsumerStatus;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.thread.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a {@link LeaderTerm} when this node becomes leader, and closes it when another node leads. */
public final class LeaderTermLifecycle implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderTermLifecycle.class);
    private static final long END_PULLS_MILLIS_MAX = 1_000;
    private static final long HANDOVER_MILLIS_MAX = 2_000;
    private static final long ANSWER_NANOS_MAX = 5_000_000_000L;

    private final LeaderContext context;
    private volatile LeaderSettings settings;
    private volatile BooleanSupplier mayBegin = () -> true;

    private volatile @Nullable Supplier<JetStreamDeliveryContext> jetStreamContext;
    private final Lock lock = new ReentrantLock();

    // Guarded by the lock. The effective settings are derived from these fields.
    private LeaderSettings configured;
    private long memoryCapBytes = Long.MAX_VALUE;
    private JetStreamSettings jetStream = JetStreamSettings.getDefaultInstance();

    private final AtomicReference<@Nullable LeaderTerm> current = new AtomicReference<>();

    public LeaderTermLifecycle(LeaderSettings settings, LeaderContext context) {
        this.settings = settings;
        this.configured = settings;
        this.context = context;
    }

    /** Loads the classes of a term ahead of time. In a cold process that takes long enough to delay a failover. */
    public void preloadClasses() {
        new LeaderTerm(0, settings, context).close();
    }

    /**
     * Each later term waits for the condition before it proposes its settings and takes over the sessions. So a leader that may still have to
     * give up applies no limits and ends no session.
     *
     * @param condition polled on the leader's thread; must not block
     */
    public void beginOnlyIf(BooleanSupplier condition) {
        mayBegin = condition;
    }

    /** Each later term serves the consumers of JetStream. It gets the context when it begins, because the context belongs to the database that is open then. */
    public void serveJetStream(Supplier<JetStreamDeliveryContext> served) {
        jetStreamContext = served;
    }

    /** This node leads, and everything of earlier terms is applied. Called on the apply thread. */
    public void onLeaderReady(long term) {
        LeaderSettings known = settings;
        LeaderTerm begun = new LeaderTerm(term, known, context);
        begun.beginOnlyIf(mayBegin);
        Supplier<JetStreamDeliveryContext> served = jetStreamContext;
        if (served != null) {
            begun.serveJetStream(served.get());
        }
        end(current.getAndSet(begun));
        if (!known.equals(settings)) {
            begun.reconfigure(settings); // the settings changed meanwhile
        }
        Threads.startDaemon("leader-term", begun);
    }

    /**
     * Replaces this node's settings. A leader proposes them at once, and they soon apply on all nodes: lower limits trim stored messages. A
     * follower keeps them until it becomes leader, so a change requires this call on every node. Heartbeat and tick intervals change with
     * the next term. May be called from any thread; returns at once.
     */
    public void reconfigure(LeaderSettings changed) {
        lock.lock();
        try {
            configured = changed;
            use(effective());
        } finally {
            lock.unlock();
        }
    }

    /** No larger memory budget is proposed from now on, because a member could not hold it. May be called from any thread. */
    public void capMemory(long bytes) {
        lock.lock();
        try {
            memoryCapBytes = bytes;
            LeaderSettings capped = effective();
            if (!capped.equals(settings)) {
                log.info(
                        "STREAM: the heaps of the nodes have changed max_memory to {} MB",
                        capped.machine().getMaxMemoryBytes() >> 20);
                use(capped);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds JetStream to the settings, like {@link #reconfigure}. */
    public void configureJetStream(JetStreamSettings changed) {
        lock.lock();
        try {
            if (!changed.equals(jetStream)) {
                jetStream = changed;
                use(effective());
            }
        } finally {
            lock.unlock();
        }
    }

    private LeaderSettings effective() {
        return configured.withMemoryCap(memoryCapBytes).withJetStream(jetStream);
    }

    private void use(LeaderSettings changed) {
        settings = changed;
        LeaderTerm leading = current.get();
        if (leading != null) {
            leading.reconfigure(changed);
        }
    }

    /** Passes the effects of an entry to the present term; waits while its queue is full. Without a term the effects are dropped. */
    public void onEffects(long term, List<Effect> effects) {
        LeaderTerm leading = current.get();
        if (leading != null && leading.term() == term && !effects.isEmpty()) {
            leading.submit(effects);
        }
    }

    /** See {@link io.stanchion.node.calls.StanAckReceiver}. May be called from any thread. */
    public boolean onAcks(String nodeId, StanAcks acks, Runnable onCommitted) {
        LeaderTerm leading = current.get();
        if (leading != null) {
            leading.acknowledge(nodeId, acks, onCommitted);
        }
        return leading != null;
    }

    /**
     * Passes on a pull, acks or the answer to a flow control request. May be called from any thread; returns at once, with false if this node
     * does not lead.
     *
     * @param onReply called on the leader's thread when a pull has ended or acks are committed; never if the term ends before
     */
    public boolean onConsumerRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
        return withDeliveries(deliveries -> deliveries.onConsumerRequest(account, request, onReply));
    }

    /** Like {@link #onConsumerRequest}, and in order with it, for a query about one consumer or a list of them. */
    public boolean queryConsumers(
            String account, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply) {
        return withDeliveries(deliveries -> deliveries.onQuery(account, isAwaited, consumers -> {
            try {
                consumers.query(account, query, isAwaited, onReply);
            } catch (RuntimeException e) {
                onReply.accept(QueryReply.newBuilder()
                        .setError(JetStreamError.UNAVAILABLE.toProto())
                        .build());
                throw e;
            }
        }));
    }

    /** Like {@link #onConsumerRequest}, for a task that needs the earlier acks of its account applied, with the retention that follows from them. */
    public boolean afterAcksCommitted(String account, BooleanSupplier isAwaited, Runnable task) {
        return withDeliveries(deliveries ->
                deliveries.onQuery(account, isAwaited, consumers -> deliveries.afterReport(account, task)));
    }

    /** Like {@link #onConsumerRequest}, for a task that waits for the {@link PendingRecalls} of a stream. */
    public boolean afterRecalls(String account, String stream, Runnable task) {
        return withDeliveries(deliveries -> deliveries.afterRecalls(account, stream, task));
    }

    private boolean withDeliveries(Consumer<Deliveries> action) {
        LeaderTerm leading = current.get();
        return leading != null && leading.execute(() -> action.accept(leading.deliveries()));
    }

    /**
     * Pauses the deliveries and runs a {@link Handover}, if this node leads. Blocks for two seconds at most.
     *
     * @return resumes the deliveries, for the case that this node remains the leader
     */
    public Runnable handOver() {
        LeaderTerm leading = current.get();
        if (leading == null) {
            return () -> {};
        }
        Handover handover = leading.beginHandover();
        try {
            handover.done().get(HANDOVER_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("STREAM: the last acks may be lost: they were not committed in time");
        }
        return () -> leading.cancel(handover);
    }

    /** Tells the clients of waiting pulls that this node stops, if it still leads. Blocks until that is sent, for one second at most. */
    public void endPulls() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(1);
        boolean isLeading = jetStreamContext != null
                && withDeliveries(deliveries -> {
                    deliveries.endPulls();
                    sent.countDown();
                });
        if (isLeading && !sent.await(END_PULLS_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            log.debug("the waiting pulls were not ended in time");
        }
    }

    /**
     * Returns the status of the consumers of a channel, or of all consumers if {@code channelId} is 0. Reads them in short steps, and the
     * leader delivers between two steps. Blocks for some seconds at most.
     *
     * @param max if there are more consumers, those that subscribed last are left out
     * @return by ID; empty if this node does not lead, or has not begun its term yet
     * @throws TimeoutException if this node leads and is overloaded
     */
    public Optional<ListPage<ConsumerStatus>> consumers(long channelId, int max)
            throws InterruptedException, TimeoutException {
        LeaderTerm leading = current.get();
        if (leading == null) {
            return Optional.empty();
        }
        long end = System.nanoTime() + ANSWER_NANOS_MAX;
        List<ConsumerStatus> found = new ArrayList<>();
        while (true) {
            long after = found.isEmpty() ? 0 : found.get(found.size() - 1).id();
            Optional<ListPage<ConsumerStatus>> step =
                    ask(leading, deliveries -> deliveries.statusAfter(channelId, after), end - System.nanoTime());
            if (step.isEmpty()) {
                return step;
            }
            found.addAll(step.get().items());
            if (step.get().items().isEmpty() || found.size() >= max) {
                List<ConsumerStatus> oldest = found.subList(0, Math.min(found.size(), max));
                return Optional.of(new ListPage<>(oldest, step.get().total()));
            }
        }
    }

    /** Runs a query on the leader's thread. Returns nothing if the term has ended. */
    private <T> Optional<T> ask(LeaderTerm leading, Function<Deliveries, Optional<T>> question, long nanosMax)
            throws InterruptedException, TimeoutException {
        CompletableFuture<Optional<T>> answer = new CompletableFuture<>();
        boolean isAccepted = leading.execute(() -> {
            if (!answer.isDone()) { // otherwise the caller has stopped waiting
                try {
                    answer.complete(question.apply(leading.deliveries()));
                } catch (RuntimeException e) {
                    context.memory()
                            .limitCounters()
                            .faults()
                            .record(Unit.REQUEST, "the consumers could not be listed", e);
                    answer.completeExceptionally(e);
                }
            }
        });
        try {
            return isAccepted ? answer.get(nanosMax, TimeUnit.NANOSECONDS) : Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            answer.cancel(false);
            if (current.get() != leading) {
                return Optional.empty(); // the term has ended meanwhile
            }
            throw e;
        }
    }

    /** Runs a task on the leader's thread. Returns false if this node does not lead; the task is dropped then. */
    public boolean execute(Runnable task) {
        LeaderTerm leading = current.get();
        return leading != null && leading.execute(task);
    }

    /** This node does not lead any more. May be called from any thread. */
    public void onNotLeader() {
        end(current.getAndSet(null));
    }

    @Override
    public void close() {
        onNotLeader();
    }

    private static void end(@Nullable LeaderTerm term) {
        if (term != null) {
            term.close();
        }
    }
}
