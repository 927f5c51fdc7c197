package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The blocks that were fetched from object storage. The least recently used block is evicted first, but an account that has half of the
 * cache evicts its own blocks. Thread-safe.
 */
final class BlockCache {
    /** The least that a block counts. It bounds the number of entries, so they can be scanned. */
    private static final long ENTRY_BYTES_MIN = 64 << 10;

    private final long bytesMax;

    // Guarded by this.
    private final TreeMap<ReadCache.Key, Entry> entries = new TreeMap<>();
    private long uses;

    /** Also read without the lock, so that a node without tiered storage never takes the lock. */
    private volatile long bytes;

    /** A decoded block. */
    static final class Entry {
        final ObjectBlock block;

        /** The next few blocks of the channel. */
        final List<ObjectBlock> following;

        // Who has asked for the block first.
        final String account;
        final Object user;

        private final List<PutRun> runs;
        private final long[] lasts;
        private final long bytes;
        private final AtomicBoolean isRead = new AtomicBoolean();
        private long lastUse;

        Entry(ObjectBlock block, List<PutRun> runs, List<ObjectBlock> following, String account, Object user) {
            this.block = block;
            this.runs = runs;
            this.following = following;
            this.account = account;
            this.user = user;
            lasts = runs.stream().mapToLong(StoredChannel::lastOf).toArray();
            bytes = Math.max(
                    ENTRY_BYTES_MIN,
                    runs.stream().mapToLong(StoredChannel::bytesOf).sum());
        }

        /** The run that holds this sequence of the block, or a hole. */
        PutRun at(long sequence) {
            int found = Arrays.binarySearch(lasts, sequence);
            int index = found < 0 ? -found - 1 : found;
            long next = index < runs.size() ? runs.get(index).first() : block.last() + 1;
            return next <= sequence ? runs.get(index) : RunStore.hole(block.channelId(), sequence, next);
        }

        /** Returns true for the first read. */
        boolean markRead() {
            return !isRead.getAndSet(true);
        }
    }

    BlockCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes;
    }

    @Nullable
    Entry at(long channelId, long sequence) {
        if (bytes == 0) {
            return null;
        }
        synchronized (this) {
            Entry entry = floor(channelId, sequence);
            if (entry == null || entry.block.last() < sequence) {
                return null;
            }
            entry.lastUse = ++uses;
            return entry;
        }
    }

    private @Nullable Entry floor(long channelId, long sequence) {
        Map.Entry<ReadCache.Key, Entry> found = entries.floorEntry(new ReadCache.Key(channelId, sequence));
        return found == null || found.getKey().channelId() != channelId ? null : found.getValue();
    }

    synchronized boolean has(ObjectBlock block) {
        return entries.containsKey(keyOf(block));
    }

    /** True if the previous block was read, too. Unread blocks are limited, or many readers would evict each other's blocks before their use. */
    synchronized boolean shouldReadAhead(Entry entry) {
        Entry previous = floor(entry.block.channelId(), entry.block.first() - 1);
        return previous != null
                && previous.isRead.get()
                && previous.following.indexOf(entry.block) == 0
                && bytesOf(each -> !each.isRead.get() && each.account.equals(entry.account)) < bytesMax / 4;
    }

    synchronized void add(Entry entry) {
        if (has(entry.block)) {
            return;
        }
        long total = bytes + entry.bytes;
        Predicate<Entry> isOwn = each -> each.account.equals(entry.account);
        while (total > bytesMax && !entries.isEmpty()) {
            boolean isAboveShare = bytesOf(isOwn) >= bytesMax / 2;
            Entry victim = entries.values().stream()
                    .filter(each -> !isAboveShare || isOwn.test(each))
                    .min(Comparator.comparingLong(each -> each.lastUse))
                    .orElseThrow();
            entries.remove(keyOf(victim.block));
            total -= victim.bytes;
        }
        entry.lastUse = ++uses;
        entries.put(keyOf(entry.block), entry);
        bytes = total;
    }

    private long bytesOf(Predicate<Entry> which) {
        return entries.values().stream()
                .filter(which)
                .mapToLong(each -> each.bytes)
                .sum();
    }

    private static ReadCache.Key keyOf(ObjectBlock block) {
        return new ReadCache.Key(block.channelId(), block.first());
    }
}
