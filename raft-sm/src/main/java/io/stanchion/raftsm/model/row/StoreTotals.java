package io.stanchion.raftsm.model.row;

/** The totals of many channels, updated incrementally: summing them after each entry would be too slow. */
public final class StoreTotals {
    private long messages;
    private long bytes;
    private long offloadedBytes;

    void add(long moreMessages, long moreBytes) {
        messages += moreMessages;
        bytes += moreBytes;
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    void addOffloaded(long moreBytes) {
        offloadedBytes += moreBytes;
    }

    /** The part of {@link #bytes} that is in object storage. */
    public long offloadedBytes() {
        return offloadedBytes;
    }
}
