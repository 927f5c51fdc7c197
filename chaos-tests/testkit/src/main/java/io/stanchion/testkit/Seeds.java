package io.stanchion.testkit;

import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/** Chooses the seeds of randomized tests. They are the same in every run, except that the soak takes fresh ones. Thread-safe. */
public final class Seeds {
    private Seeds() {}

    /**
     * Returns the regressions and the seeds 1 to {@code count}. With {@code -Dseeds.fresh=N}, returns N times {@code count} fresh seeds instead.
     * With {@code -Dseed=N}, returns only N.
     *
     * @param regressions seeds with which this test has failed before
     */
    public static LongStream of(int count, long... regressions) {
        Long requested = Long.getLong("seed");
        if (requested != null) {
            return LongStream.of(requested);
        }
        long factor = Long.getLong("seeds.fresh", 0);
        return factor > 0
                ? LongStream.generate(Seeds::fresh).limit(count * factor)
                : LongStream.concat(LongStream.of(regressions), LongStream.rangeClosed(1, count));
    }

    /** Returns a positive random seed, or the value of {@code -Dseed}. Only for tests in {@link Suite#SOAK}. */
    public static long fresh() {
        return Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    /** Wraps a test failure in an error whose message has the command that repeats it. */
    public static AssertionError failure(Class<?> test, long seed, Throwable cause) {
        String name = test.getSimpleName();
        String selection = name.endsWith("IT") ? "verify -Dtest=none -Dit.test=" : "test -Dtest=";
        return new AssertionError(
                "seed " + seed + " failed; repeat with: mvn " + selection + name + " -Dseed=" + seed + "\n" + cause,
                cause);
    }
}
