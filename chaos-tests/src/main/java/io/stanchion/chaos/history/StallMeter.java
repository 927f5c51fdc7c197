package io.stanchion.chaos.history;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Measures when this process could not run, and is a clock without that time. A limit on this clock gives a stalled machine more time, and a
 * hanging server no more than before. Thread-safe.
 *
 * <p>There are two kinds of {@link Stall}. A standstill shows as a thread that wakes up late, as in jHiccup. CPU starvation does not, because the
 * scheduler prefers threads that have slept. So once a second the thread also computes, and compares the elapsed time with its CPU time.
 */
public final class StallMeter {
    /** From this factor on, the machine counts as slow. */
    public static final double SLOW = 3;

    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long STANDSTILL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    /** Long enough that the scheduler lets others run in between. */
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier wallNanos;
    private final LongSupplier cpuNanos;
    private final long startNanos;
    private final List<Stall> stalls = new ArrayList<>();
    private final List<Runnable> listeners = new ArrayList<>();
    private long seenNanos;
    private long probedNanos;
    private long lostNanos;
    private double lastSample = 1;
    private double slowness = 1;

    /** Without a user there are no probes, which would disturb a benchmark. */
    private boolean wasRead;

    /** The starvation that is not yet in {@link #stalls}. It ends at {@link #seenNanos}. */
    private long starvedSinceNanos;

    private long starvedNanos;

    /** @param cpuNanos CPU time that the calling thread has used */
    StallMeter(LongSupplier wallNanos, LongSupplier cpuNanos) {
        this.wallNanos = wallNanos;
        this.cpuNanos = cpuNanos;
        startNanos = wallNanos.getAsLong();
        seenNanos = startNanos;
        probedNanos = startNanos;
        starvedSinceNanos = startNanos;
    }

    /** Starts to measure at the first call. */
    public static StallMeter ofThisProcess() {
        return Running.METER;
    }

    private static final class Running {
        static final StallMeter METER =
                new StallMeter(System::nanoTime, ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);

        static {
            Thread thread = new Thread(METER::tickForever, "stall-meter");
            thread.setDaemon(true);
            thread.start();
        }

        private Running() {}
    }

    /** How long this process could run since the start of the meter. */
    public synchronized long runningNanos() {
        wasRead = true;
        observe(); // after a standstill, the caller may wake up before the thread of the meter
        return seenNanos - startNanos - lostNanos;
    }

    /** How many times longer than on an idle machine everything has taken so far. */
    public synchronized double averageSlowness() {
        long runningNanos = runningNanos();
        return runningNanos == 0 ? 1 : (double) (seenNanos - startNanos) / runningNanos;
    }

    /** How many times longer than on an idle machine computing has taken in the last two seconds; at least 1. */
    synchronized double currentSlowness() {
        wasRead = true;
        return Math.max(1, slowness);
    }

    /** The stalls up to now, without the first {@code skipped} ones. */
    synchronized List<Stall> stallsAfter(int skipped) {
        observe();
        return List.copyOf(stalls.subList(skipped, stalls.size()));
    }

    /** The listener runs on the thread of the meter, after each tick. */
    synchronized void addListener(Runnable listener) {
        listeners.add(listener);
    }

    synchronized void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    private void tickForever() {
        while (true) {
            LockSupport.parkNanos(TICK_NANOS);
            tick();
        }
    }

    void tick() {
        if (isProbeDue()) {
            probe();
        }
        currentListeners().forEach(Runnable::run);
    }

    private synchronized List<Runnable> currentListeners() {
        return List.copyOf(listeners);
    }

    private synchronized boolean isProbeDue() {
        if (observe() - probedNanos < PROBE_INTERVAL_NANOS) {
            return false;
        }
        if (!wasRead && listeners.isEmpty()) {
            onSample(1);
            return false;
        }
        return true;
    }

    private void probe() {
        long wallBefore = observe();
        long wallAfter = wallBefore;
        long cpuBefore = cpuNanos.getAsLong();
        long usedNanos = 0;
        while (usedNanos < PROBE_NANOS) {
            usedNanos = cpuNanos.getAsLong() - cpuBefore;
            wallAfter = observe();
        }
        onSample((double) (wallAfter - wallBefore) / usedNanos);
    }

    /** Two samples in a row must be slow, because a single probe may have met a standstill. */
    private synchronized void onSample(double sample) {
        endStarvation();
        slowness = Math.min(lastSample, sample);
        lastSample = sample;
        probedNanos = seenNanos;
        wasRead = false;
    }

    /** Accounts for the time since the last call, and returns the current time. */
    private synchronized long observe() {
        long now = wallNanos.getAsLong();
        long lateNanos = now - seenNanos - TICK_NANOS;
        if (lateNanos >= STANDSTILL_NANOS_MIN) {
            endStarvation();
            stalls.add(new Stall(now - lateNanos, now, lateNanos));
            lostNanos += lateNanos;
            starvedSinceNanos = now;
        } else if (slowness >= SLOW) {
            long waitedNanos = (long) ((now - seenNanos) * (1 - 1 / slowness));
            starvedNanos += waitedNanos;
            lostNanos += waitedNanos;
        }
        seenNanos = now;
        return now;
    }

    private void endStarvation() {
        if (starvedNanos > 0) {
            stalls.add(new Stall(starvedSinceNanos, seenNanos, starvedNanos));
        }
        starvedSinceNanos = seenNanos;
        starvedNanos = 0;
    }
}
