package io.stanchion.raftsm.delivery.state;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import java.util.function.Consumer;

/** All of {@code first..last}, with one subject. */
public record MessageRange(ByteString subject, long first, long last) implements MessageSet {
    @Override
    public long count(SubjectFilter filter, long from, long to) {
        return filter.matches(subject) ? Math.max(0, Math.min(to, last) - Math.max(from, first) + 1) : 0;
    }

    @Override
    public SequenceRanges ranges(SubjectFilter filter, long from, long to) {
        return count(filter, from, to) == 0
                ? SequenceRanges.EMPTY
                : SequenceRanges.of(Math.max(from, first), Math.min(to, last));
    }

    @Override
    public long matchingBytes() {
        return (long) SUBJECT_BYTES + subject.size();
    }

    @Override
    public void forEachSubject(Consumer<ByteString> visitor) {
        visitor.accept(subject);
    }
}
