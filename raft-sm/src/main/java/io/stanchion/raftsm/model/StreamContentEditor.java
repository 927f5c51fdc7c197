package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.raftsm.delivery.state.MessageSet;
import io.stanchion.raftsm.delivery.state.StreamChange;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes the changes of one command to the messages of a stream, and keeps the index, the channel and the store in step with them. Appended
 * messages are visible to the queries of {@link StreamContent} at once. {@link #finish} must be called. Owned by the apply thread.
 */
final class StreamContentEditor {
    /** Fewer messages are removed one by one, because a range delete slows down the reads of the store for a while. */
    private static final int DROPPED_MESSAGES_MIN = 256;

    /** A reader loads whole runs. Only atomic batches and counters can make a run much larger than a usual log entry. */
    private static final int RUN_BYTES_MAX = 512 << 10;

    /** Each message pays for reading a few runs of its subject. */
    private static final int COUNTING_WORK_MIN = 8 * WorkBudget.ROW;

    private static final ByteString PLACEHOLDER_SUBJECT = ByteString.copyFromUtf8("_");
    private static final ByteString PLACEHOLDER =
            RunRecordCursor.of(StreamRecordCursor.of(PLACEHOLDER_SUBJECT, ByteString.EMPTY, ByteString.EMPTY));

    private final Stream stream;
    private final StreamRowCache index;
    private final Cause cause;
    private final boolean hasCounters;
    private final EffectCollector out;
    private final long messagesBefore;
    private final long bytesBefore;
    private WorkBudget work;
    private StreamContent content;
    private ZoneEditor zones;

    /** The rows that this command has used. Saves computing their keys, which may need hashes. */
    private final Map<ByteString, SubjectRow> subjects = new LinkedHashMap<>();

    /** The purged messages in the rows of the subjects that {@link #countUpTo} had to count. */
    private final Map<ByteString, Long> purgedCounts = new LinkedHashMap<>();

    /** The last subject whose lookup has found no row. A publish asks for its subject several times. */
    private @Nullable ByteString absent;

    private final List<MessageSet> stored = new ArrayList<>();
    private final TreeMap<Long, Removal> removals = new TreeMap<>();
    private @Nullable Removal lastRemoval;
    private @Nullable RunManifest lastPurgedRun;

    /** The run that is being appended. */
    private @Nullable OpenRun open;

    /** Of the messages that are appended. */
    private long timestampNanos;

    private static final class Removal {
        private final RunManifest run;
        private final BitSet offsets = new BitSet();
        private boolean isRewriteCharged;

        private Removal(RunManifest run) {
            this.run = run;
        }
    }

    /** Collects the records of a run. Usually they are one slice of the command. */
    private static final class OpenRun {
        private final RunManifest directory;
        private final List<ByteString> slices = new ArrayList<>(1);
        private ByteString source;
        private int start;
        private int end;

        private OpenRun(RunManifest directory, ByteString source, int start) {
            this.directory = directory;
            this.source = source;
            this.start = start;
            end = start;
        }

        @SuppressWarnings("ReferenceEquality") // comparing the content would take long
        private void add(ByteString records, int recordStart, int recordEnd) {
            if (records != source || recordStart != end) {
                slices.add(source.substring(start, end));
                source = records;
                start = recordStart;
            }
            end = recordEnd;
        }

        private ByteString records() {
            slices.add(source.substring(start, end));
            return slices.size() == 1
                    ? slices.get(0)
                    : UnsafeByteOperations.unsafeWrap(
                            ByteString.copyFrom(slices).toByteArray());
        }
    }

    StreamContentEditor(Stream stream, WorkBudget work, Cause cause, EffectCollector out) {
        this(stream, stream.content(), work, cause, out);
    }

    StreamContentEditor(Stream stream, StreamContent content, WorkBudget work, Cause cause, EffectCollector out) {
        this.stream = stream;
        this.work = work;
        this.cause = cause;
        hasCounters = stream.hasCounters();
        this.out = out;
        this.content = content;
        messagesBefore = content.messages;
        bytesBefore = content.bytes;
        index = content.index;
        zones = new ZoneEditor(content);
        timestampNanos = stream.channel().messages().nextTimestamp(out.timeNanos());
    }

    StreamContent content() {
        return content;
    }

    WorkBudget work() {
        return work;
    }

    /** Runs a task whose changes spend another budget, and returns its result. */
    boolean spending(WorkBudget other, BooleanSupplier task) {
        WorkBudget own = work;
        work = other;
        boolean result = task.getAsBoolean();
        work = own;
        return result;
    }

    /** The number of messages when this editor was created. */
    long messagesBefore() {
        return messagesBefore;
    }

    /** The size of the messages when this editor was created. */
    long bytesBefore() {
        return bytesBefore;
    }

    /** The row of a subject; null if it has no messages. */
    @Nullable
    SubjectRow subject(ByteString subject) {
        SubjectRow row = rowOf(subject);
        return row != null && content.hasMessages(row) ? row : null;
    }

    /**
     * The stored messages of a subject, but at most {@code max}; {@link WorkBudget#UNFINISHED} if both its purged and its stored messages are too many to count.
     * Usually a few purged messages are removed from the row, and then the row has the answer.
     */
    long countUpTo(SubjectRow subject, long max) {
        boolean mayHavePurged = !content.purged.isEmpty() && subject.messages >= max;
        while (mayHavePurged) {
            mayHavePurged = tryRemoveOldest(subject, content.first - 1) && subject.messages >= max;
            if (mayHavePurged && !work.isLeft()) {
                return content.purged.isAnyOf(subject) ? countBesidePurged(subject, max) : max;
            }
        }
        return Math.min(max, subject.messages);
    }

    private long countBesidePurged(SubjectRow subject, long max) {
        Long purged = purgedCounts.get(subject.subject);
        if (purged != null) {
            return Math.min(max, subject.messages - purged);
        }
        WorkBudget counting = stream.subjectCountWork();
        counting.grant(COUNTING_WORK_MIN);
        long stored = content.purged.countStored(subject, max, counting);
        if (stored != WorkBudget.UNFINISHED && stored < max) {
            purgedCounts.put(subject.subject, subject.messages - stored);
        }
        return stored;
    }

    private @Nullable SubjectRow rowOf(ByteString subject) {
        SubjectRow row = subjects.get(subject);
        if (row == null && !subject.equals(absent)) {
            work.spend(WorkBudget.ROW);
            row = content.subject(subject);
            if (row == null) {
                absent = subject;
            } else {
                subjects.put(row.subject, row);
            }
        }
        return row;
    }

    /** Gives the next message a sequence after the last one, and a timestamp. Sequences that are left out become holes. */
    void continueAt(long sequence, long timeNanos) {
        if (sequence != content.last + 1 || timeNanos != timestampNanos) {
            closeRun();
            stream.channel().messages().skipTo(sequence);
            content.last = sequence - 1;
            timestampNanos = stream.channel().messages().nextTimestamp(timeNanos);
        }
    }

    /** As {@link #continueAt}, but the timestamp may be before the previous one, as after a leader change of nats-server. */
    void continueExactlyAt(long sequence, long timeNanos) {
        continueAt(sequence, timeNanos);
        timestampNanos = timeNanos;
    }

    /** Sets the last sequence, and finishes. It stores a message and removes it, so that the index, the channel and the store agree. */
    void skipTo(long last, long timeNanos) {
        continueExactlyAt(last, timeNanos);
        append(
                PLACEHOLDER_SUBJECT,
                subject(PLACEHOLDER_SUBJECT),
                PLACEHOLDER.size(),
                PLACEHOLDER,
                0,
                PLACEHOLDER.size());
        removeNewest();
        finish();
    }

    /**
     * Stores a message under the next sequence, and returns the row of its subject.
     *
     * @param row the result of {@link #subject} for this subject
     * @param records has the message at {@code start..end}, with its length
     */
    SubjectRow append(ByteString subject, @Nullable SubjectRow row, int size, ByteString records, int start, int end) {
        SubjectRow target = row == null ? addSubject(subject) : row;
        OpenRun run = open;
        if (run == null || !run.directory.hasRoomFor(target.subject)) {
            closeRun();
            run = new OpenRun(new RunManifest(content.space, content.last + 1, timestampNanos), records, start);
            index.add(run.directory);
            open = run;
        }
        run.add(records, start, end);
        boolean isFirstInRun = run.directory.append(target.subject, size);
        zones.onAppended(run.directory, target, 1, size);
        if (isFirstInRun) {
            content.postings.add(target, run.directory.first());
        }
        content.last++;
        if (hasCounters) {
            addCounter(new StreamRecordCursor(records.substring(start, end)));
        }
        if (content.messages == 1) {
            moveFirstTo(run.directory);
        }
        target.messages++;
        target.last = content.last;
        index.changed(target);
        if (stream.allowsTimers()) {
            new TimerRegistration(stream, this).onAppended(target, records.substring(start, end), timestampNanos);
        }
        return target;
    }

    /** The row follows from the stored message, however that has come into the stream. The message pays for removing a row like its own. */
    private void addCounter(StreamRecordCursor record) {
        record.next();
        CounterRow row = new CounterRow(content.space, content.last, new CounterMessage(record).state());
        index.add(row);
        work.grant(row.removalCost());
    }

    /** The present state of the counter of a subject. */
    CounterMessage.State counter(ByteString subject) {
        SubjectRow row = subject(subject);
        return row == null ? CounterMessage.State.ZERO : CounterRow.of(content, row.last).state;
    }

    void closeRunIfLarge() {
        if (open != null && open.directory.writtenBytes() >= RUN_BYTES_MAX) {
            closeRun();
        }
    }

    /** Adds a run that the channel has stored already, and whose messages all have this subject and size. */
    void index(RunIndex.Run stored, ByteString subject, int size) {
        work.spend(WorkBudget.ROW + (long) WorkBudget.MESSAGE * stored.count());
        RunManifest run = new RunManifest(content.space, stored.first(), stored.timestampNanos());
        for (int i = 0; i < stored.count(); i++) {
            run.append(subject, size);
        }
        index.add(run);
        SubjectRow row = Objects.requireNonNullElseGet(subject(subject), () -> addSubject(subject));
        if (content.messages == 0) {
            moveFirstTo(run);
        }
        zones.onAppended(run, row, run.length(), run.bytes());
        content.postings.add(row, run.first());
        content.last = run.last();
        if (run.first() <= stream.channel().messages().offloadedLast()) {
            content.offloadedBytes += run.bytes();
        }
        row.messages += run.length();
        row.last = run.last();
        index.changed(row);
    }

    /** The subject may still have a row for its purged messages. */
    private SubjectRow addSubject(ByteString slice) {
        SubjectRow row = content.purged.isEmpty() ? null : rowOf(slice);
        if (row == null) {
            // A slice would keep the whole entry in memory.
            ByteString subject = UnsafeByteOperations.unsafeWrap(slice.toByteArray());
            row = new SubjectRow(
                    content.space, SubjectRow.key(index, content.space, subject), subject, content.last + 1);
            index.add(row);
            subjects.put(subject, row);
            absent = null;
        }
        content.onNewSubject(row.subject);
        return row;
    }

    void closeRun() {
        OpenRun run = open;
        if (run == null) {
            return;
        }
        open = null;
        RunManifest directory = run.directory;
        stream.store(directory, run.records(), directory.writtenBytes(), out);
        BitSet all = new BitSet();
        all.set(0, directory.length());
        stored.add(directory.messages(all));
        if (directory.isEmpty()) {
            index.remove(directory);
        }
    }

    /** Removes a message of this run. If it is in the {@link PurgedRuns}, only its rows are left to remove. */
    void remove(RunManifest run, long sequence) {
        work.spend(WorkBudget.MESSAGE);
        SubjectRow subject = Objects.requireNonNull(rowOf(run.subjectAt(sequence)));
        if (!content.timers.isEmpty()) {
            content.timers.onRemoved(sequence, subject, work);
        }
        if (sequence < content.first) {
            purgedCounts.computeIfPresent(subject.subject, (same, count) -> count == 1 ? null : count - 1);
            stream.channel().changed();
        } else {
            zones.onRemoved(run, subject, sequence);
            removalOf(run).offsets.set(run.offsetOf(sequence));
            if (sequence <= stream.channel().messages().offloadedLast()) {
                content.offloadedBytes -= run.sizeAt(sequence);
            }
        }
        if (hasCounters) {
            CounterRow counter = CounterRow.of(content, sequence);
            work.spend(counter.removalCost());
            index.remove(counter);
        }

        boolean hasLeftRun = run.remove(sequence);
        index.changed(run);
        if (run.isEmpty() && (open == null || open.directory != run)) {
            index.remove(run);
        }
        removeFromSubject(subject, sequence, hasLeftRun ? run.first() : 0);
        if (content.messages == 0) {
            moveFirstToEnd();
        } else if (sequence == content.first) {
            moveFirstTo(run.isEmpty() ? Objects.requireNonNull(content.runAfter(run.last())) : run);
        }
    }

    /** @param leftRun the run that has no more messages of the subject now; 0 if there is none */
    private void removeFromSubject(SubjectRow subject, long sequence, long leftRun) {
        if (--subject.messages == 0) {
            index.remove(subject);
            subjects.remove(subject.subject);
            return;
        }
        index.changed(subject);
        if (leftRun != 0) {
            content.postings.remove(subject, leftRun);
        }
        if (sequence == subject.last) {
            subject.last = content.run(subject.runs.last()).lastOf(subject.subject);
            if (content.hasMessages(subject)) {
                zones.countLatest(subject.runs.last(), subject.subject, 1);
            }
        }
    }

    private void moveFirstTo(RunManifest run) {
        content.first = run.next(content.first);
        content.firstRun = run.first();
        content.firstTimeNanos = run.timestampNanos();
    }

    private void moveFirstToEnd() {
        content.first = content.last + 1;
        content.firstRun = 0;
        content.firstTimeNanos = 0;
    }

    private Removal removalOf(RunManifest run) {
        Removal removal = lastRemoval;
        if (removal == null || removal.run != run) {
            if (removal != null) {
                chargeRewrite(removal); // early, so that a purge stops in time
            }
            work.spend(WorkBudget.ROW);
            removal = removals.computeIfAbsent(run.first(), first -> new Removal(run));
            lastRemoval = removal;
        }
        return removal;
    }

    /** Removes the first message, which must exist. */
    void removeFirst() {
        remove(run(content.firstRun), content.first);
    }

    /** Removes the message that was just appended. */
    void removeNewest() {
        remove(Objects.requireNonNull(open).directory, content.last);
    }

    /** The run with the oldest message of a subject. */
    RunManifest oldestRunOf(SubjectRow subject) {
        return run(content.postings.first(subject));
    }

    private RunManifest run(long first) {
        return lastRemoval != null && lastRemoval.run.first() == first ? lastRemoval.run : content.run(first);
    }

    /** Removes the oldest message of a subject, unless it is after {@code last}. Returns whether it did. */
    boolean tryRemoveOldest(SubjectRow subject, long last) {
        RunManifest run = oldestRunOf(subject);
        long oldest = run.firstOf(subject);
        if (oldest <= last) {
            if (oldest < content.first && run != lastPurgedRun) {
                work.spend(WorkBudget.ROW);
                lastPurgedRun = run;
            }
            remove(run, oldest);
        }
        return oldest <= last;
    }

    /** Removes the stored messages of a subject up to a sequence, and leaves its purged ones to the ticks. Returns false if the work ran out. */
    boolean tryRemoveThrough(SubjectRow subject, long last) {
        while (subject.messages > 0 && content.hasMessages(subject)) {
            RunManifest run = run(
                    content.postings.pageWithCeiling(subject, content.firstRun).ceiling(content.firstRun));
            long oldest = run.firstOf(subject);
            if (oldest > last || !work.isLeft()) {
                return oldest > last;
            }
            remove(run, oldest);
        }
        return true;
    }

    /**
     * Removes the messages in {@code first..last} that a test selects, as far as the work allows.
     *
     * @param selection gives the test for the sequences of a subject; asked once for each subject
     * @return the first sequence that was not examined; beyond {@code last} if all were
     */
    long removeIf(long first, long last, Function<ByteString, LongPredicate> selection) {
        Map<ByteString, LongPredicate> tests = new LinkedHashMap<>();
        long next = first;
        RunManifest run = work.isLeft() && first <= last ? content.runFrom(first) : null;
        while (work.isLeft()) {
            if (run == null) {
                return last + 1;
            }
            for (long sequence = run.next(next); sequence != 0 && sequence <= last; sequence = run.next(sequence + 1)) {
                ByteString subject = run.subjectAt(sequence);
                if (!work.isLeft() && (work.isShareUsedUp() || !tests.containsKey(subject))) {
                    return sequence; // a test may ask thousands of filters and consumers
                }
                work.spend(WorkBudget.MESSAGE);
                if (tests.computeIfAbsent(subject, selection).test(sequence)) {
                    remove(run, sequence);
                }
            }
            work.spend(WorkBudget.ROW);
            next = run.last() + 1;
            if (next <= last) {
                work.spendOnWalk(run, Order.ASCENDING);
            }
            run = next > last ? null : content.runAfter(run.last());
        }
        return next;
    }

    /** Drops the zones that end at this sequence or before, as far as the work allows. Their runs become {@link PurgedRuns}. */
    void truncate(long last) {
        finish();
        long formerBytes = content.bytes;
        long dropped = zones.dropThrough(last, work);
        if (dropped == 0) {
            return;
        }
        // The oldest messages are offloaded first.
        content.offloadedBytes = Math.max(0, content.offloadedBytes - (formerBytes - content.bytes));
        if (content.purged.isEmpty()) {
            content.purged.from = content.firstRun;
        }
        if (content.messages == 0) {
            moveFirstToEnd();
        } else {
            moveFirstTo(Objects.requireNonNull(content.runAfter(dropped)));
        }
        report(true, List.of(), List.of());
    }

    /** Removes messages of the {@link PurgedRuns} from the index, as far as the work allows. */
    void removePurged(long messagesMax) {
        long left = messagesMax;
        while (!content.purged.isEmpty() && left > 0 && work.isLeft()) {
            work.spend(WorkBudget.ROW);
            stream.channel().changed();
            RunManifest run = content.purged.advance();
            for (; run != null && !run.isEmpty() && left > 0 && work.isLeft(); left--) {
                remove(run, run.next(0));
            }
        }
    }

    /** Removes all messages, whatever work is left. */
    void clear() {
        if (content.messages < DROPPED_MESSAGES_MIN && work.isLeft()) {
            while (content.messages > 0) {
                removeFirst();
            }
        } else if (content.messages > 0) {
            finish();
            subjects.clear();
            content = stream.replaceContent();
            zones = new ZoneEditor(content);
            report(true, List.of(), List.of());
        }
    }

    void finish() {
        closeRun();
        if (stored.isEmpty() && removals.isEmpty()) {
            return;
        }
        List<MessageSet> removed = new ArrayList<>(removals.size());
        for (Removal removal : removals.values()) {
            removed.add(removal.run.messages(removal.offsets));
            chargeRewrite(removal);
            freeSpace(removal.run);
        }
        List<MessageSet> appended = List.copyOf(stored);
        stored.clear();
        removals.clear();
        lastRemoval = null;
        report(false, appended, removed);
    }

    /** Spends work on the bytes that {@link #freeSpace} makes the store write again. An empty run has none. */
    private void chargeRewrite(Removal removal) {
        RunManifest run = removal.run;
        if (!removal.isRewriteCharged && run.first() > content.first && run.isShrinkDue()) {
            removal.isRewriteCharged = true;
            work.spendOnStored(run.bytes());
        }
    }

    /** Trimming the channel frees the runs before the first message, and soon the run of that message, too. */
    private void freeSpace(RunManifest run) {
        BitSet kept = run.first() > content.first ? run.tryShrink() : null;
        if (kept != null) {
            stream.channel().messages().runs().shrink(run.first(), run.length(), kept);
        }
    }

    private void report(boolean isTruncated, List<MessageSet> appended, List<MessageSet> removed) {
        content.version++;
        long id = stream.channel().id();
        stream.onChanged(
                new StreamChange(
                        id, content.version, content.first, content.last, isTruncated, appended, removed, cause),
                out);
    }
}
