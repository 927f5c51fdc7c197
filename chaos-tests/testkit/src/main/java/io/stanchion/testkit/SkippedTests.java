package io.stanchion.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends each skipped test and its reason to the file named by the system property {@code skipped.file}. All test JVMs of a build share the
 * file, and the last module prints it. JUnit loads this class as a service.
 */
public final class SkippedTests implements TestExecutionListener {
    private final @Nullable Path file;

    public SkippedTests() {
        this(System.getProperty("skipped.file"));
    }

    SkippedTests(@Nullable String file) {
        this.file = file == null ? null : Path.of(file).toAbsolutePath();
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        if (file == null) {
            return;
        }
        String line = nameOf(test) + ": " + reason.strip().replaceAll("\\s+", " ") + "\n";
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
        }
    }

    private static String nameOf(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource method
                ? method.getJavaClass().getSimpleName() + " " + test.getDisplayName()
                : test.getDisplayName();
    }
}
