package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a stream has changed since a scan began, in bounded memory, so that a scan of any length can finish. Owned by the leader's thread.
 *
 * <p>The first changes are kept one by one, because the scan may have seen some of them. Later ones are summarized: their effect on the count,
 * and the lowest removed ranges. The list of the scan is then valid up to the first removal that was forgotten.
 */
final class ChangesDuringScan {
    private static final int RANGE_BYTES = 96;

    /** For each of the two parts. */
    private final long bytesMax;

    private final long selectionEnd;
    private final List<FilteredStreamChange> early = new ArrayList<>();
    private long earlyBytes;

    /** The last sequence of each range, by its first. */
    private final NavigableMap<Long, Long> removed = new TreeMap<>();

    private @Nullable FilteredStreamChange latest;
    private long firstSummarized = Long.MAX_VALUE;
    private long stored;
    private long forgotten;
    private long completeUntil = Long.MAX_VALUE - 1;

    /**
     * @param removals has all removals up to {@code completeUntil}, and lists no stored message
     * @param forgotten the number of other removed messages after the selection
     */
    record Summary(FilteredStreamChange removals, long completeUntil, long stored, long forgotten) {}

    ChangesDuringScan(long bytesMax, long selectionEnd) {
        this.bytesMax = bytesMax / 2;
        this.selectionEnd = selectionEnd;
    }

    /** Returns false if the scan must be repeated. The stream is empty then. */
    boolean tryAdd(FilteredStreamChange change) {
        if (earlyBytes < bytesMax) {
            early.add(change);
            earlyBytes += change.heapBytes();
            return true;
        }
        latest = change;
        firstSummarized = Math.min(firstSummarized, change.version());
        change.stored().forEach(ranges -> stored += ranges.size());
        change.removed().forEach(this::addRemoved);
        return !change.isCleared();
    }

    private void addRemoved(SequenceRanges ranges) {
        for (int i = 0; i < ranges.ranges(); i++) {
            Map.Entry<Long, Long> before = removed.lowerEntry(ranges.first(i));
            long first = before != null && before.getValue() + 1 == ranges.first(i) ? before.getKey() : ranges.first(i);
            removed.put(first, ranges.last(i));
            if ((long) RANGE_BYTES * removed.size() > bytesMax) {
                Map.Entry<Long, Long> highest = removed.pollLastEntry();
                completeUntil = Math.min(completeUntil, highest.getKey() - 1);
                forgotten += Math.max(0, highest.getValue() - Math.max(highest.getKey() - 1, selectionEnd));
            }
        }
    }

    /** Whether the changes after this version can be told from the others. */
    boolean canUpdate(long scannedVersion) {
        return scannedVersion < firstSummarized;
    }

    List<FilteredStreamChange> early() {
        return early;
    }

    /** Null if all changes are {@link #early}. */
    @Nullable
    Summary summary() {
        FilteredStreamChange last = latest;
        if (last == null) {
            return null;
        }
        List<Long> pairs = new ArrayList<>();
        removed.forEach((from, to) -> pairs.addAll(List.of(from, to - from)));
        var removals = new FilteredStreamChange(
                last.version(), last.first(), last.last(), false, List.of(), List.of(SequenceRanges.fromPairs(pairs)));
        return new Summary(removals, completeUntil, stored, forgotten);
    }
}
