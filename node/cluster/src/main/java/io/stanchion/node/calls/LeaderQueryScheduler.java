package io.stanchion.node.calls;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs queries that may read the disk, on the threads {@code leader-read}. Accounts and their users take turns. A query that exceeds its turn is
 * interrupted, and starts again on the threads for long queries. The queries of a gateway wait while it does not take its replies. Each gateway
 * bounds its requests, and expired ones are dropped. Thread-safe.
 */
final class LeaderQueryScheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderQueryScheduler.class);

    private static final long TURN_NANOS = 25_000_000;
    private static final long BACKPRESSURE_POLL_MILLIS = 2;

    private final LeaderCallContext context;
    private final BiConsumer<ReceivedCall, BooleanSupplier> reader;
    private final ThreadFactory threads = Threads.numberedDaemons("leader-read");
    private final FairExecutor shortReads = new FairExecutor(threads, new ConcurrencyLimits(4, 3, 2));
    private final FairExecutor longReads = new FairExecutor(threads, new ConcurrencyLimits(6, 4, 2));
    private final AtomicBoolean isPolling = new AtomicBoolean();

    private volatile boolean isClosed;

    /** @param reader answers a query, as {@link LeaderRequestHandler#read} does */
    LeaderQueryScheduler(LeaderCallContext context, BiConsumer<ReceivedCall, BooleanSupplier> reader) {
        this.context = context;
        this.reader = reader;
    }

    void add(ReceivedCall call) {
        new Read(call, TURN_NANOS).submitTo(shortReads);
    }

    private final class Read implements FairExecutor.ConditionalTask {
        private final ReceivedCall call;
        private final long nanosMax;

        Read(ReceivedCall call, long nanosMax) {
            this.call = call;
            this.nanosMax = nanosMax;
        }

        /** The gateway is part of the user, so that a congested gateway holds up only its own queries. */
        void submitTo(FairExecutor executor) {
            executor.execute(
                    call.request().getAccount(),
                    List.of(call.gateway(), call.request().getUser()),
                    this);
        }

        /** Whether nobody waits for the answer any more. */
        private boolean isExpired() {
            return isClosed || context.nanos() - call.sinceNanos() > PendingCall.WAIT_NANOS;
        }

        @Override
        public boolean isReady() {
            boolean isReady = call.replies().hasRoom().test(call.request().getAccount()) || isExpired();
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
            try {
                reader.accept(call, () -> context.nanos() - start > nanosMax || isExpired());
            } catch (CancellationException e) {
                new Read(call, Long.MAX_VALUE).submitTo(longReads);
            } catch (RuntimeException e) {
                log.warn("a JetStream query has failed", e);
                call.reply(LeaderCallForwarder.UNAVAILABLE);
            }
        }
    }

    private void poll() {
        isPolling.set(false);
        shortReads.startReady();
        longReads.startReady();
    }

    @Override
    public void close() {
        isClosed = true;
        shortReads.close();
        longReads.close();
    }
}
