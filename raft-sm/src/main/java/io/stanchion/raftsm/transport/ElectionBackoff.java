package io.stanchion.raftsm.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multiplies the election timeouts of this node while they are too short for its machine or network. A candidate that waits 600 ms is never
 * elected if a vote takes 800 ms.
 *
 * <p>An election counts only if this node measures a delay beyond the shortest timeout at about the same time. So leaders that die or transfer
 * their leadership change nothing. The second such election doubles the factor, and so does each further one. The factor falls when the delays
 * do. It is never below 1, so leases that follow from the configured timeouts stay safe. Thread-safe.
 */
final class ElectionBackoff {
    private static final Logger log = LoggerFactory.getLogger(ElectionBackoff.class);

    /** The shortest timeout does not grow beyond this. */
    private static final long MIN_MILLIS_MAX = 5_000;

    /** An election repeats an earlier one within this time. */
    private static final long REPEAT_MILLIS = 60_000;

    /** The factor falls after a period of this length with shorter delays. */
    private static final long PERIOD_MILLIS = 15_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final long configuredMinMillis;
    private final long configuredMaxMillis;
    private final LongSupplier nanoTime;
    private volatile int factor = 1;

    // Guarded by this. Points in time are milliseconds of the monotonic clock.
    private long term;
    private long electionAt = NEVER;
    private long delayAt = NEVER;
    private long countedAt = NEVER;
    private long periodAt;
    private long periodDelayMillisMax;
    private long delayMillis;
    private String delayed = "";

    ElectionBackoff(long configuredMinMillis, long configuredMaxMillis, LongSupplier nanoTime) {
        this.configuredMinMillis = configuredMinMillis;
        this.configuredMaxMillis = configuredMaxMillis;
        this.nanoTime = nanoTime;
    }

    /** A power of two; 1 while the configured timeouts apply. */
    int factor() {
        return factor;
    }

    long minMillis() {
        return configuredMinMillis * factor;
    }

    long maxMillis() {
        return configuredMaxMillis * factor;
    }

    /** Does not grow: the other nodes may have a lower factor, and heartbeats renew the leases. */
    long heartbeatMillis() {
        return configuredMinMillis / 2;
    }

    /** Reports how long something took that a timeout must cover. A short delay takes no lock. */
    void onDelay(String what, long millis) {
        if (millis > configuredMinMillis) {
            record(what, millis, millis);
        }
    }

    /** Reports the time from a pre-vote to the vote, which includes an fsync. Another candidate that starts within this time splits the vote. */
    void onCandidacy(long millis) {
        record("becoming a candidate", millis, 2 * millis);
    }

    /** A late pre-vote counts as an election, because its round can fail without a new term. A node that is cut off gets no pre-vote. */
    synchronized void onPreVoteGranted(long millis) {
        if (millis > minMillis()) {
            electionAt = now();
        }
        onDelay("a pre-vote", millis);
    }

    /** Reports the present term. To be called several times a second. */
    synchronized void poll(long presentTerm) {
        if (presentTerm > term) {
            term = presentTerm;
            electionAt = now();
            countSlowElection();
        }
        if (factor > 1 && now() - periodAt >= PERIOD_MILLIS) {
            recover();
        }
    }

    private synchronized void record(String what, long millis, long neededMillis) {
        periodDelayMillisMax = Math.max(periodDelayMillisMax, neededMillis);
        boolean isNew = now() - millis >= countedAt; // one stall delays many requests
        if (isNew && neededMillis > minMillis()) {
            delayed = what;
            delayMillis = millis;
            delayAt = now();
            countSlowElection();
        }
    }

    /** The election and the delay are reported in either order, and each counts once. */
    private void countSlowElection() {
        long now = now();
        if (now - Math.min(electionAt, delayAt) > 4 * maxMillis() + delayMillis) {
            return;
        }
        boolean isRepeated = factor > 1 || now - countedAt <= REPEAT_MILLIS;
        electionAt = NEVER;
        delayAt = NEVER;
        countedAt = now;
        if (isRepeated && 2 * minMillis() <= MIN_MILLIS_MAX) {
            beginPeriod(2 * factor);
            log.warn(
                    "elections repeat, and {} took {} ms: raised the election timeout to {}-{} ms;"
                            + " check the CPU, the disks and the network of the nodes",
                    delayed,
                    delayMillis,
                    minMillis(),
                    maxMillis());
        }
    }

    private void recover() {
        int before = factor;
        int needed = 1;
        while (needed < before && configuredMinMillis * needed < periodDelayMillisMax) {
            needed *= 2;
        }
        beginPeriod(needed);
        if (needed < before) {
            countedAt = now(); // if that was too early, one election is enough to show it
            log.info("delays are shorter again: lowered the election timeout to {}-{} ms", minMillis(), maxMillis());
        }
    }

    private void beginPeriod(int newFactor) {
        factor = newFactor;
        periodAt = now();
        periodDelayMillisMax = 0;
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
