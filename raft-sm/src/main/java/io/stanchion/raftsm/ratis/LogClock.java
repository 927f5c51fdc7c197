package io.stanchion.raftsm.ratis;

import static io.stanchion.raftsm.model.row.ClockSteps.SKEW_NANOS_MAX;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The log's clock while this node leads: the source of entry timestamps, and the clock of ack deadlines. Thread-safe.
 *
 * <p>Within a term it advances with monotonic time, and slews toward the {@link WallClocks} of a majority. It steps, forward or back, only
 * when a term begins, because the leader has no timers then. If the offset is too large to slew, {@link #isStepDue} asks for a new term.
 */
public final class LogClock {
    /** The clock runs at most this part (one tenth) faster or slower than real time. */
    static final long SLEW_PARTS = 10;

    /** How long an offset must last before the clock steps. Several reports of each node arrive in this time. */
    static final long STEP_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The same for an unexpected step forward. That step expires messages, so a brief jump of the wall clocks must not cause it. */
    static final long FORWARD_STEP_DELAY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** How long {@link #status} reports a step back. */
    static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final String REMEDY = "; check the time synchronization of the nodes";

    private final Supplier<WallClocks> wall;
    private final LongSupplier nanoTime;
    private final Consumer<String> warnings;

    // Both clocks when they were last read.
    private long logNanos;
    private long monotonicNanos;

    private Source source = Source.NONE;

    /** The log's clock minus the clocks of the majority, when they were last read. */
    private long offsetNanos;

    /** Since when that offset is too large in one direction, on the monotonic clock. */
    private long offsetSinceNanos;

    // The beginning of the term: its monotonic time, its step back or 0, and whether a majority of the clocks agreed.
    private long begunNanos;
    private long setBackNanos;
    private boolean wasAgreed;

    private enum Source {
        /** The time since the last entry is unknown. */
        NONE,
        /** The clock continues from the timestamps of another leader, or of an earlier term of this node. */
        OBSERVED,
        /** This node leads. */
        LOCAL
    }

    /**
     * @param nodeOffsetNanos how far the wall clock of this node is ahead of a majority
     * @param logOffsetNanos the same for the log's clock; 0 unless this node leads
     * @param warning empty if the clocks agree
     */
    public record Status(long nodeOffsetNanos, long logOffsetNanos, String warning) {
        public static final Status OK = new Status(0, 0, "");
    }

    /** @param warnings receives a warning for each unexpected step forward */
    public LogClock(Supplier<WallClocks> wall, LongSupplier nanoTime, Consumer<String> warnings) {
        this.wall = wall;
        this.nanoTime = nanoTime;
        this.warnings = warnings;
        monotonicNanos = nanoTime.getAsLong();
    }

    /**
     * Starts the clock when this node becomes leader. Does nothing if the clock is started already.
     *
     * @param appliedNanos the log's clock after all entries of earlier terms; 0 for a new log
     */
    public synchronized void begin(long appliedNanos) {
        if (source == Source.LOCAL) {
            return;
        }
        long continued = logNanos + readMonotonic();
        long expected = source == Source.OBSERVED ? Math.max(appliedNanos, continued) : appliedNanos;
        WallClocks clocks = wall.get();
        // If the clocks disagree, the log breaks the tie. So a clock in 1970 does not hide the downtime.
        long wanted = appliedNanos == 0 ? clocks.ownNanos() : Math.max(expected, clocks.nearest(expected));
        long agreed = clocks.clamp(wanted);
        setBackNanos = appliedNanos - agreed > SKEW_NANOS_MAX ? appliedNanos - agreed : 0;
        logNanos = setBackNanos > 0 ? agreed : Math.max(appliedNanos, agreed);
        if (source == Source.OBSERVED && logNanos - expected >= FORWARD_STEP_DELAY_NANOS) {
            warnings.accept("the log's clock was set forward by " + seconds(logNanos - expected)
                    + " to the wall clock, so all messages are older by that time" + REMEDY);
        }
        wasAgreed = spreadOf(clocks) <= SKEW_NANOS_MAX;
        begunNanos = monotonicNanos;
        offsetNanos = 0;
        source = Source.LOCAL;
    }

    /** Returns how much time has passed since the last call. */
    private long readMonotonic() {
        long now = nanoTime.getAsLong();
        long elapsed = Math.max(0, now - monotonicNanos);
        monotonicNanos = now;
        return elapsed;
    }

    /** This node does not lead any more. */
    public synchronized void end() {
        if (source == Source.LOCAL) {
            source = Source.OBSERVED;
        }
    }

    /**
     * Called after an entry was applied while this node does not lead.
     *
     * @param isRecent whether the entry has probably arrived soon after it was stamped
     */
    synchronized void observe(long appliedNanos, boolean isRecent) {
        if (source != Source.LOCAL) {
            source = isRecent ? Source.OBSERVED : Source.NONE;
            logNanos = appliedNanos;
            monotonicNanos = nanoTime.getAsLong();
        }
    }

    /** Unix nanoseconds; never less than before in the same term. Of no use while this node does not lead. */
    public synchronized long now() {
        if (source == Source.LOCAL) {
            advance();
        }
        return logNanos;
    }

    private void advance() {
        long elapsed = readMonotonic();
        logNanos += elapsed;
        long target = wall.get().clamp(logNanos);
        long slewMax = elapsed / SLEW_PARTS;
        logNanos += Math.max(-slewMax, Math.min(target - logNanos, slewMax));
        if (direction(logNanos - target) != direction(offsetNanos)) {
            offsetSinceNanos = monotonicNanos;
        }
        offsetNanos = logNanos - target;
    }

    /** The sign of an offset that is too large to slew; otherwise 0. */
    private static int direction(long offset) {
        return Math.abs(offset) > SKEW_NANOS_MAX ? Long.signum(offset) : 0;
    }

    /** Whether this leader should end its term, so that the next term sets the clock. To be called about once a second. */
    public synchronized boolean isStepDue() {
        return direction(readOffset()) != 0 && monotonicNanos - offsetSinceNanos >= stepDelayNanos();
    }

    private long readOffset() {
        now();
        return source == Source.LOCAL ? offsetNanos : 0;
    }

    /** A step forward is expected if the term began without an agreed time, or with a step back, as after a boot without a hardware clock. */
    private long stepDelayNanos() {
        return offsetNanos > 0 || !wasAgreed || setBackNanos > 0 ? STEP_DELAY_NANOS : FORWARD_STEP_DELAY_NANOS;
    }

    public synchronized Status status() {
        WallClocks clocks = wall.get();
        long ofNode = clocks.ownNanos() - clocks.clamp(clocks.ownNanos());
        long ofLog = readOffset();
        String problem = "";
        if (direction(ofLog) != 0) {
            problem = "the log's clock is " + describe(ofLog)
                    + " the wall clock, and is set to it when that has lasted for " + seconds(stepDelayNanos());
        } else if (direction(ofNode) != 0) {
            problem = "the clock of this node is " + describe(ofNode) + " the clocks of the majority";
        } else if (clocks.isMajorityKnown() && spreadOf(clocks) > SKEW_NANOS_MAX) {
            problem = "the clocks of the nodes differ by " + seconds(spreadOf(clocks)) + ", and no majority agrees";
        } else if (source == Source.LOCAL && setBackNanos > 0 && monotonicNanos - begunNanos < WARNING_NANOS) {
            problem = "the log's clock was set back by " + seconds(setBackNanos)
                    + " to the wall clock, and earlier messages keep their timestamps";
        }
        return new Status(ofNode, ofLog, problem.isEmpty() ? "" : problem + REMEDY);
    }

    private static long spreadOf(WallClocks clocks) {
        return clocks.latestNanos() - clocks.earliestNanos();
    }

    private static String describe(long offset) {
        return seconds(Math.abs(offset)) + (offset > 0 ? " ahead of" : " behind");
    }

    private static String seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos) + " s";
    }
}
