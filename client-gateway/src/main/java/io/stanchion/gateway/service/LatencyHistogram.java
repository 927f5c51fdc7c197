package io.stanchion.gateway.service;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** A histogram of durations. Thread-safe and cheap to update. */
public final class LatencyHistogram {
    private static final long[] BOUNDS_MICROS = {
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000,
        30_000_000
    };

    private final LongAdder[] buckets = new LongAdder[BOUNDS_MICROS.length + 1];
    private final LongAdder totalMicros = new LongAdder();

    public LatencyHistogram() {
        Arrays.setAll(buckets, i -> new LongAdder());
    }

    public void add(long nanos) {
        long micros = nanos / 1_000;
        int bucket = 0;
        while (bucket < BOUNDS_MICROS.length && micros > BOUNDS_MICROS[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        totalMicros.add(micros);
    }

    /** The upper bounds of the buckets in seconds; the last one is infinite. */
    public static double[] boundsSeconds() {
        double[] bounds = new double[BOUNDS_MICROS.length + 1];
        Arrays.setAll(bounds, i -> i == BOUNDS_MICROS.length ? Double.POSITIVE_INFINITY : BOUNDS_MICROS[i] / 1e6);
        return bounds;
    }

    /** The number of durations in each bucket, in the order of {@link #boundsSeconds}. */
    public long[] counts() {
        return Arrays.stream(buckets).mapToLong(LongAdder::sum).toArray();
    }

    public double totalSeconds() {
        return totalMicros.sum() / 1e6;
    }
}
