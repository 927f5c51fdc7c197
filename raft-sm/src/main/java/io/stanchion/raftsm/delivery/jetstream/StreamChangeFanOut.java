package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilterIndex;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Passes each change of one stream to the cursors that it may concern, which an index of their filters finds. The other cursors cost nothing,
 * and read the {@link #bounds} when they are used again. Owned by the leader's thread.
 *
 * <p>A change costs its size times the number of the filters that were found, and clients choose both. So only a few filters are free, and the
 * others need {@link JetStreamSink#tryMatch time}. A cursor that gets none misses the change, and costs nothing until its next scan begins.
 */
final class StreamChangeFanOut {
    /** In the unit of {@link MatchCursor#nanosPerByte}. It costs about as much as applying the change. */
    private static final int FREE_NANOS_PER_BYTE = 32;

    private static final int NANOS_PER_CURSOR = 300;

    /** After a change, the consumer of each cursor checks whether it needs a turn. */
    private static final int SERVING_NANOS = 2_000;

    /** Running scans are the most work to repeat. */
    private static final Comparator<MatchCursor> SCANNING_FIRST = Comparator.comparing(cursor -> !cursor.isScanning());

    private final JetStreamSink sink;
    private final ConsumerIsolation isolation;

    /** Numbered in the order in which they were added. The newest is preferred, so each cursor gets its turn. */
    private final Map<MatchCursor, Long> cursors = new LinkedHashMap<>();

    private final SubjectFilterIndex<MatchCursor> byFilter = new SubjectFilterIndex<>();

    /** The cursors that may {@link MatchCursor#needsAllChanges need all changes}. */
    private final Set<MatchCursor> unfiltered = new LinkedHashSet<>();

    private Bounds bounds;
    private long lastNumber;
    private long version;

    /** The first and the last sequence of one version of the stream. */
    record Bounds(long version, long first, long last) {}

    StreamChangeFanOut(JetStreamSink sink, ConsumerIsolation isolation, long version) {
        this.isolation = isolation;
        this.sink = sink;
        this.version = version;
        bounds = new Bounds(version, 0, 0);
    }

    /** Of the last change. */
    long version() {
        return version;
    }

    /** After the last change that all concerned cursors have got. The sequences are 0 before the first change. */
    Bounds bounds() {
        return bounds;
    }

    /** Must be called again when the cursor begins to need all changes. Its filter must not change until it is removed. */
    void add(MatchCursor cursor) {
        if (cursors.remove(cursor) == null) {
            byFilter.add(cursor.filter(), cursor);
        }
        cursors.put(cursor, ++lastNumber);
        unfiltered.add(cursor);
    }

    void remove(MatchCursor cursor) {
        cursors.remove(cursor);
        byFilter.remove(cursor.filter(), cursor);
        unfiltered.remove(cursor);
    }

    /** Returns the cursors that have got the change, or have just missed it. */
    List<MatchCursor> onChange(StreamChange change) {
        version = change.version();
        List<MatchCursor> all = concernedBy(change);
        List<MatchCursor> byPriority = new ArrayList<>(all);
        Collections.reverse(byPriority);
        byPriority.sort(SCANNING_FIRST);
        long bytes = matchingBytes(change.stored()) + matchingBytes(change.removed());
        int free = FREE_NANOS_PER_BYTE;
        for (MatchCursor cursor : byPriority) {
            try {
                cursor.catchUp();
                int nanosPerByte = cursor.nanosPerByte();
                String account = cursor.member().owner().account();
                long nanos = NANOS_PER_CURSOR + nanosPerByte * bytes;
                boolean mayFollow = sink.tryFollow(account, SERVING_NANOS + (nanosPerByte <= free ? nanos : 0));
                if (mayFollow && nanosPerByte <= free) {
                    free -= nanosPerByte;
                    cursor.onChange(change);
                } else if (!mayFollow || !sink.tryMatch(account, nanos, () -> cursor.onChange(change))) {
                    remove(cursor);
                    cursor.onMissedChange();
                }
            } catch (RuntimeException e) {
                remove(cursor);
                isolation.suspend(cursor.member().id(), e);
            }
        }
        bounds = new Bounds(version, change.first(), change.last());
        return all;
    }

    /** The newest comes last. */
    private List<MatchCursor> concernedBy(StreamChange change) {
        if (change.isTruncated() || !byFilter.isSelective()) {
            return List.copyOf(cursors.keySet());
        }
        unfiltered.removeIf(cursor -> !cursor.needsAllChanges());
        Set<MatchCursor> found = new LinkedHashSet<>(unfiltered);
        IdentityHashMap<Collection<MatchCursor>, Boolean> visited = new IdentityHashMap<>();
        Consumer<Collection<MatchCursor>> collect = bucket -> {
            if (visited.put(bucket, true) == null) {
                found.addAll(bucket);
            }
        };
        for (List<MessageSet> sets : List.of(change.stored(), change.removed())) {
            for (int i = 0; i < sets.size() && found.size() < cursors.size(); i++) {
                sets.get(i).forEachSubject(subject -> byFilter.forEachBucket(subject, collect));
            }
        }
        List<MatchCursor> sorted = new ArrayList<>(found);
        sorted.sort(Comparator.comparingLong(cursor -> Objects.requireNonNull(cursors.get(cursor))));
        return sorted;
    }

    private static long matchingBytes(List<MessageSet> sets) {
        long bytes = 0;
        for (MessageSet set : sets) {
            bytes += set.matchingBytes();
        }
        return bytes;
    }
}
