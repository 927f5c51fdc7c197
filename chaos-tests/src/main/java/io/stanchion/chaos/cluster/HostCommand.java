package io.stanchion.chaos.cluster;

import io.stanchion.testkit.Signals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs Linux administration tools such as {@code ip}, {@code mount} and {@code perl}. */
public final class HostCommand {
    private static final long LIMIT_SECONDS = 60;

    private HostCommand() {}

    /** Returns the tool's output. If the tool fails, throws with its error message. */
    public static String run(String... command) {
        Result result = answerOf(command);
        if (result.status != 0) {
            throw new ClusterException(String.join(" ", command) + ": " + result.text);
        }
        return result.text;
    }

    /** Returns the tool's output; empty if the tool fails. */
    public static Optional<String> tryRun(String... command) {
        try {
            return Optional.of(run(command));
        } catch (ClusterException e) {
            return Optional.empty();
        }
    }

    /** Returns the tool's error message; empty if the tool succeeds. */
    public static Optional<String> failureOf(String... command) {
        try {
            run(command);
            return Optional.empty();
        } catch (ClusterException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Sends a signal such as {@code STOP}. */
    public static void signal(String name, List<Long> pids) {
        run(Signals.command(name, pids));
    }

    private static Result answerOf(String... command) {
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (!Await.tryBlocking(Duration.ofSeconds(LIMIT_SECONDS), process::waitFor)) {
                process.destroyForcibly();
                throw new ClusterException(String.join(" ", command) + ": still running after " + LIMIT_SECONDS + " s");
            }
            return new Result(process.exitValue(), text);
        } catch (IOException e) {
            throw new ClusterException(command[0] + " cannot be run: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(String.join(" ", command) + ": interrupted", e);
        }
    }

    private record Result(int status, String text) {}
}
