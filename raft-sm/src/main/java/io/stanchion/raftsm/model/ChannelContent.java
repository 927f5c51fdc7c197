package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.stream.ContentRow;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChannelMessageStats;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The messages of a channel of NATS Streaming at one moment. They have one subject and few holes, so they need no index. Any thread may use
 * it, except for {@link #firstSince}.
 */
final class ChannelContent extends StreamContent {
    private final ChannelMessageStats stored;
    private final ByteString subject;
    private final SequenceRanges deleted;

    ChannelContent(StreamRowCache index, ContentRow row, ChannelMessageStats stored, ByteString subject) {
        super(index, row, stored::clockSteps);
        this.stored = stored;
        this.subject = subject;
        deleted = stored.deleted();
        first = stored.first();
        last = stored.last();
        messages = stored.count();
        bytes = stored.bytes();
        subjects = Math.min(1, messages);
    }

    @Override
    public StreamContent readView(IndexStore written) {
        return this;
    }

    @Override
    public boolean contains(long sequence) {
        return sequence >= first && sequence <= last && !deleted.encloses(sequence, sequence);
    }

    @Override
    public long firstSince(long timestampNanos) {
        return deleted.nextAbsent(stored.firstSince(timestampNanos));
    }

    @Override
    public FilterMatches matches(SubjectFilter filter, long from, long to, int messagesMax, WorkBudget work) {
        long start = deleted.nextAbsent(Math.max(from, first));
        long end = Math.min(to, last);
        if (start > end || !filter.matches(subject)) {
            return new FilterMatches(SequenceRanges.EMPTY, Math.max(end, from - 1));
        }
        long until = Math.min(end, start + messagesMax - 1);
        return new FilterMatches(deleted.complement(start, until), until);
    }

    @Override
    public long count(SubjectFilter filter, long from, WorkBudget work) {
        long start = Math.max(from, first);
        return filter.matches(subject)
                ? Math.max(0, last - start + 1) - deleted.from(start).size()
                : 0;
    }

    @Override
    public long estimateCount(ByteString wanted) {
        return wanted.equals(subject) ? messages : 0;
    }

    @Override
    public long lastOf(SubjectFilter filter, WorkBudget work) {
        return lastUpTo(filter, last, work);
    }

    @Override
    public long lastUpTo(SubjectFilter filter, long to, WorkBudget work) {
        long end = Math.min(to, last);
        if (messages == 0 || end < first || !filter.matches(subject)) {
            return 0;
        }
        return contains(end) ? end : highestOf(deleted.complement(first, end));
    }

    @Override
    void selectLastPerSubject(SubjectFilter filter, Selection selection, WorkBudget work) {
        selection.add(lastOf(filter, work));
    }

    @Override
    public Map<Long, ByteString> lastPerSubjectUpTo(SubjectFilter filter, long to, int max, WorkBudget work) {
        long sequence = lastUpTo(filter, to, work);
        return sequence == 0 ? Map.of() : Map.of(sequence, subject);
    }

    @Override
    public void forEachSubject(
            SubjectFilter filter, ByteString after, WorkBudget work, BiPredicate<ByteString, Long> visitor) {
        if (messages > 0 && filter.matches(subject)) {
            boolean unused = visitor.test(subject, messages);
        }
    }

    @Override
    public void forEachSubjectSince(long from, WorkBudget work, Consumer<ByteString> visitor) {
        visitor.accept(subject);
    }
}
