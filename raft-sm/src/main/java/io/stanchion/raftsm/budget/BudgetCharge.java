package io.stanchion.raftsm.budget;

/** The bytes that one object costs its owner. Must be closed when the object is deleted, and not be changed afterwards. */
public final class BudgetCharge {
    private final MemoryShares shares;
    private MemoryShares.UserUsage usage;
    private long bytes;

    BudgetCharge(MemoryShares shares, BudgetOwner owner) {
        this.shares = shares;
        this.usage = shares.retain(owner);
    }

    public BudgetOwner owner() {
        return usage.owner;
    }

    public long bytes() {
        return bytes;
    }

    /** Sets the charge, in bytes. Never fails: the caller checks the {@link MemoryBudget} before it raises a charge. */
    public void set(long newBytes) {
        usage.add(newBytes - bytes);
        bytes = newBytes;
    }

    /** Moves this charge to another owner. */
    public void transfer(BudgetOwner owner) {
        MemoryShares.UserUsage former = usage;
        usage = shares.retain(owner);
        usage.add(bytes);
        former.add(-bytes);
        former.release();
    }

    /** Returns how many more bytes the owner may use; negative if the owner exceeds its share. */
    long available(long maxBytes) {
        return usage.available(maxBytes);
    }

    /** All charges of the owner together. */
    long bytesOfOwner() {
        return usage.held();
    }

    public void close() {
        set(0);
        usage.release();
    }
}
