package io.stanchion.raftsm.budget;

import java.util.List;

/**
 * The use of the memory budget at one moment, for monitoring.
 *
 * @param objects sessions, channels and subscriptions
 * @param pending messages that are delivered and not acknowledged
 */
public record MemoryStatus(Part objects, Part pending) {
    public static final MemoryStatus NONE = new MemoryStatus(new Part(0, 0, List.of()), new Part(0, 0, List.of()));

    /**
     * @param maxBytes 0 is unlimited
     * @param largestOwners the owners that hold most, the largest first
     */
    public record Part(long bytes, long maxBytes, List<Holder> largestOwners) {}

    public record Holder(BudgetOwner owner, long bytes) {}
}
