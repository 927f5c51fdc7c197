package io.stanchion.memory;

/**
 * A dynamic threshold: a holder may have {@code factor} times as much of a pool as remains free. So a holder that is alone can have most of the
 * pool, but always leaves room for the next one. For example, with a factor of 3 and 64 MB, the first holder gets 48 MB and the second 12 MB.
 *
 * <p>Apply refuses requests by this rule, so its arithmetic is part of the data format.
 */
public record FairShare(int factor) {
    public boolean allows(long heldBytes, long freeBytes) {
        return heldBytes <= factor * freeBytes;
    }

    /** How many of the free bytes the holder may still take; zero or negative if it has used up its share. */
    public long availableBytes(long heldBytes, long freeBytes) {
        return (factor * freeBytes - heldBytes) / (factor + 1);
    }
}
