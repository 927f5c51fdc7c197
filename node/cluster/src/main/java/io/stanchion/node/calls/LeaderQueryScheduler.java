package io.stanchion.node.calls;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.fair.TimeBudget;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.WaitingReader;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs queries that may read the disk, on the threads {@code leader-read}. Accounts and their users take turns. A query that exceeds its turn is
 * interrupted, and starts again on the threads for long queries. The queries of a gateway wait while it does not take its replies. Each gateway
 * bounds its requests, and expired ones are dropped. Thread-safe.
 *
 * <p>A query that needs object storage starts again on a third set of threads, so a hanging store delays no other query.
 *
 * <p>Waking a thread costs more than a read from the caches, so the calling thread tries that first. It serves all accounts, so such reads get only
 * half of its time. The rest of a burst takes turns.
 */
final class LeaderQueryScheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderQueryScheduler.class);

    private static final long TURN_NANOS = 25_000_000;
    private static final int CACHED_TIME_PART = 2;
    private static final long CACHED_BURST_NANOS = 1_000_000;
    private static final long BACKPRESSURE_POLL_MILLIS = 2;

    private final LeaderCallContext context;
    private final Predicate<ReceivedCall> cachedReader;
    private final QueryReader reader;
    private final ThreadFactory threads = Threads.numberedDaemons("leader-read");
    private final FairExecutor shortReads = new FairExecutor(threads, new ConcurrencyLimits(4, 3, 2));
    private final FairExecutor longReads = new FairExecutor(threads, new ConcurrencyLimits(6, 4, 2));
    private final FairExecutor offloadedReads = new FairExecutor(threads, new ConcurrencyLimits(8, 6, 4));
    private final AtomicBoolean isPolling = new AtomicBoolean();

    private volatile boolean isClosed;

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
    }

    void add(ReceivedCall call) {
        if (!tryAnswerAtOnce(call)) {
            new Read(call, shortReads).submit();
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

        Read(ReceivedCall call, FairExecutor executor) {
            this.call = call;
            this.executor = executor;
        }

        /** The gateway is part of the user, so that a congested gateway holds up only its own queries. */
        void submit() {
            executor.execute(
                    call.request().getAccount(),
                    List.of(call.gateway(), call.request().getUser()),
                    this);
        }

        /** Whether nobody waits for the answer any more. */
        private boolean isExpired() {
            return isClosed || context.nanos() - call.sinceNanos() > PendingCall.WAIT_NANOS;
        }

        private boolean tryAwait(NotFetchedException miss) {
            return executor == offloadedReads
                    && !isExpired()
                    && miss.awaitUnlessFailing(
                            call.request().getAccount(), call.request().getUser());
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
            if (isExpired()) {
                return;
            }
            long start = context.nanos();
            long nanosMax = executor == shortReads ? TURN_NANOS : Long.MAX_VALUE;
            try {
                reader.answer(call, () -> context.nanos() - start > nanosMax || isExpired(), this::tryAwait);
            } catch (CancellationException e) {
                new Read(call, longReads).submit();
            } catch (NotFetchedException miss) {
                if (call.request().getLocalOnly()) {
                    call.reply(LeaderReply.newBuilder()
                            .setFailure(LeaderReply.Failure.OFFLOADED)
                            .build());
                } else if (executor == offloadedReads) {
                    call.reply(LeaderCallForwarder.UNAVAILABLE);
                } else {
                    new Read(call, offloadedReads).submit();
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

    private void poll() {
        isPolling.set(false);
        shortReads.startReady();
        longReads.startReady();
        offloadedReads.startReady();
    }

    @Override
    public void close() {
        isClosed = true;
        shortReads.close();
        longReads.close();
        offloadedReads.close();
    }
}
