package io.stanchion.raftsm.transport;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Backpressure from a follower's apply thread to the leader. Ratis keeps each appended entry on the heap until it is applied, without a limit.
 * So a follower that applies too slowly delays its confirmations, and the leader stops sending when enough is in flight. Heartbeats are still
 * answered. Thread-safe.
 */
final class ApplyBackpressure {
    private final long bytesMax;
    private final LimitCounters limitCounters;
    private final Object lock = new Object();

    // Guarded by the lock
    private final Deque<Append> unapplied = new ArrayDeque<>();
    private long bytes;
    private CompletableFuture<Void> room = CompletableFuture.completedFuture(null);

    private record Append(long lastIndex, int bytes) {}

    /** @param bytesMax the size of unapplied entries above which confirmations wait */
    ApplyBackpressure(long bytesMax, LimitCounters limitCounters) {
        this.bytesMax = bytesMax;
        this.limitCounters = limitCounters;
    }

    /**
     * Counts entries that were appended. They replace the entries from {@code firstIndex} on.
     *
     * @return completes when the entries may be confirmed
     */
    CompletableFuture<Void> add(long firstIndex, long lastIndex, int entryBytes) {
        synchronized (lock) {
            while (!unapplied.isEmpty() && unapplied.getLast().lastIndex >= firstIndex) {
                bytes -= unapplied.removeLast().bytes;
            }
            unapplied.add(new Append(lastIndex, entryBytes));
            bytes += entryBytes;
            return room;
        }
    }

    /**
     * Holds or releases the confirmations. They wait only for committed entries: an uncommitted entry may need a confirmation before it can be
     * applied.
     */
    void update(long appliedIndex, long committedIndex) {
        CompletableFuture<Void> released;
        synchronized (lock) {
            while (!unapplied.isEmpty() && unapplied.getFirst().lastIndex <= appliedIndex) {
                bytes -= unapplied.removeFirst().bytes;
            }
            if (bytes > bytesMax && appliedIndex < committedIndex) {
                if (room.isDone()) {
                    room = new CompletableFuture<>();
                    limitCounters.record(
                            Limit.UNAPPLIED_ENTRIES,
                            "replication waits until this node has applied {} bytes of entries",
                            bytes);
                }
                return;
            }
            released = room;
        }
        released.complete(null);
    }
}
