package io.stanchion.node.cli.command;

import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.cli.backup.ProgressListener;
import io.stanchion.thread.Threads;
import java.io.PrintWriter;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Prints a line when a step begins, and every few seconds while it lasts. Thread-safe. */
final class ProgressPrinter implements ProgressListener, AutoCloseable {
    private static final long PERIOD_SECONDS = 3;

    private final PrintWriter err;
    private final ScheduledExecutorService timer = Threads.newScheduler("progress");
    private volatile @Nullable Step current;

    private record Step(String name, long bytes, AtomicLong readBytes, long beginNanos) {}

    ProgressPrinter(PrintWriter err) {
        this.err = err;
        timer.scheduleWithFixedDelay(this::print, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public LongConsumer begin(String name, long bytes) {
        Step step = new Step(name, bytes, new AtomicLong(), System.nanoTime());
        current = step;
        err.println(name + (bytes == 0 ? "" : " (" + ChannelTables.size(bytes) + ")"));
        return step.readBytes::addAndGet;
    }

    /** Prints how far the current step has come. */
    void print() {
        Step step = current;
        if (step == null) {
            return;
        }
        if (step.bytes == 0) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - step.beginNanos);
            err.println(step.name + ": " + HumanFormat.duration(millis) + " so far");
        } else {
            long read = step.readBytes.get();
            err.printf(
                    "%s: %s of %s (%d %%)%n",
                    step.name, ChannelTables.size(read), ChannelTables.size(step.bytes), 100 * read / step.bytes);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
