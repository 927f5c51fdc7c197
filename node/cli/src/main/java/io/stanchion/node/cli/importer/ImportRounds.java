package io.stanchion.node.cli.importer;

import io.stanchion.node.cli.importer.LiveImport.End;
import io.stanchion.node.cli.importer.LiveImport.Listener;
import io.stanchion.node.cli.importer.LiveImport.Result;
import io.stanchion.node.oldstore.ImportBatcher;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Repeats the rounds of an import from a running server, also through its outages, until that server is idle and everything is copied. */
abstract class ImportRounds {
    private static final long PAUSE_MILLIS = 400;
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(15);

    final ImportBatcher importBatcher;
    final Listener listener;

    private final Set<String> failing = new TreeSet<>();
    private long usedNanos = System.nanoTime();

    /** Whether everything was complete, and confirmed by the log, after the old server was used last. */
    private boolean isConfirmed;

    ImportRounds(ImportBatcher importBatcher, Listener listener) {
        this.importBatcher = importBatcher;
        this.listener = listener;
    }

    /** Asks the old server what it has. Calls {@link #onUsed} unless the server is idle. */
    abstract void list(End end) throws IOException, InterruptedException;

    /**
     * Returns whether messages are left for the next round.
     *
     * @param mayBeLast whether to ask the log about everything, so that the result says what is stored now
     */
    abstract boolean copy(boolean mayBeLast) throws IOException, InterruptedException;

    /** Whether each channel or stream is complete, or has failed. */
    abstract boolean isSettled();

    abstract List<Result> finish() throws IOException, InterruptedException;

    final List<Result> follow(End end) throws IOException, InterruptedException {
        long answeredNanos = System.nanoTime();
        String outage = "";
        while (true) {
            try {
                list(end);
                if (!outage.isEmpty()) {
                    listener.onWarning("the old server answers again");
                    outage = "";
                }
                boolean isIdle =
                        end != End.NEVER && System.nanoTime() - usedNanos > TimeUnit.SECONDS.toNanos(end.idleSeconds);
                if (isIdle && isConfirmed) {
                    return finish();
                }
                boolean hasMore = copy(isIdle);
                isConfirmed = isIdle && isSettled();
                answeredNanos = System.nanoTime();
                TimeUnit.MILLISECONDS.sleep(hasMore ? 0 : PAUSE_MILLIS);
            } catch (SourceException e) {
                outage = onOutage(e, outage, answeredNanos);
            }
        }
    }

    /** Returns the reason of the outage. */
    private String onOutage(SourceException failure, String reported, long answeredNanos)
            throws IOException, InterruptedException {
        String reason = String.valueOf(failure.getMessage());
        importBatcher.flush();
        onUsed();
        if (System.nanoTime() - answeredNanos > OUTAGE_MAX.toNanos()) {
            throw new IOException(
                    reason + ". Gave up after " + OUTAGE_MAX.toMinutes()
                            + " minutes; repeat the import, which continues where it was",
                    failure);
        } else if (!reason.equals(reported)) {
            listener.onWarning(reason + "; trying again");
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        return reason;
    }

    final void onUsed() {
        usedNanos = System.nanoTime();
        isConfirmed = false;
    }

    final void warnOnce(String name, String failure) {
        if (failure.isEmpty()) {
            failing.remove(name);
        } else if (failing.add(name)) {
            listener.onWarning(name + ": " + failure);
        }
    }
}
