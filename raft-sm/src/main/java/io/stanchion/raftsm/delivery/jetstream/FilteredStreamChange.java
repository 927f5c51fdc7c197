package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.List;

/** A {@link StreamChange} with only the messages that match one filter, and without their subjects. */
record FilteredStreamChange(
        long version,
        long first,
        long last,
        boolean isCleared,
        List<SequenceRanges> stored,
        List<SequenceRanges> removed) {
    private static final int OWN_BYTES = 128;
    private static final int SET_BYTES = 48;

    /** @param position the messages up to it are left out */
    static FilteredStreamChange of(StreamChange change, SubjectFilter filter, long position) {
        return new FilteredStreamChange(
                change.version(),
                change.first(),
                change.last(),
                change.isCleared(),
                select(change.stored(), filter, position),
                select(change.removed(), filter, position));
    }

    private static List<SequenceRanges> select(List<MessageSet> sets, SubjectFilter filter, long position) {
        List<SequenceRanges> selected = new ArrayList<>(0);
        for (MessageSet set : sets) {
            SequenceRanges ranges =
                    set.last() <= position ? SequenceRanges.EMPTY : set.ranges(filter, position + 1, set.last());
            if (ranges.ranges() > 0) {
                selected.add(ranges);
            }
        }
        return List.copyOf(selected);
    }

    long heapBytes() {
        return OWN_BYTES + heapBytes(stored) + heapBytes(removed);
    }

    private static long heapBytes(List<SequenceRanges> sets) {
        return sets.stream()
                .mapToLong(set -> SET_BYTES + 2L * Long.BYTES * set.ranges())
                .sum();
    }
}
