package io.stanchion.gateway.core.flow;

import io.stanchion.limit.Limit;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link ResumableJob} waits for the queues that it fills. A queue reports to the job that runs on the calling thread, so the path of a
 * message does not matter. Owned by the event loop of the job.
 *
 * <p>Each job may add 64 KB per second to congested backlogs. So a client that sends ten small messages per second is not paused because of a
 * flood in its account.
 */
public final class Backpressure {
    static final int ALLOWANCE_BYTES = 64 << 10;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** As in nats-server, a slow subscriber only slows its publishers down. If that is not enough, it is disconnected. */
    private static final long SLOW_SUBSCRIBER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A job learns of a backlog only by adding to it, and 500 connections could add 1 MB each. So larger messages wait for all full backlogs. */
    private static final int SMALL_MESSAGE_BYTES_MAX = 4 << 10;

    /** A leaf node may slow a shared link to only 64 MB per second. The queue of the other server, 64 MB by default, is then read in a second. */
    private static final int LEAF_RATE_FACTOR = 8;

    private Policy policy;
    private Consumer<Limit> onPaused = limit -> {};

    /** Null while there are none, which saves memory for most connections. */
    private @Nullable Set<OutputBacklog> congested;

    /** Whether the job has added to a congested backlog since it last looked at its backlogs. Looking takes a tenth of the time of a small publish. */
    private boolean hasAdded;

    /** Added to congested backlogs since {@link #sinceNanos}. */
    private long addedBytes;

    private long sinceNanos;

    /** Sent to slow subscribers by the present operation. Copies for several subscribers count once. */
    private int slowMessageBytes;

    /** Sent to slow subscribers by the earlier operations since the last pause. */
    private long slowBytes;

    private boolean isExporting;
    private Pause pause = Pause.NONE;
    private long pauseEndNanos;
    private int nextBytes;

    /** How long a job waits for a backlog. */
    public enum Policy {
        /** A client waits until there is room. */
        CLIENT(0),

        /**
         * The input of another server for one account is slowed to 1 MB per second, but never stopped. It carries many clients and the PINGs, and
         * two servers could otherwise wait for each other.
         */
        SERVER(1 << 20),

        /** Like {@link #SERVER}, for input that all accounts share. */
        SHARED_LINK(8 << 20),

        /** For work that frees resources. */
        NEVER(0);

        private final long bytesPerSecondMin;

        Policy(long bytesPerSecondMin) {
            this.bytesPerSecondMin = bytesPerSecondMin;
        }
    }

    private enum Pause {
        NONE,
        SLOW_SUBSCRIBER,
        BACKLOG
    }

    Backpressure(Policy policy) {
        this.policy = policy;
    }

    /** Any thread: the caller has added to a backlog. */
    public static void onAdded(OutputBacklog backlog, int bytes) {
        ResumableJob job = backlog.isCongested() ? ResumableJob.running() : null;
        if (job != null) {
            job.backpressure().add(job.share(), backlog, bytes);
        }
    }

    /** Any thread: the caller has sent to a connection that is nearly a slow consumer. As in nats-server, a shared link does not wait for it. */
    public static void onSlowSubscriber(int bytes) {
        ResumableJob job = ResumableJob.running();
        if (job != null && job.backpressure().policy != Policy.SHARED_LINK) {
            job.backpressure().addSlow(bytes);
        }
    }

    /** Any thread: sends to an importing account. Its backlogs count as slow subscribers, so that they cannot stop the exporter. */
    public static void export(Runnable send) {
        var unused = tryExport(() -> {
            send.run();
            return true;
        });
    }

    /** Like {@link #export}, and returns the result of {@code send}. */
    public static boolean tryExport(BooleanSupplier send) {
        ResumableJob job = ResumableJob.running();
        if (job == null) {
            return send.getAsBoolean();
        }
        boolean wasExporting = job.backpressure().isExporting;
        job.backpressure().isExporting = true;
        try {
            return send.getAsBoolean();
        } finally {
            job.backpressure().isExporting = wasExporting;
        }
    }

    private void addSlow(int bytes) {
        slowMessageBytes = Math.max(slowMessageBytes, bytes);
    }

    private void add(TimeSliceScheduler share, OutputBacklog backlog, int bytes) {
        if (isExporting) {
            addSlow(bytes);
        } else if (policy != Policy.NEVER) {
            if (congested == null) {
                congested = new HashSet<>();
                sinceNanos = share.nanoTime();
            }
            congested.add(backlog);
            hasAdded = true;
            addedBytes += policy == Policy.SHARED_LINK && backlog.isOfLeafLink() ? bytes / LEAF_RATE_FACTOR : bytes;
            if (backlog.isFull()) {
                share.onFull(backlog);
            }
        }
    }

    void reportPausesTo(Consumer<Limit> listener) {
        onPaused = listener;
    }

    void disable() {
        policy = Policy.NEVER;
        pause = Pause.NONE;
    }

    /** Returns true if the job must wait before it publishes a message of this size. */
    boolean tryPause(TimeSliceScheduler share, long nowNanos, int messageBytes) {
        if (policy == Policy.NEVER) {
            return false;
        }
        nextBytes = messageBytes;
        slowBytes += slowMessageBytes;
        slowMessageBytes = 0;
        if (congested != null && nowNanos - sinceNanos > SECOND_NANOS) {
            renewAllowance(congested, nowNanos);
        }
        if (slowBytes > ALLOWANCE_BYTES) {
            slowBytes = 0;
            pause = Pause.SLOW_SUBSCRIBER;
            pauseEndNanos = nowNanos + SLOW_SUBSCRIBER_NANOS;
            onPaused.accept(Limit.SLOW_SUBSCRIBER);
        } else if (tryBeginWait(share)) {
            pause = Pause.BACKLOG;
            if (policy != Policy.CLIENT) {
                long rate = policy.bytesPerSecondMin;
                pauseEndNanos = nowNanos + SECOND_NANOS * Math.min(addedBytes, rate) / rate;
            }
        }
        return pause != Pause.NONE;
    }

    private boolean tryBeginWait(TimeSliceScheduler share) {
        boolean mayBeBlocked = hasAdded || nextBytes > SMALL_MESSAGE_BYTES_MAX;
        hasAdded = false;
        OutputBacklog blocking = mayBeBlocked ? findBlocking(share) : null;
        if (blocking != null) {
            onPaused.accept(blocking.limit());
        }
        return blocking != null;
    }

    private void renewAllowance(Set<OutputBacklog> backlogs, long nowNanos) {
        backlogs.removeIf(backlog -> !backlog.isCongested());
        congested = backlogs.isEmpty() ? null : backlogs;
        addedBytes = 0;
        sinceNanos = nowNanos;
    }

    /** Returns true if the job is not paused, or no longer. */
    boolean tryResume(TimeSliceScheduler share, long nowNanos) {
        boolean isDue = nowNanos - pauseEndNanos >= 0;
        boolean isOver = switch (pause) {
            case NONE -> true;
            case SLOW_SUBSCRIBER -> isDue;
            case BACKLOG -> (isDue && policy != Policy.CLIENT) || findBlocking(share) == null;
        };
        if (isOver && pause == Pause.BACKLOG) {
            sinceNanos = nowNanos; // a client earns no allowance by waiting
            addedBytes = policy == Policy.CLIENT ? addedBytes : 0;
        }
        pause = isOver ? Pause.NONE : pause;
        return isOver;
    }

    private boolean waitsFor(OutputBacklog backlog, boolean isHeavy) {
        if (policy == Policy.CLIENT) {
            return isHeavy ? backlog.isCongested() : backlog.isFull();
        }
        return isHeavy && backlog.isCongested() && !backlog.pausesOnlyClients();
    }

    private @Nullable OutputBacklog findBlocking(TimeSliceScheduler share) {
        if (congested != null) {
            boolean isHeavy = addedBytes + nextBytes > ALLOWANCE_BYTES;
            for (OutputBacklog backlog : congested) {
                if (waitsFor(backlog, isHeavy)) {
                    return backlog;
                }
            }
        }
        return nextBytes > SMALL_MESSAGE_BYTES_MAX ? share.findFullBacklog() : null;
    }
}
