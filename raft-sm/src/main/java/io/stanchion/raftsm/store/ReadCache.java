package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches runs that were preloaded, or read from disk and used in part: a subscriber with a small window reads the same run many times.
 * Thread-safe. The oldest run is evicted first.
 */
final class ReadCache {
    record Key(long channelId, long first) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingLong(Key::channelId).thenComparingLong(Key::first);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final long bytesMax;
    private final Object lock = new Object();
    private final TreeMap<Key, PutRun> runs = new TreeMap<>();
    private final ArrayDeque<Key> order = new ArrayDeque<>();
    private long bytes;

    ReadCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Nullable
    PutRun at(long channelId, long sequence) {
        synchronized (lock) {
            Map.Entry<Key, PutRun> entry = runs.floorEntry(new Key(channelId, sequence));
            return entry != null
                            && entry.getKey().channelId == channelId
                            && StoredChannel.lastOf(entry.getValue()) >= sequence
                    ? entry.getValue()
                    : null;
        }
    }

    void add(PutRun run) {
        Key key = new Key(run.channelId(), run.first());
        synchronized (lock) {
            if (StoredChannel.bytesOf(run) <= bytesMax && runs.putIfAbsent(key, run) == null) {
                order.add(key);
                bytes += StoredChannel.bytesOf(run);
            }
            while (bytes > bytesMax) {
                PutRun oldest = runs.remove(order.remove());
                bytes -= oldest == null ? 0 : StoredChannel.bytesOf(oldest);
            }
        }
    }
}
