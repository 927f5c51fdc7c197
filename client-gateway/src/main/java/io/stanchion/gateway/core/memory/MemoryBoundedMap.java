package io.stanchion.gateway.core.memory;

import io.stanchion.gateway.core.Subject;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A map whose keys a client chooses, and whose memory is charged to that client. When the map is full or its share is used up, the oldest
 * entries are evicted. Memory is charged in blocks, so most changes take no lock. Not thread-safe.
 */
public final class MemoryBoundedMap<V> {
    /** Not charged, so that a client can answer its heartbeats even when others have taken all memory. */
    public static final int FREE_BYTES = 512;

    private static final int BLOCK_BYTES = 2048;

    /** An entry of the map, and its part of the table. */
    private static final int ENTRY_BYTES = 72;

    private final Map<Subject, V> entries = new ShrinkingMap<>();
    private final int sizeMax;
    private final ToIntFunction<V> valueBytes;
    private @Nullable MemoryCharge charge;
    private long usedBytes;

    /**
     * The map holds {@link #FREE_BYTES} at most until {@link #reset} gives it a charge.
     *
     * @param sizeMax maximum number of entries, at least 1
     * @param valueBytes the heap that a value takes; must not change while the value is in the map
     */
    public MemoryBoundedMap(int sizeMax, ToIntFunction<V> valueBytes) {
        this.sizeMax = sizeMax;
        this.valueBytes = valueBytes;
    }

    /**
     * Removes all entries, and sets the owner that is charged from now on.
     *
     * @param changed null limits the map to {@link #FREE_BYTES}
     */
    public void reset(@Nullable MemoryCharge changed) {
        clear();
        charge = changed;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public void clear() {
        entries.clear();
        usedBytes = 0;
        if (charge != null) {
            charge.release();
        }
    }

    /** Returns null if the entry was never added, or was evicted. */
    public @Nullable V get(Subject key) {
        return entries.get(key);
    }

    /** The entry becomes the newest one. It is dropped if it does not fit into the empty map. */
    public void put(Subject key, V value) {
        remove(key);
        int bytes = bytesOf(key, value);
        while (entries.size() >= sizeMax || !tryCover(usedBytes + bytes)) {
            if (entries.isEmpty()) {
                return;
            }
            remove(oldest().getKey());
        }
        entries.put(key, value);
        usedBytes += bytes;
    }

    /** As {@link #put}, for a map whose evictions lose replies or measurements. A lack of memory is always reported; this also reports too many entries. */
    public void putReportingEviction(Subject key, V value) {
        if (entries.size() >= sizeMax && charge != null && !entries.containsKey(key)) {
            charge.reportEviction();
        }
        put(key, value);
    }

    public @Nullable V remove(Subject key) {
        V removed = entries.remove(key);
        if (removed != null) {
            usedBytes -= bytesOf(key, removed);
            if (charge != null && charge.bytes() > usedBytes + 2 * BLOCK_BYTES) {
                charge.tryResize(usedBytes + BLOCK_BYTES);
            }
        }
        return removed;
    }

    /** Removes entries, the oldest first, until one is not expired. */
    public void removeOldestWhile(Predicate<V> isExpired) {
        while (!entries.isEmpty() && isExpired.test(oldest().getValue())) {
            remove(oldest().getKey());
        }
    }

    private Map.Entry<Subject, V> oldest() {
        return entries.entrySet().iterator().next();
    }

    private int bytesOf(Subject key, V value) {
        return ENTRY_BYTES + key.heapBytes() + valueBytes.applyAsInt(value);
    }

    private boolean tryCover(long bytes) {
        long charged = bytes - FREE_BYTES;
        return charged <= 0
                || (charge != null && (charged <= charge.bytes() || charge.tryResize(charged + BLOCK_BYTES)));
    }
}
