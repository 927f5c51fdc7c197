package io.stanchion.raftsm.budget;

import io.stanchion.proto.command.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides the setting {@code max_memory}. A quarter is for pending messages. A sixteenth is a reserve for sessions, so that a client whose
 * durables fill its share can still connect, to resume or delete them. The rest is for sessions, channels and subscriptions. Not thread-safe.
 */
public final class MemoryBudget {
    /** More than any heap, and small enough to be multiplied. */
    private static final long UNLIMITED = 1L << 50;

    private final MemoryShares objects = new MemoryShares();
    /** Sessions count here, and as objects. */
    private final MemoryShares sessions = new MemoryShares();

    private final MemoryShares pending = new MemoryShares();
    private long maxBytes = UNLIMITED;

    /** @param newMaxBytes 0 is unlimited. Lowering the limit does not evict existing objects */
    public void limit(long newMaxBytes) {
        maxBytes = newMaxBytes == 0 ? UNLIMITED : Math.min(newMaxBytes, UNLIMITED);
    }

    long pendingMaxBytes() {
        return maxBytes / 4;
    }

    private long reserveBytes() {
        return maxBytes / 16;
    }

    private long objectsMaxBytes() {
        return maxBytes - pendingMaxBytes() - reserveBytes();
    }

    /** For a session, a channel, a consumer or a subscription. */
    public BudgetCharge newCharge(BudgetOwner owner) {
        return new BudgetCharge(objects, owner);
    }

    /** Creates the second charge of a session, which counts against the session reserve. */
    public BudgetCharge newReserveCharge(BudgetOwner owner) {
        return new BudgetCharge(sessions, owner);
    }

    public PendingCharge newPendingCharge(BudgetOwner owner) {
        return new PendingCharge(this, new BudgetCharge(pending, owner));
    }

    /**
     * Returns why the owner cannot use {@code bytes} more for channels, consumers and subscriptions, or null if it can.
     */
    public @Nullable Refusal refusal(BudgetOwner owner, long bytes) {
        return objects.refusal(owner, bytes, objectsMaxBytes());
    }

    /** Like {@link #refusal}, for a session, which may also use the reserve. */
    public @Nullable Refusal sessionRefusal(BudgetOwner owner, long bytes) {
        return sessions.refusal(owner, bytes, reserveBytes()) == null ? null : refusal(owner, bytes);
    }

    /** Like {@link #refusal}, for pending messages. */
    public @Nullable Refusal pendingRefusal(BudgetOwner owner, long bytes) {
        return pending.refusal(owner, bytes, pendingMaxBytes());
    }

    /** Whether all sessions, channels and streams belong to these accounts. */
    public boolean hasOnlyAccounts(List<String> names) {
        return objects.hasOnlyAccounts(names);
    }

    /** All charges together. */
    public long bytes() {
        return objects.bytes() + pending.bytes();
    }

    /** @param holdersMax how many of the largest holders to list */
    public MemoryStatus status(int holdersMax) {
        boolean isLimited = maxBytes < UNLIMITED;
        return new MemoryStatus(
                new MemoryStatus.Part(objects.bytes(), isLimited ? objectsMaxBytes() : 0, objects.largest(holdersMax)),
                new MemoryStatus.Part(pending.bytes(), isLimited ? pendingMaxBytes() : 0, pending.largest(holdersMax)));
    }
}
