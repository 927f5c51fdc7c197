package io.stanchion.testkit.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId.Segment;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends the time of each test class, and the reason for each skipped test, to the file named by the system property {@code build.log}.
 * All test JVMs of a build share the file, and {@link BuildSummary} reads it at the end. JUnit loads this class as a service. Thread-safe.
 */
public final class BuildLog implements TestExecutionListener {
    private final @Nullable Path file;
    private final String module;
    private final Map<String, Start> running = new ConcurrentHashMap<>();

    private record Start(TestIdentifier container, long nanos, Duration cpu) {}

    public BuildLog() {
        this(System.getProperty("build.log"), System.getProperty("build.module", ""));
    }

    BuildLog(@Nullable String file, String module) {
        this.file = file == null ? null : Path.of(file).toAbsolutePath();
        this.module = module;
    }

    /** Only the outermost container of a class is timed: it includes nested classes, and the invocations of a parameterized class. */
    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource) {
            running.putIfAbsent(classOf(test), new Start(test, System.nanoTime(), cpuTime()));
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        append(new BuildSummary.Skip(classOf(test), reason.strip().replaceAll("\\s+", " ")).toLine());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
        }
        String name = classOf(test);
        Start start = running.get(name);
        if (start != null && start.container().equals(test)) {
            running.remove(name);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start.nanos());
            append(new BuildSummary.ClassTime(module, name, elapsed, cpuTime().minus(start.cpu())).toLine());
        }
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** The simple name of the outermost class. A unique ID begins with the engine and that class. */
    private static String classOf(TestIdentifier test) {
        List<Segment> path = test.getUniqueIdObject().getSegments();
        return path.get(Math.min(1, path.size() - 1)).getValue().replaceAll(".*[.$]", "");
    }

    private void append(String line) {
        if (file == null) {
            return;
        }
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
