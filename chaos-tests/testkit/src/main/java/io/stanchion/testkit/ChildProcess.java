package io.stanchion.testkit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A process that a test has started. Standard output and standard error are captured together. Used by one thread. */
public final class ChildProcess implements AutoCloseable {
    private final Path output = Files.createTempFile("stanchion-test-", ".out");
    private final Process process;

    public ChildProcess(ProcessBuilder command) throws IOException {
        process = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Runs a command and returns its output. Fails the test unless the exit status is 0. */
    public static String run(ProcessBuilder command) throws IOException, InterruptedException {
        try (ChildProcess child = new ChildProcess(command)) {
            return child.awaitExit(0, Timeouts.TIMEOUT);
        }
    }

    /** Returns the whole output. Fails the test unless the process exits with that status in time. */
    public String awaitExit(int status, Duration timeout) throws IOException, InterruptedException {
        boolean hasExited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        String text = output();
        assertTrue(hasExited, "still running after " + timeout.toSeconds() + " s:\n" + text);
        assertEquals(status, process.exitValue(), text);
        return text;
    }

    /** Returns the output as soon as it contains that text. Fails the test if the process exits without printing it. */
    public String awaitOutput(String expected) throws IOException {
        return awaitOutput(expected, Timeouts.TIMEOUT);
    }

    /** As {@link #awaitOutput(String)}, with another timeout. */
    public String awaitOutput(String expected, Duration timeout) throws IOException {
        await(expected).atMost(timeout).until(this::output, soFar -> soFar.contains(expected) || !process.isAlive());
        String text = output();
        assertTrue(text.contains(expected), text);
        return text;
    }

    /** The output so far. */
    public String output() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Sends SIGTERM and waits for the exit. SIGKILL follows after the timeout. */
    @Override
    public void close() throws IOException, InterruptedException {
        process.destroy();
        try {
            process.waitFor(Timeouts.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }
}
