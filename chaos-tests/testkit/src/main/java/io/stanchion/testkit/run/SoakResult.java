package io.stanchion.testkit.run;

import java.util.Locale;
import java.util.Map;

/**
 * The result of one case of the soak: a test class, a mutant or a fault.
 *
 * @param figures measurements by name, such as {@link #SECONDS}
 * @param detail why the case failed or was skipped. The first line must make sense alone.
 */
public record SoakResult(Kind kind, String name, Outcome outcome, Map<String, Long> figures, String detail) {
    public static final String SECONDS = "seconds";

    /** The parts of the soak. */
    public enum Kind {
        SEEDS,
        FUZZERS,
        MUTANTS,
        FAULTS;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** If a case has several results, the one that comes first here counts. */
    public enum Outcome {
        FAILED,
        PASSED,
        /** This machine cannot run the case. The next run tries again. */
        SKIPPED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public SoakResult {
        figures = Map.copyOf(figures);
    }

    public static SoakResult skipped(Kind kind, String name, String reason) {
        return new SoakResult(kind, name, Outcome.SKIPPED, Map.of(), reason);
    }

    /** Returns 0 if the figure was not measured. */
    public long figure(String figure) {
        return figures.getOrDefault(figure, 0L);
    }

    public String summary() {
        return detail.lines().findFirst().orElse("");
    }
}
