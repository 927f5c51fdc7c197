package io.stanchion.node.cluster;

import io.stanchion.raftsm.ratis.DurationMeter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Moving average of a duration over the last few samples. An operation that is still running counts as well once it takes very long,
 * because operations on a disk that hangs never end. Owned by one thread, which samples at regular intervals.
 */
final class MovingAverage {
    /** An operation that runs for longer counts before it has ended. */
    static final long LONG_MICROS = 1_000_000;

    private static final int SAMPLES = 5;

    private final Supplier<DurationMeter> meter;
    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long count, long totalNanos) {}

    /** @param meter called for each sample; it may return another meter later, whose count starts at 0 */
    MovingAverage(Supplier<DurationMeter> meter) {
        this.meter = meter;
    }

    /** The mean in microseconds, at least 1; 0 if there was no operation. */
    long sampleMicros() {
        DurationMeter present = meter.get();
        Sample now = new Sample(present.count(), present.totalNanos());
        Sample latest = samples.peekLast();
        if (latest != null && now.count < latest.count) {
            samples.clear();
        }
        samples.addLast(now);
        if (samples.size() > SAMPLES + 1) {
            samples.removeFirst();
        }
        Sample oldest = samples.getFirst();
        long done = now.count - oldest.count;
        long mean = done == 0 ? 0 : Math.max(1, (now.totalNanos - oldest.totalNanos) / done / 1_000);
        long running = present.runningNanos() / 1_000;
        return running >= LONG_MICROS ? Math.max(mean, running) : mean;
    }
}
