package io.stanchion.testkit.run;

import io.stanchion.testkit.Suite;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.platform.commons.util.ExceptionUtils;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Chooses the JUnit tests of the soak, and records one result for each {@link RandomizedTests randomized class}. Other classes of {@link Suite#SOAK}
 * always run: they ask {@link SoakRun} for their cases, and show them as dynamic tests. Thread-safe.
 */
final class SoakTests implements TestExecutionListener {
    private final SoakRun run;
    private final RandomizedTests randomized;
    private final Set<String> due = new HashSet<>();
    private final Map<Class<?>, Long> beginNanos = new ConcurrentHashMap<>();
    private final Set<Class<?>> notPassed = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> failed = ConcurrentHashMap.newKeySet();

    private static final class Current {
        static final SoakTests TESTS = new SoakTests(SoakRun.current(), RandomizedTests.in(SoakRun.checkout()));
    }

    SoakTests(SoakRun run, RandomizedTests randomized) {
        this.run = run;
        this.randomized = randomized;
        for (Kind kind : List.of(Kind.SEEDS, Kind.FUZZERS)) {
            due.addAll(run.due(
                    kind,
                    randomized.classNames(kind).stream().map(SoakRun.Unit::of).toList()));
        }
    }

    /** Empty unless this JVM runs the soak. */
    static Optional<SoakTests> current() {
        return SoakRun.isSelected() ? Optional.of(Current.TESTS) : Optional.empty();
    }

    boolean includes(TestDescriptor test) {
        Optional<Class<?>> testClass = test.getSource().flatMap(SoakTests::classOf);
        if (testClass.isEmpty()) {
            return false;
        }
        if (randomized.kindOf(testClass.get()).isEmpty()) {
            return Suite.of(testClass.get()) == Suite.SOAK;
        }
        return due.contains(testClass.get().getName())
                && test.getSource().get() instanceof MethodSource method
                && (Suite.of(testClass.get()) == Suite.SOAK
                        || randomized.isRandomized(testClass.get(), method.getJavaMethod()));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        test.getSource().flatMap(SoakTests::classOf).ifPresent(type -> beginNanos.putIfAbsent(type, System.nanoTime()));
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        test.getSource().flatMap(SoakTests::classOf).ifPresent(type -> record(type, test, Outcome.SKIPPED, reason));
    }

    /** A failure is recorded at once, so that it survives a kill before the end of its class. */
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        test.getSource().flatMap(SoakTests::classOf).ifPresent(type -> {
            if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
                record(
                        type,
                        test,
                        Outcome.SKIPPED,
                        result.getThrowable().map(Throwable::getMessage).orElse(""));
            } else if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                record(
                        type,
                        test,
                        Outcome.FAILED,
                        result.getThrowable().map(SoakTests::describe).orElse(""));
            } else if (test.getSource().get() instanceof ClassSource source
                    && source.getJavaClass().equals(type)
                    && !notPassed.contains(type)) {
                record(type, test, Outcome.PASSED, "");
            }
        });
    }

    private void record(Class<?> type, TestIdentifier test, Outcome outcome, String detail) {
        Optional<Kind> kind = randomized.kindOf(type);
        boolean isDynamic = test.getUniqueIdObject().getLastSegment().getType().equals("dynamic-test");
        // The build ignores test failures until its end. So a failure that no case has recorded must be recorded here.
        if (kind.isEmpty() && (outcome != Outcome.FAILED || isDynamic)) {
            return;
        }
        if (outcome != Outcome.PASSED) {
            notPassed.add(type);
        }
        if (outcome == Outcome.FAILED && !failed.add(type)) {
            return; // the first failure stays
        }
        long now = System.nanoTime();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(now - beginNanos.getOrDefault(type, now));
        run.record(new SoakResult(
                kind.orElse(Kind.SEEDS), type.getName(), outcome, Map.of(SoakResult.SECONDS, seconds), detail));
    }

    private static String describe(Throwable failure) {
        return ExceptionUtils.readStackTrace(failure).replaceFirst("^java.lang.AssertionError: \\s*", "");
    }

    /** The outermost class that runs a test. */
    private static Optional<Class<?>> classOf(TestSource source) {
        if (source instanceof MethodSource method) {
            return Optional.of(method.getJavaClass().getNestHost());
        }
        return source instanceof ClassSource type
                ? Optional.of(type.getJavaClass().getNestHost())
                : Optional.empty();
    }
}
