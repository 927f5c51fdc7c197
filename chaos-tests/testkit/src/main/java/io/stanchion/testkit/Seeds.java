package io.stanchion.testkit;

import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/** Chooses the seeds of randomized tests. They are the same in every run, except that the soak adds fresh ones. Thread-safe. */
public final class Seeds {
    private Seeds() {}

    /**
     * Returns the regressions and the seeds 1 to {@code count}, followed by fresh seeds: {@code -Dseeds.fresh=N} adds N times {@code count}
     * of them. With {@code -Dseed=N}, returns only N.
     *
     * @param regressions seeds with which this test has failed before
     */
    public static LongStream of(int count, long... regressions) {
        Long requested = Long.getLong("seed");
        if (requested != null) {
            return LongStream.of(requested);
        }
        LongStream fixed = LongStream.concat(LongStream.of(regressions), LongStream.rangeClosed(1, count));
        return LongStream.concat(
                fixed, LongStream.generate(Seeds::fresh).limit(count * Long.getLong("seeds.fresh", 0)));
    }

    /** Returns a positive random seed, or the value of {@code -Dseed}. Only for {@link Soak} tests. */
    public static long fresh() {
        return Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    /** Wraps a test failure in an error whose message has the command that repeats it. */
    public static AssertionError failure(Class<?> test, long seed, Throwable cause) {
        String name = test.getSimpleName();
        String selection = name.endsWith("IT") ? "verify -Psoak -Dtest=none -Dit.test=" : "test -Dtest=";
        return new AssertionError(
                "seed " + seed + " failed; repeat with: mvn " + selection + name + " -Dseed=" + seed + "\n" + cause,
                cause);
    }
}
