package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.SubjectFilter.Pattern;
import io.stanchion.proto.stream.ContentRow;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import io.stanchion.raftsm.model.row.ClockSteps;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which messages a stream has, and their subjects. The totals are on the heap, everything else is in the {@link StreamRowCache}. {@link StreamContentEditor}
 * makes all changes. Owned by the owner of its index.
 *
 * <p>Invariant: {@code first} is a stored message; if there is none, first = last + 1.
 */
public sealed class StreamContent permits ChannelContent {
    /** A filter with more subjects is matched against all runs, instead of following the postings of each. */
    private static final int POSTING_LISTS_MAX = 16;

    /** The last message of a wildcard is usually recent. So this many runs are examined before all subjects. */
    private static final int RECENT_RUNS = 8;

    private static final int SCAN_ROWS = 256;

    final StreamRowCache index;
    final IndexSpace space;
    final PostingLists postings;
    final MessageTimers timers;
    private final Supplier<ClockSteps> clockSteps;

    long first;
    long last;
    long messages;
    long bytes;
    long offloadedBytes;
    long subjects;

    /** The run that holds the first message, and its timestamp; 0 without messages. */
    long firstRun;

    long firstTimeNanos;
    long version;

    StreamContent(StreamRowCache index, ContentRow stored, Supplier<ClockSteps> clockSteps) {
        this.clockSteps = clockSteps;
        this.index = index;
        space = new IndexSpace(stored.getSpace());
        postings = new PostingLists(index, space);
        timers = new MessageTimers(index, space, stored.getTimers());
        first = stored.getFirst();
        last = stored.getLast();
        messages = stored.getMessages();
        bytes = stored.getBytes();
        offloadedBytes = stored.getOffloadedBytes();
        subjects = stored.getSubjects();
        firstRun = stored.getFirstRun();
        firstTimeNanos = stored.getFirstTimeNanos();
        version = stored.getVersion();
    }

    /** The row of a stream without messages. */
    static ContentRow emptyRow(long spaceId, long last, long version) {
        return ContentRow.newBuilder()
                .setSpace(new IndexSpace(spaceId).toRow())
                .setFirst(last + 1)
                .setLast(last)
                .setVersion(version)
                .build();
    }

    ContentRow toRow() {
        return timers.addTo(ContentRow.newBuilder())
                .setSpace(space.toRow())
                .setFirst(first)
                .setLast(last)
                .setMessages(messages)
                .setBytes(bytes)
                .setOffloadedBytes(offloadedBytes)
                .setSubjects(subjects)
                .setFirstRun(firstRun)
                .setFirstTimeNanos(firstTimeNanos)
                .setVersion(version)
                .build();
    }

    /** A copy that does not change, and that another thread may use. See {@link StreamRowCache#readView}. */
    public StreamContent readView(IndexStore written) {
        ClockSteps present = clockSteps.get();
        return new StreamContent(index.readView(space, written), toRow(), () -> present);
    }

    public long first() {
        return first;
    }

    public long last() {
        return last;
    }

    public long messages() {
        return messages;
    }

    /** As JetStream counts them. */
    public long bytes() {
        return bytes;
    }

    /** The version of the last {@link StreamChange}. */
    public long version() {
        return version;
    }

    /** The number of sequences between the first and the last one that have no message. */
    public long holes() {
        return last - first + 1 - messages;
    }

    public boolean contains(long sequence) {
        if (sequence < first || sequence > last || holes() == 0) {
            return sequence >= first && sequence <= last;
        }
        RunManifest run = runFrom(sequence);
        return run != null && run.next(sequence) == sequence;
    }

    /** The first message with this timestamp or a later one; last + 1 if there is none. */
    public long firstSince(long timestampNanos) {
        return clockSteps.get().firstSince(first, last, timestampNanos, this::search);
    }

    /** See {@link ClockSteps#agingSinceNanos}. */
    final long agingSinceNanos(long sequence, long timestampNanos) {
        return clockSteps.get().agingSinceNanos(sequence, timestampNanos);
    }

    private long search(long from, long to, long timestampNanos) {
        long found = to + 1;
        long low = from;
        long high = to;
        while (low <= high) {
            long middle = low + (high - low) / 2;
            RunManifest run = runFrom(middle);
            if (run == null || run.first() > to) {
                high = middle - 1;
            } else if (run.timestampNanos() >= timestampNanos) {
                found = run.next(from);
                high = Math.min(run.first(), middle) - 1;
            } else {
                low = run.last() + 1;
            }
        }
        return found;
    }

    /** The first messages in {@code from..to} that match. It examines at least one run, so repeated calls come to an end. */
    public FilterMatches matches(SubjectFilter filter, long from, long to, int messagesMax, WorkBudget work) {
        long start = Math.max(from, first);
        long end = Math.min(to, last);
        if (start > end) {
            return new FilterMatches(SequenceRanges.EMPTY, Math.max(end, from - 1));
        } else if (filter.isAll() && holes() == 0) {
            long until = Math.min(end, start + messagesMax - 1);
            return new FilterMatches(SequenceRanges.of(start, until), until);
        }
        List<Long> pairs = new ArrayList<>();
        long wanted = messagesMax;
        Runs runs = new Runs(filter, work);
        for (RunManifest run = runs.from(start); run != null && run.first() <= end; run = runs.after(run)) {
            SequenceRanges ranges = run.messages().ranges(filter, start, end);
            for (int i = 0; i < ranges.ranges(); i++) {
                long count = Math.min(wanted, ranges.last(i) - ranges.first(i) + 1);
                addRange(pairs, ranges.first(i), count);
                wanted -= count;
                if (wanted == 0) {
                    return new FilterMatches(SequenceRanges.fromPairs(pairs), ranges.first(i) + count - 1);
                }
            }
            if (run.last() >= end || !work.isLeft()) {
                return new FilterMatches(SequenceRanges.fromPairs(pairs), Math.min(end, run.last()));
            }
        }
        return new FilterMatches(SequenceRanges.fromPairs(pairs), end);
    }

    private static void addRange(List<Long> pairs, long start, long count) {
        int size = pairs.size();
        if (size > 0 && pairs.get(size - 2) + pairs.get(size - 1) + 1 == start) {
            pairs.set(size - 1, pairs.get(size - 1) + count);
        } else {
            pairs.add(start);
            pairs.add(count - 1);
        }
    }

    /** The number of messages from this sequence on that match, or {@link WorkBudget#UNFINISHED}. */
    public long count(SubjectFilter filter, long from, WorkBudget work) {
        if (filter.isAll() && (from <= first || holes() == 0)) {
            return from <= first ? messages : Math.max(0, last - from + 1);
        }
        long[] count = {0};
        if (from <= first) {
            return visitSubjects(filter, work, subject -> count[0] += subject.messages)
                    ? count[0]
                    : WorkBudget.UNFINISHED;
        }
        Runs runs = new Runs(filter, work);
        for (RunManifest run = runs.from(from); run != null; run = runs.after(run)) {
            if (!work.isLeft()) {
                return WorkBudget.UNFINISHED;
            }
            count[0] += run.messages().count(filter, from, last);
        }
        return count[0];
    }

    /** The last message that matches; 0 if there is none, or {@link WorkBudget#UNFINISHED}. Subjects without wildcards are always finished. */
    public long lastOf(SubjectFilter filter, WorkBudget work) {
        long end = last;
        for (int i = 0; i < RECENT_RUNS && !filter.isLiteral() && work.isLeft(); i++) {
            work.spend(WorkBudget.ROW);
            RunManifest run = runUpTo(end);
            if (run == null) {
                return 0;
            }
            SequenceRanges ranges = run.messages().ranges(filter, first, last);
            if (ranges.ranges() > 0) {
                return ranges.last(ranges.ranges() - 1);
            }
            end = run.first() - 1;
        }
        long[] found = {0};
        return visitSubjects(filter, work, subject -> found[0] = Math.max(found[0], subject.last))
                ? found[0]
                : WorkBudget.UNFINISHED;
    }

    /** The last message with exactly this subject; 0 if there is none, or if the cache of the index does not have the subject. */
    public long lastIfCached(ByteString subject) {
        return index.getIfCached(SubjectRow.key(index, space, subject)) instanceof SubjectRow row ? row.last : 0;
    }

    /** Passes on the last message of each subject that matches, in any order. The work must not run out. */
    public void forEachLast(SubjectFilter filter, WorkBudget work, LongConsumer visitor) {
        visitSubjects(filter, work, subject -> visitor.accept(subject.last));
    }

    /** Passes on each subject that matches with its number of messages, in a stable order. The work must not run out. */
    public void forEachSubject(SubjectFilter filter, WorkBudget work, ObjLongConsumer<ByteString> visitor) {
        visitSubjects(filter, work, subject -> visitor.accept(subject.subject, subject.messages));
    }

    /** Reads each subject once at most, however many patterns it may match. Returns false if the work ran out. */
    private boolean visitSubjects(SubjectFilter filter, WorkBudget work, Consumer<SubjectRow> visitor) {
        record Start(IndexKey key, boolean isLiteral) {}
        List<Start> starts = new ArrayList<>();
        for (Pattern pattern : filter.patterns()) {
            starts.add(
                    pattern.isLiteral()
                            ? new Start(SubjectRow.key(index, space, pattern.text()), true)
                            : new Start(SubjectRow.prefixKey(index, space, pattern.prefix()), false));
        }
        starts.sort(Comparator.comparing(Start::key).thenComparing(Start::isLiteral));
        IndexKey unread = IndexKey.startOf(space.id());
        for (Start start : starts) {
            work.checkInterrupted();
            if (start.key.compareTo(unread) < 0) {
                continue;
            }
            if (start.isLiteral) {
                SubjectRow subject = index.get(space, start.key, SubjectRow::new);
                if (subject != null) {
                    visitor.accept(subject);
                }
                unread = start.key.successor();
            } else if (visitPrefix(start.key, filter, work, visitor)) {
                unread = start.key.prefixEnd();
            } else {
                return false;
            }
        }
        return true;
    }

    private boolean visitPrefix(IndexKey prefix, SubjectFilter filter, WorkBudget work, Consumer<SubjectRow> visitor) {
        IndexKey from = prefix;
        IndexKey end = prefix.prefixEnd();
        while (work.isLeft() && !work.isShareUsedUp()) {
            List<SubjectRow> page = index.scan(space, from, end, Order.ASCENDING, SCAN_ROWS, SubjectRow::new);
            work.spend(WorkBudget.ROW + (long) WorkBudget.SCANNED_ROW * page.size());
            for (SubjectRow row : page) {
                work.checkInterrupted();
                work.spendOnStored(row.subject.size());
                if (filter.matches(row.subject)) {
                    visitor.accept(row);
                }
            }
            if (page.size() < SCAN_ROWS) {
                // Only the total may decide, because the order of the rows differs between stores.
                return !work.isShareUsedUp();
            }
            from = SubjectRow.key(index, space, page.get(SCAN_ROWS - 1).subject).successor();
        }
        return false;
    }

    @Nullable
    SubjectRow subject(ByteString subject) {
        return index.get(space, SubjectRow.key(index, space, subject), SubjectRow::new);
    }

    /** A run that must exist. */
    RunManifest run(long runFirst) {
        RunManifest run = index.get(space, RunManifest.key(space, runFirst), RunManifest::new);
        if (run == null) {
            throw new IllegalStateException("the index " + space.id() + " has no run at " + runFirst);
        }
        return run;
    }

    /** The run of the first message from this sequence on; null if there is none. */
    @Nullable
    RunManifest runFrom(long sequence) {
        if (messages == 0 || sequence > last) {
            return null;
        }
        RunManifest run = run(firstRun);
        if (sequence > run.last()) {
            run = Objects.requireNonNull(runUpTo(sequence));
        }
        return run.next(sequence) != 0 ? run : runAfter(Math.max(run.last(), sequence));
    }

    /** The first run with messages that begins after this sequence. */
    @Nullable
    RunManifest runAfter(long sequence) {
        if (sequence >= last) {
            return null;
        }
        IndexKey next = RunManifest.key(space, sequence + 1);
        RunManifest run = index.get(space, next, RunManifest::new);
        if (run == null) {
            run = index.first(space, next, RunManifest.key(space, last + 1), Order.ASCENDING, RunManifest::new);
        }
        return run == null || run.isEmpty() ? null : run; // only the run that is being appended can be empty
    }

    /** The last run with messages that begins at this sequence or before. */
    @Nullable
    RunManifest runUpTo(long sequence) {
        if (messages == 0 || sequence < firstRun) {
            return null;
        }
        IndexKey end = RunManifest.key(space, sequence + 1);
        RunManifest run = index.first(space, RunManifest.key(space, firstRun), end, Order.DESCENDING, RunManifest::new);
        return run == null || !run.isEmpty() ? run : runUpTo(run.first() - 1);
    }

    /** Walks the runs that may have messages of a filter: by their postings if it names a few subjects, and otherwise all. */
    private final class Runs {
        private final @Nullable List<SubjectRow> named;
        private final WorkBudget work;

        Runs(SubjectFilter filter, WorkBudget work) {
            this.work = work;
            named = filter.isLiteral() && filter.patterns().size() <= POSTING_LISTS_MAX
                    ? filter.patterns().stream()
                            .map(pattern -> subject(pattern.text()))
                            .filter(Objects::nonNull)
                            .toList()
                    : null;
        }

        @Nullable
        RunManifest from(long sequence) {
            work.checkInterrupted();
            return runFrom(sequence);
        }

        @Nullable
        RunManifest after(RunManifest run) {
            work.checkInterrupted();
            work.spend(WorkBudget.ROW + run.length() / WorkBudget.SCANNED_ROW);
            if (named == null) {
                return runAfter(run.last());
            }
            long next = Long.MAX_VALUE;
            for (SubjectRow subject : named) {
                long candidate = subject.last > run.last() ? postings.ceiling(subject, run.last() + 1) : 0;
                next = candidate == 0 ? next : Math.min(next, candidate);
            }
            return next == Long.MAX_VALUE ? null : run(next);
        }
    }
}
