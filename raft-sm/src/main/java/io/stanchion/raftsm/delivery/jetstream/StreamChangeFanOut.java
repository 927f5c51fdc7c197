package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The cursors that are told of each change of one stream. That costs the size of the change times the number of filters, and clients choose
 * both. So only a few filters are free, and the others need {@link JetStreamSink#tryMatch time}. A cursor that gets none misses the change, and
 * costs nothing until its next scan begins. Owned by the leader's thread.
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

    /** The newest comes last, and is preferred. So each cursor gets its turn. */
    private final Set<MatchCursor> cursors = new LinkedHashSet<>();

    private long version;

    StreamChangeFanOut(JetStreamSink sink, long version) {
        this.sink = sink;
        this.version = version;
    }

    /** Of the last change. */
    long version() {
        return version;
    }

    void add(MatchCursor cursor) {
        cursors.remove(cursor);
        cursors.add(cursor);
    }

    void remove(MatchCursor cursor) {
        cursors.remove(cursor);
    }

    /** Returns the cursors that have got the change, or have just missed it. */
    List<MatchCursor> onChange(StreamChange change) {
        version = change.version();
        List<MatchCursor> all = List.copyOf(cursors);
        List<MatchCursor> byPriority = new ArrayList<>(all);
        Collections.reverse(byPriority);
        byPriority.sort(SCANNING_FIRST);
        long bytes = matchingBytes(change.stored()) + matchingBytes(change.removed());
        int free = FREE_NANOS_PER_BYTE;
        for (MatchCursor cursor : byPriority) {
            int nanosPerByte = cursor.nanosPerByte();
            String account = cursor.member().owner().account();
            long nanos = NANOS_PER_CURSOR + nanosPerByte * bytes;
            boolean mayFollow = sink.tryFollow(account, SERVING_NANOS + (nanosPerByte <= free ? nanos : 0));
            if (mayFollow && nanosPerByte <= free) {
                free -= nanosPerByte;
                cursor.onChange(change);
            } else if (!mayFollow || !sink.tryMatch(account, nanos, () -> cursor.onChange(change))) {
                cursors.remove(cursor);
                cursor.onMissedChange();
            }
        }
        return all;
    }

    private static long matchingBytes(List<MessageSet> sets) {
        long bytes = 0;
        for (MessageSet set : sets) {
            bytes += set.matchingBytes();
        }
        return bytes;
    }
}
