package io.stanchion.node.calls;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.fair.QueryBacklog;
import io.stanchion.fair.TimeBudget;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.WaitingReader;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs queries that may read the disk, on the threads {@code leader-read}. Accounts take turns, and within an account each user with each stream.
 * A query that exceeds its turn is interrupted, and starts again on the threads for long queries. While it waits for those, it gets a second, longer
 * attempt. The queries of a gateway wait while it does not take its replies. Each gateway bounds its requests. Thread-safe.
 *
 * <p>A query that needs object storage starts again on a third set of threads, so a hanging store delays no other query.
 *
 * <p>Waking a thread costs more than a read from the caches, so the calling thread tries that first. It serves all accounts, so such reads get only
 * half of its time. The rest of a burst takes turns.
 */
final class LeaderQueryScheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderQueryScheduler.class);

    private static final long TURN_NANOS = 25_000_000;
    private static final long SECOND_TURN_NANOS = 500_000_000;

    /** It is checked once a second, so a query fails after four seconds. */
    private static final long FETCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3_500);

    private static final int CACHED_TIME_PART = 2;
    private static final long CACHED_BURST_NANOS = 1_000_000;
    private static final long BACKPRESSURE_POLL_MILLIS = 2;
    private static final long PRUNE_MILLIS = 1_000;

    private final LeaderCallContext context;
    private final Predicate<ReceivedCall> cachedReader;
    private final QueryReader reader;
    private final ThreadFactory threads = Threads.numberedDaemons("leader-read");
    private final FairExecutor shortReads = new FairExecutor(threads, new ConcurrencyLimits(4, 3, 2));
    private final FairExecutor secondAttempts = new FairExecutor(threads, new ConcurrencyLimits(2, 2, 1));
    private final FairExecutor longReads = new FairExecutor(threads, new ConcurrencyLimits(6, 4, 2));
    private final FairExecutor offloadedReads = new FairExecutor(threads, new ConcurrencyLimits(8, 6, 4));
    private final AtomicBoolean isPolling = new AtomicBoolean();

    private final AtomicBoolean isPruning = new AtomicBoolean();
    private volatile boolean isClosed;

    /** When a query has last given up on object storage. */
    private volatile long fetchFailedNanos;

    // Guarded by this.
    private final TimeBudget cachedReads;

    @FunctionalInterface
    interface QueryReader {
        void answer(ReceivedCall call, BooleanSupplier isInterrupted, WaitingReader.Policy fetching);
    }

    /**
     * @param cachedReader returns whether it has answered a query, see {@link LeaderRequestHandler#readIfCached}
     * @param reader answers a query, as {@link LeaderRequestHandler#read} does
     */
    LeaderQueryScheduler(LeaderCallContext context, Predicate<ReceivedCall> cachedReader, QueryReader reader) {
        this.context = context;
        this.cachedReads = new TimeBudget(CACHED_TIME_PART, CACHED_BURST_NANOS, context::nanos);
        this.cachedReader = cachedReader;
        this.reader = reader;
        this.fetchFailedNanos = context.nanos();
    }

    /** @param isAwaited once it is false, the query is dropped or interrupted */
    void add(ReceivedCall call, BooleanSupplier isAwaited) {
        if (!tryAnswerAtOnce(call)) {
            new Read(call, isAwaited, shortReads, new AtomicBoolean()).submit();
        }
    }

    private boolean tryAnswerAtOnce(ReceivedCall call) {
        long start = context.nanos();
        if (!hasTime() || !call.hasRoomForReply()) {
            return false;
        }
        try {
            return cachedReader.test(call);
        } catch (RuntimeException e) {
            log.debug("a cached read has failed", e); // the full read reports the failure
            return false;
        } finally {
            charge(context.nanos() - start);
        }
    }

    private synchronized boolean hasTime() {
        return cachedReads.leftNanos() > 0;
    }

    private synchronized void charge(long nanos) {
        cachedReads.spend(nanos);
    }

    private final class Read implements FairExecutor.ConditionalTask {
        private final ReceivedCall call;
        private final FairExecutor executor;

        private final BooleanSupplier isAwaited;
        private final long queuedNanos = context.nanos();

        /** Shared by two reads that wait for different executors. Only the first one to start runs. */
        private final AtomicBoolean isTaken;

        private long fetchingNanos;

        Read(ReceivedCall call, BooleanSupplier isAwaited, FairExecutor executor, AtomicBoolean isTaken) {
            this.call = call;
            this.isAwaited = isAwaited;
            this.executor = executor;
            this.isTaken = isTaken;
        }

        void submit() {
            executor.execute(call.request().getAccount(), flow(), this);
            if (executor != shortReads) {
                schedulePruning();
            }
        }

        /** With the gateway, so that a congested gateway holds up only its own queries. */
        private Object flow() {
            return List.of(
                    call.gateway(),
                    call.request().getUser(),
                    call.request().getRead().getStream());
        }

        private void continueAsLong() {
            Read unlimited = new Read(call, isAwaited, longReads, new AtomicBoolean());
            unlimited.submit();
            if (executor == shortReads && longReads.isWaiting(unlimited)) {
                new Read(call, isAwaited, secondAttempts, unlimited.isTaken).submit();
            }
        }

        /** Whether nobody waits for the answer any more. */
        private boolean isExpired() {
            return isClosed || !isAwaited.getAsBoolean();
        }

        /** The time in the queue counts only if object storage has failed another query meanwhile. */
        private boolean tryAwait(NotFetchedException miss) {
            long start = context.nanos();
            long waited = fetchFailedNanos - queuedNanos > 0 ? start - queuedNanos : fetchingNanos;
            boolean mayRetry = executor == offloadedReads
                    && !isExpired()
                    && waited < FETCH_NANOS_MAX
                    && miss.awaitUnlessFailing(
                            call.request().getAccount(), call.request().getUser());
            fetchingNanos += context.nanos() - start;
            return mayRetry;
        }

        @Override
        public boolean isReady() {
            boolean isReady = call.hasRoomForReply() || isExpired();
            if (!isReady && isPolling.compareAndSet(false, true)) {
                context.timers().schedule(BACKPRESSURE_POLL_MILLIS, LeaderQueryScheduler.this::poll);
            }
            return isReady;
        }

        @Override
        public void run() {
            if (isTaken.getAndSet(true) || isExpired()) {
                return;
            }
            long start = context.nanos();
            String account = call.request().getAccount();
            if (QueryBacklog.isStale(start - call.sinceNanos(), () -> executor.waiting(account, flow()))) {
                context.limitCounters()
                        .record(
                                Limit.QUERY_OVERLOAD,
                                QueryBacklog.WARNING,
                                account,
                                call.request().getRead().getStream());
                call.reply(LeaderCallForwarder.OVERLOADED);
                return;
            }
            long nanosMax = executor == shortReads
                    ? TURN_NANOS
                    : executor == secondAttempts ? SECOND_TURN_NANOS : Long.MAX_VALUE;
            try {
                reader.answer(call, () -> context.nanos() - start > nanosMax || isExpired(), this::tryAwait);
            } catch (CancellationException e) {
                continueAsLong();
            } catch (NotFetchedException miss) {
                if (call.request().getLocalOnly()) {
                    call.reply(LeaderReply.newBuilder()
                            .setFailure(LeaderReply.Failure.OFFLOADED)
                            .build());
                } else if (executor == offloadedReads) {
                    if (!isExpired()) {
                        fetchFailedNanos = context.nanos();
                    }
                    call.reply(LeaderCallForwarder.UNAVAILABLE);
                } else {
                    new Read(call, isAwaited, offloadedReads, new AtomicBoolean()).submit();
                }
            } catch (RuntimeException e) {
                // Corrupt data is no bug, and the reader has reported it.
                if (!isClosed && CorruptDataException.reasonIn(e).isEmpty()) {
                    context.limitCounters()
                            .faults()
                            .record(
                                    Unit.REQUEST,
                                    "a JetStream query has failed account="
                                            + call.request().getAccount(),
                                    e);
                }
                call.reply(LeaderCallForwarder.UNAVAILABLE);
            }
        }
    }

    private void schedulePruning() {
        if (!isClosed && isPruning.compareAndSet(false, true)) {
            context.timers().schedule(PRUNE_MILLIS, this::prune);
        }
    }

    /** A gateway no longer counts a read that has ended. Such reads must not collect behind a long one. */
    private void prune() {
        isPruning.set(false);
        for (FairExecutor each : List.of(shortReads, secondAttempts, longReads, offloadedReads)) {
            if (each.retainWaiting(task -> task instanceof Read read && !read.isTaken.get() && !read.isExpired()) > 0) {
                schedulePruning();
            }
        }
    }

    private void poll() {
        isPolling.set(false);
        shortReads.startReady();
        secondAttempts.startReady();
        longReads.startReady();
        offloadedReads.startReady();
    }

    @Override
    public void close() {
        isClosed = true;
        shortReads.close();
        secondAttempts.close();
        longReads.close();
        offloadedReads.close();
    }
}
