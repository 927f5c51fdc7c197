package io.stanchion.raftsm.delivery.state;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Some messages of one run, with their subjects. Immutable. */
public final class RunMessages implements MessageSet {
    /** The messages of a run with several subjects are selected one by one. */
    private static final int MIXED_MESSAGE_BYTES = 4;

    private final long runFirst;
    private final List<ByteString> subjects;
    private final byte[] subjectOf;
    private final BitSet members;

    /**
     * The arguments are not copied.
     *
     * @param subjectOf for each offset in the run, an index into {@code subjects}
     * @param members the offsets of the messages; at least one
     */
    public RunMessages(long runFirst, List<ByteString> subjects, byte[] subjectOf, BitSet members) {
        this.runFirst = runFirst;
        this.subjects = subjects;
        this.subjectOf = subjectOf;
        this.members = members;
    }

    @Override
    public long first() {
        return runFirst + members.nextSetBit(0);
    }

    @Override
    public long last() {
        return runFirst + members.length() - 1;
    }

    @Override
    public long count(SubjectFilter filter, long from, long to) {
        return select(filter, from, to).cardinality();
    }

    @Override
    public SequenceRanges ranges(SubjectFilter filter, long from, long to) {
        BitSet selected = select(filter, from, to);
        List<Long> pairs = new ArrayList<>();
        int start = selected.nextSetBit(0);
        while (start >= 0) {
            int end = selected.nextClearBit(start);
            pairs.add(runFirst + start);
            pairs.add(end - start - 1L);
            start = selected.nextSetBit(end);
        }
        return SequenceRanges.fromPairs(pairs);
    }

    @Override
    public long matchingBytes() {
        long bytes = subjects.size() > 1 ? (long) MIXED_MESSAGE_BYTES * members.cardinality() : 0;
        for (ByteString subject : subjects) {
            bytes += SUBJECT_BYTES + subject.size();
        }
        return bytes;
    }

    @Override
    public void forEachSubject(Consumer<ByteString> visitor) {
        if (subjects.size() == 1) {
            visitor.accept(subjects.get(0));
            return;
        }
        BitSet visited = new BitSet();
        for (int offset = members.nextSetBit(0); offset >= 0; offset = members.nextSetBit(offset + 1)) {
            if (!visited.get(subjectOf[offset])) {
                visited.set(subjectOf[offset]);
                visitor.accept(subjects.get(subjectOf[offset]));
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RunMessages run
                && runFirst == run.runFirst
                && members.equals(run.members)
                && members.stream()
                        .allMatch(i -> subjects.get(subjectOf[i]).equals(run.subjects.get(run.subjectOf[i])));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(runFirst) ^ members.hashCode();
    }

    private BitSet select(SubjectFilter filter, long from, long to) {
        boolean isAll = filter.isAll();
        BitSet matching = new BitSet();
        for (int i = 0; i < subjects.size(); i++) {
            matching.set(i, isAll || filter.matches(subjects.get(i)));
        }
        BitSet selected = new BitSet();
        if (matching.isEmpty() || from > to || from > last() || to < runFirst) {
            return selected;
        }
        selected.set((int) (Math.max(from, runFirst) - runFirst), (int) (Math.min(to, last()) - runFirst + 1));
        selected.and(members);
        if (matching.cardinality() < subjects.size()) {
            for (int offset = selected.nextSetBit(0); offset >= 0; offset = selected.nextSetBit(offset + 1)) {
                selected.set(offset, matching.get(subjectOf[offset]));
            }
        }
        return selected;
    }
}
