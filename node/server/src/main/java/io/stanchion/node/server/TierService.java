package io.stanchion.node.server;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.store.TierReader;
import io.stanchion.raftsm.tier.ObjectCollector;
import io.stanchion.raftsm.tier.Offloader;
import io.stanchion.raftsm.tier.TierContext;
import io.stanchion.raftsm.tier.TierMetrics;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Offloader} and the {@link ObjectCollector} while this node leads. Each has a thread of its own, and nothing else waits for
 * them. They have their own connections to the object store, so they cannot starve the readers. Thread-safe.
 */
final class TierService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TierService.class);

    private static final long POLL_MILLIS = 1_000;
    private static final long RETRY_MILLIS_MAX = 30_000;
    private static final long COLLECTION_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);
    private static final int COLLECTIONS_PER_GRACE_PERIOD = 4;

    private final LocalReplica replica;
    private final BiConsumer<String, Throwable> onCorruption;
    private final TierContext context;
    private final ExecutorService uploaders = Executors.newCachedThreadPool(Threads.numberedDaemons("tier-upload"));

    /** For both jobs, and for the gauges. */
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3, Threads.numberedDaemons("tier"));

    /** Owned by the job that offloads. */
    private @Nullable Offloader offloader;

    @FunctionalInterface
    private interface Work {
        void run(TierReader store, long term) throws IOException, InterruptedException;
    }

    TierService(TieredStorageConfig config, LocalReplica replica, TierMetrics metrics, BiConsumer<String, Throwable> onCorruption) {
        this.replica = replica;
        this.onCorruption = onCorruption;
        context = new TierContext(config.policy(), RemoteStorages.open(config.storage()), this::propose, this::leaderTerm,
                replica.machine()::logClockNanos, metrics);
    }

    void start() {
        long collectionMillis = Math.min(COLLECTION_MILLIS_MAX, context.policy().gracePeriod().toMillis() / COLLECTIONS_PER_GRACE_PERIOD);
        new Job("moving old messages to", this::offload, 0, context.metrics().uploadFailures).schedule();
        new Job("deleting unused objects in", this::collect, collectionMillis, context.metrics().collectionFailures).schedule();
        FailureLoggingTask.schedule(threads, "measuring the tiers", this::measure, 0, POLL_MILLIS);
    }

    private Future<ReplyProto> propose(CommandProto command) {
        CompletableFuture<ReplyProto> reply = new CompletableFuture<>();
        replica.log().append(ReplicatedLog.NO_CHANNEL, command, reply::complete);
        return reply;
    }

    private long leaderTerm() {
        long term = replica.raft().term();
        return !threads.isShutdown() && replica.raft().isLeaderReady() && replica.machine().featureLevel() >= FeatureLevel.TIERED_STORAGE ? term : 0;
    }

    private void offload(TierReader store, long term) throws IOException, InterruptedException {
        Offloader ofTerm = offloader == null || offloader.term() != term ? new Offloader(context, store, term, uploaders) : offloader;
        offloader = ofTerm;
        while (ofTerm.runPass()) {
            log.debug("moved messages to {}", context.storage());
        }
    }

    private void collect(TierReader store, long term) throws IOException, InterruptedException {
        TierMetrics.Inventory found = ObjectCollector.collect(context, store);
        if (leaderTerm() == term) {
            context.metrics().setInventory(found);
            if (found.missing() > 0) {
                log.error("{} objects with stored messages are missing in {}; check tiered_storage.url, or restore the objects from a copy",
                        found.missing(), context.storage());
            }
        }
    }

    private void measure() {
        TierReader store = replica.machine().tiers();
        if (store != null) {
            Tiers.Summary state = store.query(Tiers::summary);
            context.metrics().localBytes.set(state.localBytes());
            context.metrics().offloadedBytes.set(state.offloadedBytes());
        }
        if (leaderTerm() == 0) {
            context.metrics().setInventory(TierMetrics.Inventory.NONE);
        }
    }

    /** Repeats work with a pause, or after a failure with an exponential backoff. */
    private final class Job {
        private final String activity;
        private final Work work;
        private final long pauseMillis;
        private final AtomicLong failures;
        private long retryMillis;
        private long waitMillis;

        Job(String activity, Work work, long pauseMillis, AtomicLong failures) {
            this.activity = activity + " " + context.storage();
            this.work = work;
            this.pauseMillis = pauseMillis;
            this.failures = failures;
        }

        void schedule() {
            FailureLoggingTask.schedule(threads, activity, this::poll, POLL_MILLIS, POLL_MILLIS);
        }

        private void poll() {
            long term = leaderTerm();
            TierReader store = replica.machine().tiers();
            waitMillis = term == 0 ? 0 : Math.max(0, waitMillis - POLL_MILLIS);
            if (term == 0 || store == null || waitMillis > 0) {
                return;
            }
            try {
                work.run(store, term);
                retryMillis = 0;
                waitMillis = pauseMillis;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException | RuntimeException e) {
                onFailure(e, term);
            }
        }

        private void onFailure(Exception failure, long term) {
            retryMillis = Math.min(RETRY_MILLIS_MAX, Math.max(POLL_MILLIS, 2 * retryMillis));
            waitMillis = retryMillis;
            log.debug("{} has failed", activity, failure);
            if (!CorruptDataException.reasonIn(failure).isEmpty()) { // only the local disk reports corruption
                onCorruption.accept(activity, failure);
            } else if (leaderTerm() == term) {
                failures.incrementAndGet();
                log.warn("{} has failed, and is repeated in {} ms: {}", activity, retryMillis, failure.toString());
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        uploaders.shutdownNow();
        context.storage().close();
    }
}
