package io.stanchion.node.server;

import io.stanchion.node.config.NodeConfig.LameDuck;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that a shutdown allows the node's clients. The stopping thread waits here; any other thread may cut the wait short.
 *
 * <p>As in nats-server, the disconnects are spread out by random delays, so that the clients do not all reconnect to the other nodes at
 * once.
 */
public final class DrainDeadline {
    /** A supervisor that sends SIGTERM kills the process after its own timeout. */
    private static final long PROMPT_MILLIS_MAX = 5_000;

    private static final long BETWEEN_TWO_NANOS_MAX = 1_000_000_000L;

    /** Shorter waits are accumulated: there may be tens of thousands of clients. */
    private static final long WAIT_NANOS_MIN = 1_000_000L;

    private final long graceNanos;
    private final long spreadNanos;
    private final LongSupplier nanoTime;
    private final CountDownLatch expedite = new CountDownLatch(1);

    // Owned by the thread that stops the node
    private long graceEndNanos;
    private long owedNanos;

    DrainDeadline(long graceMillis, long spreadMillis, LongSupplier nanoTime) {
        this.graceNanos = TimeUnit.MILLISECONDS.toNanos(graceMillis);
        this.spreadNanos = TimeUnit.MILLISECONDS.toNanos(spreadMillis);
        this.nanoTime = nanoTime;
    }

    /** The configured lame duck duration. */
    public static DrainDeadline configured(LameDuck settings) {
        return new DrainDeadline(settings.graceMillis(), settings.spreadMillis(), System::nanoTime);
    }

    /** The configured duration, capped at a few seconds. */
    public static DrainDeadline shortened(LameDuck settings) {
        long grace = Math.min(settings.graceMillis(), PROMPT_MILLIS_MAX / 2);
        return new DrainDeadline(grace, Math.min(settings.spreadMillis(), PROMPT_MILLIS_MAX - grace), System::nanoTime);
    }

    /** Ends the current wait and skips all later waits. Any thread. */
    public void expedite() {
        expedite.countDown();
    }

    /** The monotonic clock of this stop. */
    long nowNanos() {
        return nanoTime.getAsLong();
    }

    void awaitGrace() throws InterruptedException {
        await(graceNanos);
        graceEndNanos = nanoTime.getAsLong();
    }

    /** Waits between two disconnects; {@code left} connections remain. */
    void awaitNext(int left) throws InterruptedException {
        long remaining = spreadNanos - (nanoTime.getAsLong() - graceEndNanos) - owedNanos;
        owedNanos += waitNanos(remaining, left, ThreadLocalRandom.current().nextDouble());
        if (owedNanos >= WAIT_NANOS_MIN) {
            long wait = owedNanos;
            owedNanos = 0;
            await(wait);
        }
    }

    /** @param chance a random number from 0 to 1 */
    static long waitNanos(long remainingNanos, int left, double chance) {
        long interval = Math.min(BETWEEN_TWO_NANOS_MAX, Math.max(0, remainingNanos) / Math.max(1, left));
        return (long) (interval * (1 + chance) / 2);
    }

    private void await(long nanos) throws InterruptedException {
        var unused = expedite.await(nanos, TimeUnit.NANOSECONDS);
    }
}
