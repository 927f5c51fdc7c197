package io.stanchion.raftsm.model;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Limits how much one batch, or one step of a reader, does in the index, so that neither blocks apply for long. It counts rows and messages,
 * never cache misses or time, so all replicas stop at the same point.
 */
public final class WorkBudget {
    /** The result of a query that has run out of work. */
    public static final long UNFINISHED = -1;

    // The costs are relative to looking at one message in memory.
    static final int MESSAGE = 1;
    static final int SCANNED_ROW = 8;
    static final int ROW = 64;

    /** Asking this many consumers about a message costs as much as looking at it. */
    static final int CONSUMERS_PER_MESSAGE = 16;

    /** Reading a subject from the index, or rewriting a run, costs as much as looking at a message for this many bytes. */
    static final int STORED_BYTES_PER_MESSAGE = 64;

    /** Decoding a subject of a run, and matching it with a filter. */
    private static final int WALKED_SUBJECT = 16;

    /** What a backward seek costs more than a row. */
    private static final int BACKWARD_SEEK = 3 * ROW;

    private static final long ENTRY_ROWS = 2_000;
    private static final long STEP_ROWS = 128;
    private static final int STEP_COMPARISONS = 8;

    private final boolean isShare;
    private boolean hasRunOut;
    private long left;
    private long reserved;
    private BooleanSupplier isInterrupted = () -> false;

    private WorkBudget(long left) {
        this(left, false);
    }

    private WorkBudget(long left, boolean isShare) {
        this.isShare = isShare;
        this.left = left;
    }

    /** For the commands of one account in a batch, or for a part of a tick. Apply decides by these costs, so they are part of the data format. */
    static WorkBudget ofShare(int parts) {
        return new WorkBudget(ENTRY_ROWS * ROW / parts, true);
    }

    /** For a task that the messages of one command pay for. */
    static WorkBudget ofCommand(long work) {
        return new WorkBudget(work, true);
    }

    /** For a reader that blocks apply. */
    public static WorkBudget step() {
        return new WorkBudget(STEP_ROWS * ROW);
    }

    /** As {@link #step()}, with fewer rows if each subject must be compared with many patterns. */
    static WorkBudget step(SubjectFilter filter) {
        return new WorkBudget(STEP_ROWS * ROW / (1 + filter.comparisons() / STEP_COMPARISONS));
    }

    /** For a reader with a read view. */
    public static WorkBudget unlimited() {
        return new WorkBudget(Long.MAX_VALUE);
    }

    /** For a reader with a read view, on a thread that others wait for. Its query throws a {@link CancellationException} when the condition holds. */
    public static WorkBudget until(BooleanSupplier isInterrupted) {
        WorkBudget work = unlimited();
        work.isInterrupted = isInterrupted;
        return work;
    }

    /** See {@link #until}. */
    public void checkInterrupted() {
        if (isInterrupted.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    public boolean isLeft() {
        return left > 0;
    }

    long left() {
        return left;
    }

    /**
     * Lets a task use a part of the work, and returns whether that part was enough. A task that runs out costs exactly its part. So replicas agree even if
     * the task reads its rows in different orders.
     */
    boolean attempt(long workMax, Consumer<WorkBudget> task) {
        long allowed = isShareUsedUp() ? 0 : Math.min(workMax, left);
        if (allowed <= 0) {
            return false;
        }
        WorkBudget part = new WorkBudget(allowed, isShare);
        part.isInterrupted = isInterrupted;
        task.accept(part);
        spend(allowed - Math.max(0, part.left));
        return part.isLeft();
    }

    /** Lets an {@link #attempt} fail. */
    void giveUp() {
        left = 0;
    }

    /** Withholds work until {@link #releaseReserve}. */
    void reserve(long cost) {
        left -= cost;
        reserved += cost;
    }

    void releaseReserve() {
        left += reserved;
        reserved = 0;
    }

    /** For examining a run in a {@link RunSearch}. */
    void spendOnRun(RunManifest run, Order order) {
        spend(ROW + (isShare ? (long) MESSAGE * run.length() : run.length() / SCANNED_ROW));
        spendOnWalk(run, order);
    }

    void spend(long cost) {
        left -= cost;
        hasRunOut |= left + reserved <= 0;
    }

    void spendOnStored(long bytes) {
        spend(isShare ? bytes / STORED_BYTES_PER_MESSAGE : 0);
    }

    /** For moving from a run to the next one in a search, besides its row and its messages. */
    void spendOnWalk(RunManifest run, Order order) {
        if (isShare) {
            spend((long) WALKED_SUBJECT * run.subjectCount() + (order == Order.DESCENDING ? BACKWARD_SEEK : 0));
        }
    }

    /** Whether a share was used up in this batch. What was granted since then pays for single rows, and not for a whole page or run. */
    boolean isShareUsedUp() {
        return isShare && hasRunOut;
    }

    /** Allows more work, also if earlier commands have spent more than there was. */
    void grant(long more) {
        left = Math.max(0, left) + more;
    }
}
