package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.gateway.stan.partition.OverlapCheck;
import io.stanchion.gateway.stan.partition.OverlapResponder;
import io.stanchion.gateway.stan.partition.Partition;
import io.stanchion.gateway.stan.partition.PartitionOverlap;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.thread.ThreadOwner;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of the configured channels this partition serves: those that have passed the overlap check. An overlap ends a node only if its
 * partition has not served yet. Later it is logged, so no message from the network can stop a running partition.
 *
 * <p>Only the leader checks. It repeats its list, and the followers take it over, so a failover needs no check. Owned by the thread {@code
 * partition-check}; the methods that are not private may be called from any thread.
 */
final class PartitionClaim implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PartitionClaim.class);
    private static final long POLL_MILLIS = 100;
    private static final long ANNOUNCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PATIENCE_MILLIS = 3_000;

    /** An import may keep the machine of the old server busy. */
    private static final long IMPORT_PATIENCE_MILLIS = 10_000;

    /** The longest that a thread waits for a check. A check takes that long only without a connection to NATS. */
    private static final long BLOCK_MILLIS_MAX = 30_000;

    /** The node, as the overlap check sees it. Thread-safe. */
    interface Node {
        /** Identifies this process. */
        String serverId();

        /** Whether the ID may belong to another node of this cluster. Clusters can have the same node IDs. */
        boolean mayBeMember(String serverId);

        /** Whether the ID belongs to the process that this node follows. */
        boolean isLeader(String serverId);

        /** Whether this node leads, and no other node can have been elected. */
        boolean isCertainLeader();

        boolean waitsForImport();

        void onOverlapChanged(boolean isOverlapping);

        /** The node must end. */
        void onFault(String what, Throwable cause);
    }

    private final Partition partition;
    private final Node node;
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, Threads.daemons("partition-check"), new ThreadPoolExecutor.DiscardPolicy());
    private final ThreadOwner owner = new ThreadOwner();
    private final Subject checkSubject;
    private final OverlapCheck check;
    private final SubscriptionHandle answers;
    private final CountDownLatch firstDecision = new CountDownLatch(1);

    private volatile PartitionPatterns configured;

    /** Whether this partition has served since this process started, led by any node. */
    private volatile boolean isRunning;

    /** The channels of the check in progress. They are defended already, so two servers that start together notice each other. */
    private volatile PartitionPatterns claimed = PartitionPatterns.EMPTY;

    /** Whether the configured channels have failed the check. It is not repeated, because it would pass while their owner restarts. */
    private boolean isRejected;

    private boolean isChecking;
    private Optional<PartitionOverlap> reported = Optional.empty();
    private long announceNanos = System.nanoTime();

    /** Starts to answer the checks of other servers. */
    PartitionClaim(
            Partition partition, PartitionPatterns configured, StanSubjects subjects, MessageBus nats, Node node) {
        this.partition = partition;
        this.configured = configured;
        this.node = node;
        this.checkSubject = Subject.of(subjects.partitions());
        this.check = new OverlapCheck(subjects, nats, Timers.of(thread), node.serverId());
        this.answers = OverlapResponder.start(subjects, nats, thread, node.serverId(), new OwnChannels());
    }

    /** Every partition subscribes to this subject. */
    Subject checkSubject() {
        return checkSubject;
    }

    Partition partition() {
        return partition;
    }

    /**
     * Checks the channels of a single node before it applies its log, and so before any data changes. Blocks for about a second.
     *
     * @throws IOException if there is an overlap
     */
    void claimAtStart() throws IOException, InterruptedException {
        claimed = configured;
        Optional<PartitionOverlap> overlap = await(check.claim(configured, PATIENCE_MILLIS));
        if (overlap.isPresent()) {
            throw new IOException(overlap.get().describe());
        }
        serve(configured);
        claimed = PartitionPatterns.EMPTY;
    }

    /** Whether another server still serves one of the channels, or may do so. Only while this partition serves none. Blocks. */
    boolean isTaken() throws InterruptedException {
        try {
            Optional<PartitionOverlap> overlap = await(check.claim(configured, IMPORT_PATIENCE_MILLIS));
            overlap.ifPresent(found -> log.warn("STREAM: {}", found.describe()));
            return overlap.isPresent();
        } catch (IOException e) {
            log.warn("STREAM: {}", e.getMessage());
            return true;
        }
    }

    private static Optional<PartitionOverlap> await(CompletableFuture<Optional<PartitionOverlap>> result)
            throws IOException, InterruptedException {
        try {
            return result.get(BLOCK_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            result.complete(Optional.empty()); // ends the check
            throw new IOException("cannot ask the other partitions for overlaps; check the connection to NATS", e);
        }
    }

    /**
     * @param leads whether this node leads, and has applied everything of earlier terms
     * @param onServable called when {@link #isServable} may have changed
     */
    void start(BooleanSupplier leads, Runnable onServable) {
        FailureLoggingTask.schedule(
                thread, "the overlap check", () -> poll(leads.getAsBoolean(), onServable), 0, POLL_MILLIS);
    }

    /** Whether this node may serve clients if it leads. */
    boolean isServable() {
        return isRunning;
    }

    /** Blocks until the first check has ended, for some seconds at most. */
    void awaitFirstCheck() throws InterruptedException {
        var unused = firstDecision.await(2 * PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Removed channels are given up at once. The leader serves added ones after the check. */
    void reconfigure(PartitionPatterns changed) {
        thread.execute(() -> {
            configured = changed;
            isRejected = false;
            partition.own(partition.channels().intersect(changed));
        });
    }

    private void poll(boolean leads, Runnable onServable) {
        assert owner.isCurrent();
        if (node.waitsForImport()) {
            isRunning = false;
            partition.own(PartitionPatterns.EMPTY);
        } else if (!leads) {
            isRejected = false;
            reported = Optional.empty();
            node.onOverlapChanged(false);
        } else if (!isChecking && !isRejected && !partition.channels().covers(configured)) {
            PartitionPatterns wanted = configured;
            claimed = wanted;
            // The check publishes to one of its channels. Without an external server, the own service would answer.
            PartitionPatterns added = wanted.notCoveredBy(partition.channels());
            onResult(check.claim(added, PATIENCE_MILLIS), overlap -> onClaimed(wanted, overlap, onServable));
        } else if (!isChecking && isRunning && System.nanoTime() - announceNanos >= 0) {
            announceNanos = System.nanoTime() + ANNOUNCE_NANOS;
            onResult(check.announce(partition.channels()), this::report);
        }
    }

    private void onResult(
            CompletableFuture<Optional<PartitionOverlap>> result, Consumer<Optional<PartitionOverlap>> then) {
        isChecking = true;
        var unused = result.thenAcceptAsync(
                overlap -> {
                    isChecking = false;
                    then.accept(overlap);
                },
                thread);
    }

    private void onClaimed(PartitionPatterns wanted, Optional<PartitionOverlap> overlap, Runnable onServable) {
        assert owner.isCurrent();
        claimed = PartitionPatterns.EMPTY;
        if (node.waitsForImport() || !node.isCertainLeader() || !wanted.equals(configured)) {
            return; // the result is out of date, and may come from the next leader of this cluster
        }
        if (overlap.isEmpty()) {
            serve(wanted);
            onServable.run();
            return;
        }
        isRejected = true;
        node.onOverlapChanged(true);
        if (isRunning) {
            log.error(
                    "STREAM: the added channels are not served: {}. Then reload again",
                    overlap.get().describe());
        } else {
            node.onFault(
                    "this partition cannot start",
                    new ExternalFailureException(overlap.get().describe()));
            firstDecision.countDown();
        }
    }

    private void serve(PartitionPatterns channels) {
        partition.own(channels);
        isRunning = true;
        announceNanos = System.nanoTime(); // the followers wait for the list
        log.info("STREAM: this partition serves the channels {}", channels);
        firstDecision.countDown();
    }

    private void report(Optional<PartitionOverlap> overlap) {
        assert owner.isCurrent();
        if (overlap.isPresent() && reported.isEmpty()) {
            log.error(
                    "STREAM: two servers store the same messages, and this one continues: {}",
                    overlap.get().describe());
        } else if (overlap.isEmpty() && reported.isPresent()) {
            log.info("STREAM: no other server claims channels of this partition any more");
        }
        reported = overlap;
        if (overlap.isPresent() || partition.channels().covers(configured)) {
            node.onOverlapChanged(overlap.isPresent());
        }
    }

    @Override
    public void close() {
        answers.close();
        thread.shutdownNow();
    }

    private final class OwnChannels implements OverlapResponder.Channels {
        /** Followers answer too, so the channels are defended during an election. They never object to their own next leader. */
        @Override
        public PartitionPatterns defendedAgainst(String serverId) {
            if (node.waitsForImport() || (node.mayBeMember(serverId) && !node.isCertainLeader())) {
                return PartitionPatterns.EMPTY;
            }
            PartitionPatterns checked = claimed;
            return checked.isEmpty() ? partition.channels() : checked;
        }

        @Override
        public boolean isFollowed(String serverId) {
            return node.isLeader(serverId);
        }

        @Override
        public void onServed(PartitionPatterns channels) {
            partition.own(channels.intersect(configured));
            isRunning = true;
            firstDecision.countDown();
        }
    }
}
