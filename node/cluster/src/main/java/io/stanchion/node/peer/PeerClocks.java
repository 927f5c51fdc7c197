package io.stanchion.node.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The wall clocks of the other nodes, estimated from their reports. Thread-safe.
 *
 * <p>A delayed report makes a clock appear late, and a node that resumes after a pause first reads the reports that have waited in its
 * sockets. So, as in NTP, the report with the least delay counts: an estimate goes back only as fast as clocks drift. The exception is a
 * clock that was set back, which is recognized by two consecutive reports that agree. Reports that arrive together do not agree.
 */
public final class PeerClocks {
    /** Reports come every second. An older one is dropped, because the clock of an unreachable node may have changed. */
    private static final long FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Reports that differ by more than this disagree. Half the interval between reports. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The clocks of two machines drift apart by up to 100 ppm. */
    private static final long DRIFT_DIVISOR = 10_000;

    private final LongSupplier nanoTime;
    private final Map<String, Estimate> estimates = new ConcurrentHashMap<>();

    /**
     * @param offsetNanos the peer's wall clock minus the local monotonic clock
     * @param reportedOffsetNanos the same according to the latest report alone
     * @param reportedAtNanos when that report arrived, on the local monotonic clock
     */
    private record Estimate(long offsetNanos, long reportedOffsetNanos, long reportedAtNanos) {
        Estimate updatedBy(Estimate report) {
            boolean wasSetBack = offsetNanos - report.offsetNanos > STEP_NANOS
                    && Math.abs(reportedOffsetNanos - report.offsetNanos) <= STEP_NANOS;
            if (wasSetBack) {
                return report;
            }
            long driftNanos = (report.reportedAtNanos - reportedAtNanos) / DRIFT_DIVISOR;
            return new Estimate(
                    Math.max(report.offsetNanos, offsetNanos - driftNanos), report.offsetNanos, report.reportedAtNanos);
        }
    }

    /** @param nanoTime a monotonic clock, as System.nanoTime */
    PeerClocks(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void heard(String nodeId, long wallNanos) {
        long now = nanoTime.getAsLong();
        estimates.merge(nodeId, new Estimate(wallNanos - now, wallNanos - now, now), Estimate::updatedBy);
    }

    void forget(String nodeId) {
        estimates.remove(nodeId);
    }

    /** One value in Unix nanoseconds for each node with a recent report, in no particular order. */
    public List<Long> now() {
        long now = nanoTime.getAsLong();
        List<Long> clocks = new ArrayList<>();
        for (Estimate estimate : estimates.values()) {
            if (now - estimate.reportedAtNanos < FORGOTTEN_NANOS) {
                clocks.add(now + estimate.offsetNanos);
            }
        }
        return clocks;
    }
}
