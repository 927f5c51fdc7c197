package io.stanchion.raftsm.budget;

/**
 * The charge for the pending messages of one consumer. They are kept as ranges, so their number costs nothing, and the
 * number of ranges does.
 *
 * <p>New messages are delivered while the consumer is well below its limits. The rest is for acks, because an ack in
 * the middle of a long range splits the range. Any other ack needs no memory.
 */
public final class PendingCharge {
    /** Unless a consumer is compact, one report or one step may have all its ranges. */
    public static final int RANGES_MAX = 32_768;

    /** Bounds the rare passes over all pages of a compact consumer, however large the heap is. */
    private static final int COMPACT_WEIGHT_MAX = 8_000_000;

    /**
     * The number of ranges that are always allowed, because a subscription prepays them. This number does not grow with
     * the members of a group, because the ranges stay when members leave.
     */
    static final int RANGES_PREPAID = 2;

    private final MemoryBudget budget;
    private final BudgetCharge charge;
    private int ranges;

    /** The part of {@link #ranges} that has pending messages. */
    private int pendingRanges;

    private int compactWeight;
    private boolean isCompact;

    PendingCharge(MemoryBudget budget, BudgetCharge charge) {
        this.budget = budget;
        this.charge = charge;
    }

    /** Marks a consumer whose pending ranges stay encoded, and are reported in parts. Must precede the first range. */
    public void makeCompact() {
        isCompact = true;
    }

    public boolean isCompact() {
        return isCompact;
    }

    /** Charges ranges of pending messages. The numbers are negative if there are fewer. */
    public void addPending(int moreRanges, int moreWeight) {
        compactWeight += isCompact ? moreWeight : 0;
        pendingRanges += isCompact ? 0 : moreRanges;
        addRanges(isCompact ? 0 : moreRanges);
    }

    /** @param more negative if there are fewer */
    public void addRanges(int more) {
        ranges += more;
        charge.set(Math.max(0, unpaidBytes()));
    }

    /** Negative while some of the prepaid memory is free. */
    private long unpaidBytes() {
        int beyondPrepaid = Math.max(0, pendingRanges - RANGES_PREPAID);
        return MemoryCost.ofRanges(ranges - beyondPrepaid - RANGES_PREPAID)
                + MemoryCost.ofPendingRanges(beyondPrepaid)
                + MemoryCost.ofCompactRanges(compactWeight);
    }

    /** How many ranges deliveries may add. They leave a quarter of the owner's share to acks. */
    public int rangesAvailableForDeliveries() {
        return spareWithin(3);
    }

    /** How many ranges a look-ahead may add. It leaves a further quarter to the deliveries of the owner's other consumers. */
    public int rangesAvailableForLookAhead() {
        return spareWithin(2);
    }

    private int spareWithin(int quarters) {
        long held = charge.bytesOfOwner();
        long share = held + charge.available(budget.pendingMaxBytes());
        return spare(RANGES_MAX / 2, COMPACT_WEIGHT_MAX / 2, share / 4 * quarters - held);
    }

    /** Whether an ack may add a range. */
    public boolean hasRangeForAck() {
        return spare(RANGES_MAX, COMPACT_WEIGHT_MAX, charge.available(budget.pendingMaxBytes())) > 0;
    }

    private int spare(int rangesMax, int weightMax, long availableBytes) {
        long spare = (Math.max(0, -unpaidBytes()) + Math.max(0, availableBytes)) / MemoryCost.ofRanges(1);
        return (int) Math.max(0, Math.min(Math.min(rangesMax - ranges, weightMax - compactWeight), spare));
    }

    public BudgetOwner owner() {
        return charge.owner();
    }

    public void transfer(BudgetOwner owner) {
        charge.transfer(owner);
    }

    public void close() {
        charge.close();
    }
}
