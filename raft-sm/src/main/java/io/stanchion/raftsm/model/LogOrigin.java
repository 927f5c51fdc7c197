package io.stanchion.raftsm.model;

/**
 * Tells the log of this cluster from other logs with the same cluster ID. Apply never depends on it. Times are Unix nanoseconds.
 *
 * @param firstEntryNanos 0 until the first entry is applied. A restore keeps it
 * @param restoredNanos of the last restore from a backup; 0 if there was none
 */
public record LogOrigin(long firstEntryNanos, long restoredNanos) {
    public static final LogOrigin NONE = new LogOrigin(0, 0);

    /** When this Raft group began. The original of a restored cluster may still run, and has another value. */
    public long foundedNanos() {
        return restoredNanos == 0 ? firstEntryNanos : restoredNanos;
    }
}
