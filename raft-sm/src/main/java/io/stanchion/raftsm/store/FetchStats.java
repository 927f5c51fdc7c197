package io.stanchion.raftsm.store;

/**
 * The reads of a node from tiered storage, since its database was opened.
 *
 * @param waitMillis the longest present wait of a reader; 0 below a second
 */
public record FetchStats(long blocks, long bytes, long failures, long cachedBytes, long waitMillis) {
    public static final FetchStats NONE = new FetchStats(0, 0, 0, 0, 0);
}
