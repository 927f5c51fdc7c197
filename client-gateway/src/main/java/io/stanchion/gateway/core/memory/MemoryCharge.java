package io.stanchion.gateway.core.memory;

/** The bytes that one holder has reserved in a {@link ClientMemoryQuota}. Not thread-safe. */
public final class MemoryCharge {
    private final ClientMemoryQuota memory;
    private final ClientMemoryQuota.Owner owner;
    private long bytes;

    public MemoryCharge(ClientMemoryQuota memory, ClientMemoryQuota.Owner owner) {
        this.memory = memory;
        this.owner = owner;
    }

    public ClientMemoryQuota.Owner owner() {
        return owner;
    }

    public long poolBytes() {
        return memory.maxBytes();
    }

    public long bytes() {
        return bytes;
    }

    /**
     * Sets the reservation to {@code wanted} bytes in total, 0 or more. Returns false, and changes nothing, if the owner would exceed its
     * share. Shrinking always succeeds.
     */
    public boolean tryResize(long wanted) {
        if (wanted < bytes) {
            memory.release(owner, bytes - wanted);
        } else if (wanted > bytes && !memory.tryTake(owner, wanted - bytes, bytes)) {
            return false;
        }
        bytes = wanted;
        return true;
    }

    void reportEviction() {
        memory.report(owner, "forgot the oldest open request, because too many are unanswered account={} user={}");
    }

    /** Returns all reserved bytes. The charge can be used again afterwards. */
    public void release() {
        tryResize(0);
    }
}
