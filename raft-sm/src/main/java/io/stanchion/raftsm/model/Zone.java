package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;

/**
 * The totals and the subjects of the runs that begin within {@link #SEQUENCES} sequences, as in the zone map of a column store. With this row, a query
 * counts or skips these runs without reading them, and a purge drops them. The row is deleted with its last message.
 */
final class Zone extends IndexRow {
    static final int SEQUENCES = 8_192;

    private static final char KIND = 'z';

    /** The bounds of its runs, even if these messages are removed. */
    final long first;

    long last;
    long messages;
    long bytes;

    /** How many of the messages are the last ones of their subjects. */
    long latest;

    private final SubjectSummary subjects;

    Zone(IndexSpace space, long first) {
        super(space, key(space, first));
        this.first = first;
        subjects = new SubjectSummary();
    }

    Zone(IndexSpace space, IndexKey key, IndexRowReader value) {
        super(space, key);
        first = value.number();
        last = value.number();
        messages = value.number();
        bytes = value.number();
        latest = value.number();
        subjects = new SubjectSummary(value);
    }

    static IndexKey key(IndexSpace space, long runFirst) {
        return IndexKey.of(space, KIND, runFirst / SEQUENCES);
    }

    /** After the keys of all zones. */
    static IndexKey endKey(IndexSpace space) {
        return IndexKey.of(space, KIND).prefixEnd();
    }

    @Override
    protected void encode(IndexRowWriter value) {
        value.number(first).number(last).number(messages).number(bytes).number(latest);
        subjects.encode(value);
    }

    @Override
    protected int heapBytes() {
        return 96 + subjects.heapBytes();
    }

    boolean hasRun(long runFirst) {
        return runFirst / SEQUENCES == first / SEQUENCES;
    }

    /** In the unit of {@link WorkBudget}. */
    int readingCost() {
        return WorkBudget.ROW + WorkBudget.MESSAGE * subjects.nodes();
    }

    /** Both numbers may be negative. */
    void count(ByteString subject, int moreMessages, int moreLatest) {
        messages += moreMessages;
        latest += moreLatest;
        subjects.count(subject, moreMessages, moreLatest);
    }

    /** The counts are exact if the filter matches either all subjects of a pattern or none. */
    MatchCount matching(SubjectFilter filter) {
        if (filter.isAll()) {
            return new MatchCount(messages, latest, 0);
        }
        MatchCount[] sum = {MatchCount.ZERO};
        subjects.forEach((pattern, isLiteral, ofPattern, latestOfPattern) -> {
            if (isLiteral ? filter.matches(pattern) : filter.mayOverlap(pattern)) {
                long undecided = !isLiteral && sum[0].isExact() && !filter.covers(pattern) ? messages : 0;
                sum[0] = sum[0].plus(new MatchCount(ofPattern, latestOfPattern, undecided));
            }
        });
        return sum[0];
    }
}
