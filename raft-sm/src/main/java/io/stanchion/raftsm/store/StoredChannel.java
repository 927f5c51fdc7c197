package io.stanchion.raftsm.store;

import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a channel that is in memory.
 *
 * <p>Invariant: the runs in memory are the newest of the channel, without gaps, and every older run is in RocksDB. So a reader that does
 * not find a run here finds it in RocksDB, if it looks there afterwards.
 */
final class StoredChannel {
    /**
     * What a run takes in memory besides its records: itself, a ByteString and an array, a node of the skip list and
     * its key, slots in queues. Together that is about 150 bytes, and half as much again where references have 8 bytes.
     * It counts because records may be small: 32 MiB of records of 20 bytes, a run each, once took 423 MiB.
     */
    static final long RUN_OVERHEAD_BYTES = 256;

    private final ConcurrentNavigableMap<Long, PutRun> recent = new ConcurrentSkipListMap<>();

    /** Written by the apply thread, read by any. */
    private volatile long first;

    private volatile long last;

    /** Headers of written runs, in sequence, that trimming and the search by time will want next. */
    private volatile List<Run> readAhead = List.of();

    /** Whether runs may be missing or rewritten, as in a stream. Set before the first one is. */
    private volatile boolean mayHaveHoles;

    /** Messages that are still in their runs, and must not be read. */
    private volatile SequenceRanges hidden = SequenceRanges.EMPTY;

    StoredChannel(long first, long last) {
        this.first = first;
        this.last = last;
    }

    /** Readers see nothing below. */
    long first() {
        return first;
    }

    long last() {
        return last;
    }

    SequenceRanges hidden() {
        return hidden;
    }

    void hide(SequenceRanges deleted) {
        hidden = deleted;
    }

    boolean mayHaveHoles() {
        return mayHaveHoles;
    }

    void allowHoles() {
        mayHaveHoles = true;
    }

    void add(PutRun run) {
        if (first > last || (run.first() > last + 1 && !mayHaveHoles)) {
            first = run.first(); // an imported channel skips the messages that the other store has deleted
        }
        recent.put(run.first(), run);
        last = run.first() + run.count() - 1;
    }

    void trim(long newFirst) {
        first = newFirst;
        Map.Entry<Long, PutRun> oldest = recent.firstEntry();
        while (oldest != null && lastOf(oldest.getValue()) < newFirst) {
            recent.remove(oldest.getKey());
            oldest = recent.firstEntry();
        }
    }

    /** The run is written and may be forgotten. The oldest goes first. */
    void evict(PutRun run) {
        recent.remove(run.first(), run);
    }

    /** The oldest run in memory, or null. */
    @Nullable
    PutRun oldestRecent() {
        Map.Entry<Long, PutRun> oldest = recent.firstEntry();
        return oldest == null ? null : oldest.getValue();
    }

    /** The run in memory that holds this sequence, or null. */
    @Nullable
    PutRun recentAt(long sequence) {
        Map.Entry<Long, PutRun> entry = recent.floorEntry(sequence);
        return entry == null || lastOf(entry.getValue()) < sequence ? null : entry.getValue();
    }

    /** Where the first run in memory after this sequence begins; {@code Long.MAX_VALUE} if there is none. */
    long recentAfter(long sequence) {
        return Objects.requireNonNullElse(recent.higherKey(sequence), Long.MAX_VALUE);
    }

    /** The first run in memory, at or after {@code from}, that is not older than this. */
    @Nullable
    PutRun recentSince(long from, long timestampNanos) {
        Long start = recent.floorKey(from);
        for (PutRun run : (start == null ? recent : recent.tailMap(start)).values()) {
            if (lastOf(run) >= from && run.timestampNanos() >= timestampNanos) {
                return run;
            }
        }
        return null;
    }

    /** The headers kept last, if they begin at or before this sequence and go beyond it; otherwise nothing. */
    List<Run> readAhead(long sequence) {
        List<Run> kept = readAhead;
        return !kept.isEmpty()
                        && kept.get(0).first() <= sequence
                        && kept.get(kept.size() - 1).last() >= sequence
                ? kept
                : List.of();
    }

    void setReadAhead(List<Run> headers) {
        readAhead = headers;
    }

    /** What a run counts against a limit of memory. */
    static long bytesOf(PutRun run) {
        return RUN_OVERHEAD_BYTES + run.records().size();
    }

    static long lastOf(PutRun run) {
        return run.first() + run.count() - 1;
    }
}
