package io.stanchion.raftsm.budget;

/**
 * The charge for the pending messages of one consumer. They are kept as ranges, so their number costs nothing, and the
 * number of ranges does.
 *
 * <p>New messages are delivered while the consumer is well below its limits. The rest is for acks, because an ack in
 * the middle of a long range splits the range. Any other ack needs no memory.
 */
public final class PendingCharge {
    /** A report of the leader may have all ranges of a consumer, and must fit into a log entry. This also bounds the work of one step. */
    public static final int RANGES_MAX = 32_768;

    /**
     * The number of ranges that are always allowed, because a subscription prepays them. This number does not grow with
     * the members of a group, because the ranges stay when members leave.
     */
    static final int RANGES_PREPAID = 2;

    private final MemoryBudget budget;
    private final BudgetCharge charge;
    private int ranges;

    PendingCharge(MemoryBudget budget, BudgetCharge charge) {
        this.budget = budget;
        this.charge = charge;
    }

    /** @param more negative if there are fewer */
    public void addRanges(int more) {
        ranges += more;
        charge.set(MemoryCost.ofRanges(Math.max(0, ranges - RANGES_PREPAID)));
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
        return spare(RANGES_MAX / 2, share / 4 * quarters - held);
    }

    /** Whether an ack may add a range. */
    public boolean hasRangeForAck() {
        return spare(RANGES_MAX, charge.available(budget.pendingMaxBytes())) > 0;
    }

    private int spare(int rangesMax, long availableBytes) {
        long spare = Math.max(0, RANGES_PREPAID - ranges) + Math.max(0, availableBytes) / MemoryCost.ofRanges(1);
        return (int) Math.max(0, Math.min(rangesMax - ranges, spare));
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
