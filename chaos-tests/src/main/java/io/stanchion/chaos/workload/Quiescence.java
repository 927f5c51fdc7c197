package io.stanchion.chaos.workload;

import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.StallRecorder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * No history has had an event for some time: nothing is delivered any more, and nothing expires. Each client waits for this by its own clock,
 * because a stalled client is silent too.
 */
final class Quiescence {
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;
    private final LongSupplier runningNanos;
    private long bytes = -1;
    private long sinceNanos;

    Quiescence(Path directory, LongSupplier runningNanos) {
        this.directory = directory;
        this.runningNanos = runningNanos;
    }

    boolean isReached() {
        long now = size();
        if (now != bytes) {
            bytes = now;
            sinceNanos = runningNanos.getAsLong();
        }
        return runningNanos.getAsLong() - sinceNanos >= QUIET_NANOS;
    }

    private long size() {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> histories = files.filter(file -> file.toString().endsWith(History.SUFFIX))
                    .filter(file -> !file.toString().endsWith(StallRecorder.SUFFIX))
                    .toList();
            long sum = 0;
            for (Path history : histories) {
                sum += Files.size(history);
            }
            return sum;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
