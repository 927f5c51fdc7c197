package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.Wildcards;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which messages a stream has, and their subjects. The totals are on the heap, everything else is in the {@link StreamRowCache}. {@link StreamContentEditor}
 * makes all changes. Owned by the owner of its index.
 *
 * <p>Invariant: {@code first} is a stored message; if there is none, first = last + 1.
 */
public sealed class StreamContent permits ChannelContent {
    private static final int SUBJECT_PATTERN_BYTES_MAX = 96;

    /** The purged messages of this many subjects are counted together. */
    private static final int SUBTRACTED_SUBJECTS = 1_024;

    final StreamRowCache index;
    final IndexSpace space;
    final PostingLists postings;
    final MessageTimers timers;
    final PurgedRuns purged;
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

    /** Matches the subjects of all messages. It only gets wider, until the stream is empty. */
    private ByteString subjectPattern;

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
        subjectPattern = stored.getSubjectPattern();
        purged = new PurgedRuns(this, stored.getPurgedFrom());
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
                .setSubjectPattern(subjectPattern)
                .setPurgedFrom(purged.from)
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

    /** {@link SubjectFilter#ALL} if the filter is known to match all messages, as {@code $KV.B.>} does in its bucket. */
    final SubjectFilter simplify(SubjectFilter filter) {
        return filter.isAll() || filter.covers(subjectPattern) ? SubjectFilter.ALL : filter;
    }

    /** Called before the first message of a subject is stored. */
    final void onNewSubject(ByteString subject) {
        subjectPattern = Wildcards.widen(messages == 0 ? subject : subjectPattern, subject, SUBJECT_PATTERN_BYTES_MAX);
    }

    /** The first messages in {@code from..to} that match. It examines at least one run, so repeated calls come to an end. */
    public FilterMatches matches(SubjectFilter filter, long from, long to, int messagesMax, WorkBudget work) {
        long start = Math.max(from, first);
        long end = Math.min(to, last);
        if (start > end) {
            return new FilterMatches(SequenceRanges.EMPTY, Math.max(end, from - 1));
        } else if (holes() == 0 && simplify(filter).isAll()) {
            long until = Math.min(end, start + messagesMax - 1);
            return new FilterMatches(SequenceRanges.of(start, until), until);
        }
        List<Long> pairs = new ArrayList<>();
        long wanted = messagesMax;
        RunSearch search = new RunSearch(this, filter, start, end, Order.ASCENDING, work);
        while (search.next()) {
            SequenceRanges ranges = search.matches();
            for (int i = 0; i < ranges.ranges(); i++) {
                long count = Math.min(wanted, ranges.last(i) - ranges.first(i) + 1);
                addRange(pairs, ranges.first(i), count);
                wanted -= count;
                if (wanted == 0) {
                    return new FilterMatches(SequenceRanges.fromPairs(pairs), ranges.first(i) + count - 1);
                }
            }
        }
        return new FilterMatches(SequenceRanges.fromPairs(pairs), search.position() - 1);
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

    /** The number of messages from this sequence on that match. The work must not run out. */
    public long count(SubjectFilter filter, long from, WorkBudget work) {
        return new MatchCounter(this, simplify(filter), work).from(from);
    }

    /** The number of subjects that match, if the zones know it; otherwise {@link WorkBudget#UNFINISHED}. */
    public final long tryCountSubjects(SubjectFilter filter, WorkBudget work) {
        MatchCount all = new MatchCounter(this, simplify(filter), work).sumOfZones();
        return all.isExact() ? all.latest() : WorkBudget.UNFINISHED;
    }

    /** The number of messages with exactly this subject, from one row. Shortly after a large purge, it may be too high. */
    public long estimateCount(ByteString subject) {
        SubjectRow row = subject(subject);
        return row != null && hasMessages(row) ? Math.min(messages, row.messages) : 0;
    }

    /** The last message that matches; 0 if there is none, or {@link WorkBudget#UNFINISHED}. Subjects without wildcards are always finished. */
    public long lastOf(SubjectFilter filter, WorkBudget work) {
        if (messages == 0) {
            return 0;
        } else if (filter.isLiteral()) {
            return lastOfSubjects(filter, Long.MAX_VALUE, WorkBudget.unlimited());
        }
        work.spend(WorkBudget.ROW);
        RunManifest newest = work.isLeft() ? runUpTo(last) : null;
        long found = newest == null ? 0 : highestOf(newest.messages().ranges(filter, first, last));
        if (found == 0) {
            found = lastOfSubjects(filter, SubjectScan.PROBE, work);
        }
        if (found != WorkBudget.UNFINISHED || !work.isLeft()) {
            return found;
        }
        // Apply cannot continue a search later, so it keeps most of its work for reading the subjects in one go.
        long reserved = work.isShareUsedUp() ? 0 : work.left() / 16 * 15;
        work.reserve(reserved);
        found = lastUpTo(filter, last, work);
        work.releaseReserve();
        return found != WorkBudget.UNFINISHED ? found : lastOfSubjects(filter, Long.MAX_VALUE, work);
    }

    /** 0 if there are no sequences. */
    static long highestOf(SequenceRanges sequences) {
        return sequences.ranges() == 0 ? 0 : sequences.last(sequences.ranges() - 1);
    }

    private long lastOfSubjects(SubjectFilter filter, long workMax, WorkBudget work) {
        long[] found = {0};
        return work.attempt(
                        workMax,
                        part -> new SubjectScan(this, filter)
                                .visit(part, subject -> found[0] = Math.max(found[0], subject.last)))
                ? found[0]
                : WorkBudget.UNFINISHED;
    }

    /** The last message up to this sequence that matches; 0 if there is none, or {@link WorkBudget#UNFINISHED}. */
    public long lastUpTo(SubjectFilter filter, long to, WorkBudget work) {
        RunSearch search = new RunSearch(this, filter, first, to, Order.DESCENDING, work);
        if (search.next()) {
            return highestOf(search.matches());
        }
        return search.isFinished() ? 0 : WorkBudget.UNFINISHED;
    }

    /** The last message with exactly this subject; 0 if there is none, or if the cache of the index does not have the subject. */
    public long lastIfCached(ByteString subject) {
        return index.getIfCached(SubjectRow.key(index, space, subject)) instanceof SubjectRow row && hasMessages(row)
                ? row.last
                : 0;
    }

    /** Selects the last message of each subject that matches. The work must not run out. */
    void selectLastPerSubject(SubjectFilter filter, Selection selection, WorkBudget work) {
        new LastPerSubject(this, simplify(filter), work).select(selection);
    }

    /** The last messages up to a sequence of the subjects that match, with their subjects. It ends with more than {@code max}. The work must not run out. */
    public Map<Long, ByteString> lastPerSubjectUpTo(SubjectFilter filter, long to, int max, WorkBudget work) {
        Map<Long, ByteString> found = new TreeMap<>();
        new SubjectScan(this, filter).visitWhile(IndexKey.startOf(space.id()), work, subject -> {
            long sequence =
                    subject.last <= to ? subject.last : lastUpTo(SubjectFilter.literal(subject.subject), to, work);
            if (sequence != 0) {
                found.put(sequence, subject.subject);
            }
            return found.size() <= max;
        });
        return found;
    }

    /**
     * Passes on the subjects that match with their numbers of messages, in a stable order. The work must not run out. The keys of an encrypted store are not
     * ordered by name, so there the visitor gets all subjects, whatever it returns.
     *
     * @param after the subjects up to this name are not needed
     * @param visitor returns whether it needs the subjects with later names
     */
    public void forEachSubject(
            SubjectFilter filter, ByteString after, WorkBudget work, BiPredicate<ByteString, Long> visitor) {
        IndexKey from = index.hashesNames()
                ? IndexKey.startOf(space.id())
                : SubjectRow.key(index, space, after).successor();
        List<SubjectRow> page = new ArrayList<>();
        new SubjectScan(this, filter).visitWhile(from, work, subject -> {
            if (purged.isEmpty()) {
                return visitor.test(subject.subject, subject.messages) || index.hashesNames();
            }
            page.add(subject);
            return page.size() < SUBTRACTED_SUBJECTS || passOn(page, work, visitor) || index.hashesNames();
        });
        passOn(page, work, visitor);
    }

    private boolean passOn(List<SubjectRow> page, WorkBudget work, BiPredicate<ByteString, Long> visitor) {
        boolean needsMore = true;
        for (Map.Entry<ByteString, Long> subject :
                purged.subtractFrom(page, work).entrySet()) {
            needsMore = visitor.test(subject.getKey(), subject.getValue());
        }
        page.clear();
        return needsMore;
    }

    /** False if the row has only messages of {@link PurgedRuns}. */
    final boolean hasMessages(SubjectRow subject) {
        return subject.last >= first;
    }

    /** The zone of a run with stored messages. */
    final Zone zone(long runFirst) {
        return Objects.requireNonNull(index.get(space, Zone.key(space, runFirst), Zone::new));
    }

    @Nullable
    SubjectRow subject(ByteString subject) {
        return index.get(space, SubjectRow.key(index, space, subject), SubjectRow::new);
    }

    /** Passes on the subjects of the messages from this sequence on, perhaps repeatedly, and perhaps some earlier ones. */
    public void forEachSubjectSince(long from, WorkBudget work, Consumer<ByteString> visitor) {
        for (RunManifest run = runFrom(from); run != null; run = runAfter(run.last())) {
            work.checkInterrupted();
            run.messages().forEachSubject(visitor);
        }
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

    /** The nearest runs with messages that begin in {@code from..to}. They must not be changed. */
    final List<RunManifest> runs(long from, long to, Order order, int max) {
        List<RunManifest> runs = index.scan(
                space, RunManifest.key(space, from), RunManifest.key(space, to + 1), order, max, RunManifest::new);
        runs.removeIf(RunManifest::isEmpty);
        return runs;
    }
}
