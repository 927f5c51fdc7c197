package io.stanchion.raftsm.tier;

import java.util.concurrent.atomic.AtomicLong;

/** The numbers of tiered storage on one node. Thread-safe. */
public final class TierMetrics {
    public final AtomicLong localBytes = new AtomicLong();
    public final AtomicLong offloadedBytes = new AtomicLong();
    public final AtomicLong uploadedObjects = new AtomicLong();
    public final AtomicLong uploadedBytes = new AtomicLong();
    public final AtomicLong uploadFailures = new AtomicLong();
    public final AtomicLong deletedObjects = new AtomicLong();
    public final AtomicLong collectionFailures = new AtomicLong();
    private volatile Inventory inventory = Inventory.NONE;

    /**
     * The recorded objects at the last collection of this leader.
     *
     * @param inherited written by a cluster from whose backup this one was restored
     * @param missing not in the object store, although they have stored messages
     */
    public record Inventory(long objects, long bytes, long inherited, long missing) {
        public static final Inventory NONE = new Inventory(0, 0, 0, 0);
    }

    public Inventory inventory() {
        return inventory;
    }

    public void setInventory(Inventory found) {
        inventory = found;
    }
}
