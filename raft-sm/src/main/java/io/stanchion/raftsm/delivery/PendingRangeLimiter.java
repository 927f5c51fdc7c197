package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import java.util.List;

/** Keeps the number of pending ranges of one consumer within its {@link PendingCharge}, however many messages its windows allow. */
public final class PendingRangeLimiter {
    /** A queue group gets messages one by one, round robin. A larger backlog is distributed in this many runs. */
    private static final int RUNS_MAX = 1_024;

    public final PendingCharge charge;

    private final Runnable onPaused;
    private boolean isPaused;

    PendingRangeLimiter(PendingCharge charge, Runnable onPaused) {
        this.onPaused = onPaused;
        this.charge = charge;
    }

    /** How many ranges deliveries may add. */
    public int available() {
        return charge.rangesAvailableForDeliveries();
    }

    /** Whether a range is {@link #available}. Reports the start of a pause. */
    public boolean checkRoomForDelivery() {
        boolean wasPaused = isPaused;
        isPaused = available() <= 0;
        if (isPaused && !wasPaused) {
            onPaused.run();
        }
        return !isPaused;
    }

    /** Whether there is memory for an ack that adds a range. */
    public boolean maySplit() {
        return charge.hasRangeForAck();
    }

    /** How many of these messages one member gets in a row, so that distributing them takes bounded memory and time. */
    long runLength(long messages) {
        return runLength(messages, available());
    }

    /** The same for messages that are pending. */
    long runLengthOfPending(List<PendingMessages.Range> ranges) {
        return runLength(size(ranges), available());
    }

    /** The same for messages that were taken from a member. They need their ranges again. */
    long runLengthOfReassigned(List<PendingMessages.Range> ranges) {
        return runLength(size(ranges), available() - ranges.size());
    }

    /** Without a range to spare, a run is so long that no range is cut. */
    private static long runLength(long messages, int spare) {
        return spare <= 0 ? messages : (messages - 1) / Math.min(RUNS_MAX, spare) + 1;
    }

    private static long size(List<PendingMessages.Range> ranges) {
        return ranges.stream().mapToLong(PendingMessages.Range::size).sum();
    }
}
