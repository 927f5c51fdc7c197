package io.stanchion.node.server;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.store.TierReader;
import io.stanchion.raftsm.tier.LocationProbe;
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
import java.util.function.LongSupplier;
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

    /** A probe that is unconfirmed after this many polls counts as a failure. */
    private static final int PROBE_POLLS_MAX = 15;

    private final LocalReplica replica;
    private final BiConsumer<String, Throwable> onCorruption;
    private final TierContext context;
    private final ExecutorService uploaders = Executors.newCachedThreadPool(Threads.numberedDaemons("tier-upload"));

    /** For both jobs, and for the gauges. */
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(3, Threads.numberedDaemons("tier"));

    // Owned by the job that offloads.
    private @Nullable Offloader offloader;
    private long confirmedTerm;
    private int probePolls;

    @FunctionalInterface
    private interface Work {
        void run(TierReader store, long term) throws IOException, InterruptedException;
    }

    TierService(
            TieredStorageConfig config,
            LocalReplica replica,
            TierMetrics metrics,
            BiConsumer<String, Throwable> onCorruption) {
        this.replica = replica;
        this.onCorruption = onCorruption;
        context = new TierContext(
                config.policy(),
                RemoteStorages.open(config.storage()),
                this::propose,
                this::leaderTerm,
                replica.machine()::logClockNanos,
                metrics);
    }

    /** For a node without the block {@code tiered_storage}, which would otherwise look healthy until it leads. */
    static void watchWithoutStorage(LocalReplica replica, TierMetrics metrics, ScheduledExecutorService timers) {
        Runnable check = () -> {
            long bytes = replica.machine().offloadedBytes();
            if (metrics.offloadedBytes.getAndSet(bytes) == 0 && bytes > 0) {
                log.error(
                        "this node cannot read the messages that are in object storage; add the block tiered_storage to its configuration");
            }
        };
        FailureLoggingTask.schedule(timers, "looking for offloaded messages", check, POLL_MILLIS, RETRY_MILLIS_MAX);
    }

    void start() {
        long collectionMillis = Math.min(
                COLLECTION_MILLIS_MAX,
                TimeUnit.NANOSECONDS.toMillis(context.policy().graceNanos()) / COLLECTIONS_PER_GRACE_PERIOD);
        new Job("moving old messages to", this::offload, this::term, 0, context.metrics().uploadFailures).schedule();
        new Job(
                        "deleting unused objects in",
                        this::collect,
                        this::leaderTerm,
                        collectionMillis,
                        context.metrics().collectionFailures)
                .schedule();
        FailureLoggingTask.schedule(threads, "measuring the tiers", this::measure, 0, POLL_MILLIS);
    }

    private Future<ReplyProto> propose(CommandProto command) {
        CompletableFuture<ReplyProto> reply = new CompletableFuture<>();
        replica.log().append(ReplicatedLog.NO_CHANNEL, command, reply::complete);
        return reply;
    }

    /** 0 while there is no leader. */
    private long term() {
        boolean isActive = !threads.isShutdown() && !replica.raft().leader().isEmpty();
        return isActive ? replica.raft().term() : 0;
    }

    /** 0 unless this node leads. */
    private long leaderTerm() {
        long term = term();
        return replica.raft().isLeaderReady() && replica.raft().term() == term ? term : 0;
    }

    private boolean isLocationShared(TierReader store, long term) throws IOException, InterruptedException {
        if (confirmedTerm == term || replica.raft().members().size() == 1) {
            return true;
        }
        boolean isConfirmed = leaderTerm() == term
                ? LocationProbe.offer(context, store, term)
                : !replica.raft().isLeader() && LocationProbe.tryConfirm(context, store, term);
        if (isConfirmed) {
            confirmedTerm = term;
            probePolls = 0;
        } else if (++probePolls > PROBE_POLLS_MAX) {
            throw new IOException("the leader and its followers do not see the same objects; give all nodes the same"
                    + " tiered_storage block, and share its directory or bucket");
        }
        return isConfirmed;
    }

    private void offload(TierReader store, long term) throws IOException, InterruptedException {
        if (!isLocationShared(store, term) || leaderTerm() != term) {
            return;
        }
        Offloader ofTerm = offloader == null || offloader.term() != term
                ? new Offloader(context, store, term, uploaders)
                : offloader;
        offloader = ofTerm;
        while (ofTerm.runPass()) {
            log.debug("moved messages to {}", context.storage());
        }
    }

    private void collect(TierReader store, long term) throws IOException {
        TierMetrics.Inventory found = ObjectCollector.collect(context, store);
        if (leaderTerm() == term) {
            context.metrics().setInventory(found);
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
        private final LongSupplier activeTerm;
        private final long pauseMillis;
        private final AtomicLong failures;
        private long retryMillis;
        private long waitMillis;

        Job(String activity, Work work, LongSupplier activeTerm, long pauseMillis, AtomicLong failures) {
            this.activity = activity + " " + context.storage();
            this.work = work;
            this.activeTerm = activeTerm;
            this.pauseMillis = pauseMillis;
            this.failures = failures;
        }

        void schedule() {
            FailureLoggingTask.schedule(threads, activity, this::poll, POLL_MILLIS, POLL_MILLIS);
        }

        private void poll() {
            long term = activeTerm.getAsLong();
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
            } else if (activeTerm.getAsLong() == term) {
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
