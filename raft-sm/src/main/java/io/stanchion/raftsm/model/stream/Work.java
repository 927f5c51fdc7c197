package io.stanchion.raftsm.model.stream;

import com.google.protobuf.ByteString;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Limits how much one entry, or one step of a reader, does in the index, so that neither blocks apply for long. It counts rows and messages,
 * never cache misses or time, so all replicas stop at the same point.
 */
public final class Work {
    /** The result of a query that has run out of work. */
    public static final long UNFINISHED = -1;

    // The costs are relative to looking at one message in memory.
    static final int MESSAGE = 1;
    static final int SCANNED_ROW = 8;
    static final int ROW = 64;

    /** Asking this many consumers about a message costs as much as looking at it. So does matching this many bytes with a filter. */
    static final int CONSUMERS_PER_MESSAGE = 16;

    private static final int MATCHED_BYTES_PER_MESSAGE = 32;

    /** Each filter costs this many bytes besides those of the subject. */
    private static final int FILTER_BYTES = 16;

    private static final long ENTRY_ROWS = 2_000;
    private static final long STEP_ROWS = 128;

    private long left;
    private BooleanSupplier isInterrupted = () -> false;

    private Work(long left) {
        this.left = left;
    }

    /** For all commands of an entry together. Apply decides by this number, so changing it needs a new feature level. */
    static Work ofEntry() {
        return new Work(ENTRY_ROWS * ROW);
    }

    /** For a reader that blocks apply. */
    public static Work step() {
        return new Work(STEP_ROWS * ROW);
    }

    /** For a reader with a read view. */
    public static Work unlimited() {
        return new Work(Long.MAX_VALUE);
    }

    /** For a reader with a read view, on a thread that others wait for. Its query throws a {@link CancellationException} when the condition holds. */
    public static Work until(BooleanSupplier isInterrupted) {
        Work work = unlimited();
        work.isInterrupted = isInterrupted;
        return work;
    }

    /** See {@link #until}. */
    public void checkInterrupted() {
        if (isInterrupted.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    /** The cost of matching a subject with this many filters. */
    static long ofMatching(ByteString subject, int filters) {
        return (long) filters * (FILTER_BYTES + subject.size()) / MATCHED_BYTES_PER_MESSAGE;
    }

    boolean isLeft() {
        return left > 0;
    }

    void spend(long cost) {
        left -= cost;
    }

    /** Allows more work, also if earlier commands have spent more than there was. */
    void grant(long more) {
        left = Math.max(0, left) + more;
    }
}
