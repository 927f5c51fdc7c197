package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.raftsm.model.MessageDeduplicationIndex.Candidate;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides about each message of a published run, and stores those that pass. The result is as if each message had come alone. The limits of
 * count and size are only enforced where a later decision could notice, so a bulk run costs little more than stepping over its records.
 */
sealed class StreamAppender permits ChannelStreamAppender {
    // JetStream counts these bytes for a message besides its subject, headers and data.
    static final int FILE_OVERHEAD_BYTES = 30;
    private static final int FILE_HEADERS_OVERHEAD_BYTES = 4;
    private static final int MEMORY_OVERHEAD_BYTES = 16;

    /** A message pays for the rows that storing it, and removing another one, may need. So limits keep up with any rate. */
    private static final int WORK_PER_MESSAGE = 4 * WorkBudget.ROW;

    private static final PublishConditions UNCONDITIONAL = PublishConditions.getDefaultInstance();

    private final Stream stream;
    private final StreamConfig config;
    private final StreamContentEditor editor;
    private final StorageQuota.Room room;
    private final EffectCollector out;
    private final ByteString records;
    private final Map<ByteString, LongPredicate> needed = new LinkedHashMap<>();

    /** For asking the consumers. It is not taken from the work for the limits. */
    private final WorkBudget asking;

    private final List<UnstoredRecords.Builder> exceptions = new ArrayList<>();

    private final List<MessagesToRepublish.Message> toRepublish = new ArrayList<>();

    /** Null unless the records come from another stream. */
    private @Nullable CopyProto copy;

    private boolean isStopped;

    /** Null until a message of a fast batch needs it. */
    private @Nullable FastBatchOrder fastBatches;

    private final List<String> counterValues = new ArrayList<>();

    /** Whether the server has made the messages. Then they may exceed {@code max_msg_size}, and the caller provides the work. */
    private boolean isGenerated;

    private boolean isResent;

    // The present message
    private StreamRecordCursor record;
    private ByteString subject = ByteString.EMPTY;
    private int start;
    private int size;
    private long sequence;
    private long timeNanos;

    /** What is stored in its place; null unless the stream has counters. */
    private CounterMessage.@Nullable Result sum;

    /** Decides about the present message. */
    private interface Step {
        void run(int index, PublishConditions conditions);
    }

    StreamAppender(
            Stream stream,
            StreamContentEditor editor,
            StorageQuota.Room room,
            ByteString records,
            EffectCollector out) {
        this.stream = stream;
        this.editor = editor;
        this.room = room;
        this.records = records;
        this.out = out;
        config = stream.config();
        asking = stream.askingWork();
        record = new StreamRecordCursor(records);
    }

    /** As {@link #apply}, but stops at the first message that is refused. A mirror keeps the sequences and times of its origin. */
    final StreamReply copy(CopyProto step, List<PublishConditions> conditions) {
        copy = step;
        return apply(conditions);
    }

    /** As {@link #apply}, for subject delete markers and the messages of schedules. */
    final StreamReply generate(List<PublishConditions> conditions) {
        isGenerated = true;
        return apply(conditions);
    }

    /** As {@link #apply}, for the copy of a dead letter. It displaces no message, and is not republished. */
    final StreamReply resend() {
        isResent = true;
        return apply(List.of());
    }

    StreamReply apply(List<PublishConditions> conditions) {
        long firstSequence = editor.content().last + 1;
        forEach(conditions, this::publish);
        return finish(firstSequence);
    }

    /** Checks all messages before it stores the first one, so nothing has to be undone. */
    final StreamReply applyAtomically(List<PublishConditions> conditions) {
        long firstSequence = editor.content().last + 1;
        AtomicBatchCheck batch = new AtomicBatchCheck(config, editor, room);
        forEach(conditions, (index, own) -> {
            ApiError error = checkInBatch(batch, own);
            if (error != null) {
                addException(index, 0, error);
                isStopped = true;
            }
        });
        if (isStopped) {
            return StreamReply.newBuilder()
                    .setError(exceptions.get(0).getError())
                    .build();
        }
        record = new StreamRecordCursor(records);
        start = 0;
        forEach(conditions, (index, own) -> {
            grantWork();
            // A large message must be a run of its own. Its size ends that run before the next message.
            if (record.isLarge()) {
                editor.closeRun();
            } else {
                editor.closeRunIfLarge();
            }
            stream.displace(editor);
            counterValues.clear();
            replaceBy(batch.sumAt(index));
            accept(own, stream.ids().candidate(own.getMessageId()), isNeeded());
        });
        return finish(firstSequence);
    }

    private @Nullable ApiError checkInBatch(AtomicBatchCheck batch, PublishConditions conditions) {
        editor.work().grant(WorkBudget.ROW);
        Candidate id = stream.ids().candidate(conditions.getMessageId());
        ApiError error = checkMessage(conditions);
        if (error == null
                && !id.isEmpty()
                && stream.ids().find(id, config.getDuplicateWindowNanos(), out.timeNanos()) != 0) {
            error = JetStreamError.ATOMIC_DUPLICATE.toProto();
        }
        if (error == null && config.getAllowMsgCounter()) {
            error = addToCounter(batch.counter(subject));
        }
        error = error != null ? error : batch.checkConflicts(subject, conditions);
        error = error != null ? error : checkConditions(conditions);
        error = error != null || id.isEmpty() ? error : checkRoomForId();
        return error != null ? error : batch.add(subject, size, conditions, sum);
    }

    private void forEach(List<PublishConditions> conditions, Step step) {
        int next = 0;
        for (int index = 0; !isStopped && record.next(); index++) {
            boolean hasConditions =
                    next < conditions.size() && conditions.get(next).getIndex() == index;
            if (!record.hasSubject(subject)) {
                subject = record.subject();
            }
            size = sizeOfMessage(config, subject, record);
            CopyProto mirrored = config.hasMirror() ? copy : null;
            sequence = mirrored == null ? editor.content().last + 1 : mirrored.getSequences(index);
            timeNanos = mirrored == null ? out.timeNanos() : mirrored.getTimesNanos(index);
            step.run(index, hasConditions ? conditions.get(next++) : UNCONDITIONAL);
            start = record.end();
        }
    }

    private StreamReply finish(long firstSequence) {
        if (fastBatches != null) {
            fastBatches.finish();
        }
        if (!toRepublish.isEmpty()) {
            stream.republish(toRepublish);
        }
        StreamReply.Builder reply = StreamReply.newBuilder().setFirstSequence(firstSequence);
        exceptions.forEach(reply::addExceptions);
        counterValues.forEach(reply::addCounterValues);
        return reply.build();
    }

    static int sizeOfMessage(StreamConfig config, ByteString subject, StreamRecordCursor record) {
        int content = subject.size() + record.headersBytes() + record.dataBytes();
        if (config.getStorage() == StreamConfig.Storage.MEMORY) {
            return MEMORY_OVERHEAD_BYTES + content;
        }
        return FILE_OVERHEAD_BYTES + content + (record.headersBytes() > 0 ? FILE_HEADERS_OVERHEAD_BYTES : 0);
    }

    /** A duplicate is recognized before the expectations are checked, so that a retry is safe. */
    private void publish(int index, PublishConditions conditions) {
        if (!isGenerated) {
            grantWork();
        }
        Candidate id = stream.ids().candidate(conditions.getMessageId());
        ApiError error = isGenerated ? null : checkMessage(conditions);
        if (error == null && conditions.hasBatchPosition()) {
            error = fastBatches().mayStore(conditions.getBatchPosition())
                    ? checkRoomForId()
                    : JetStreamError.FAST_BATCH_INTERRUPTED.toProto();
        }
        long duplicateOf = error != null || id.isEmpty()
                ? 0
                : stream.ids().find(id, config.getDuplicateWindowNanos(), out.timeNanos());
        if (error == null && duplicateOf == 0) {
            error = checkAndStore(conditions, id);
        }
        if (error == null && conditions.hasBatchPosition()) {
            fastBatches().onPassed(conditions.getBatchPosition());
        }
        if (error != null || duplicateOf != 0) {
            addException(index, duplicateOf, error);
            isStopped = error != null && copy != null;
        }
    }

    private void grantWork() {
        editor.work().grant(workPerMessage(editor.content()));
    }

    static long workPerMessage(StreamContent content) {
        return WORK_PER_MESSAGE + (content.timers.isEmpty() ? 0L : TimerRegistration.WORK_PER_MESSAGE);
    }

    private FastBatchOrder fastBatches() {
        if (fastBatches == null) {
            fastBatches = new FastBatchOrder(stream, out.timeNanos());
        }
        return fastBatches;
    }

    private @Nullable ApiError addToCounter(CounterMessage.State previous) {
        if (copy == null && !previous.sources().isEmpty()) { // a step of a source has few messages
            WorkBudget work = stream.counterWork();
            if (!work.isLeft()) {
                return JetStreamError.COUNTER_OVERLOADED.toProto();
            }
            work.spend(previous.sources().length() / WorkBudget.STORED_BYTES_PER_MESSAGE);
        }
        CounterMessage message = new CounterMessage(record);
        CounterMessage.Result result = copy == null ? message.addTo(previous) : message.addCopyTo(previous);
        if (result.error() != null) {
            return result.error();
        }
        replaceBy(result);
        StreamRecordCursor stored = result.read();
        return config.getMaxMsgSize() > 0 && stored.headersBytes() + stored.dataBytes() > config.getMaxMsgSize()
                ? JetStreamError.MESSAGE_TOO_LARGE.toProto()
                : null;
    }

    private void replaceBy(CounterMessage.@Nullable Result result) {
        sum = result;
        size = result == null ? size : sizeOfMessage(config, subject, result.read());
    }

    private @Nullable ApiError checkMessage(PublishConditions conditions) {
        if (config.getMaxMsgSize() > 0 && record.headersBytes() + record.dataBytes() > config.getMaxMsgSize()) {
            return JetStreamError.MESSAGE_TOO_LARGE.toProto();
        }
        return conditions.getWrongStream() ? JetStreamError.WRONG_STREAM.toProto() : null;
    }

    private @Nullable ApiError checkAndStore(PublishConditions conditions, Candidate id) {
        Rollup rollup = conditions.getRollup();
        if (config.getMaxMsgsPerSubject() > 0 || rollup != Rollup.NONE || conditions.hasExpectedLastSubjectSequence()) {
            stream.displace(editor);
        }
        ApiError error = null;
        if (config.getAllowMsgCounter()) {
            stream.displace(editor);
            error = addToCounter(editor.counter(subject));
        }
        if (error == null) {
            error = checkConditions(conditions);
        }
        boolean isNeeded = isNeeded();
        if (error == null) {
            error = checkRoom(id, isNeeded);
        }
        if (error == null && isNeeded && (isResent || config.getDiscard() == StreamConfig.Discard.NEW)) {
            error = checkDiscardNew(rollup);
        }
        if (error == null) {
            accept(conditions, id, isNeeded);
        }
        return error;
    }

    /** Stores a message that has passed all checks. */
    private void accept(PublishConditions conditions, Candidate id, boolean isNeeded) {
        if (sum != null) {
            counterValues.add(sum.state().value());
            editor.closeRunIfLarge();
        }
        store(conditions.getRollup(), isNeeded);
        stream.ids().onStored(id, editor.content().last, config.getDuplicateWindowNanos(), out.timeNanos());
    }

    private @Nullable ApiError checkConditions(PublishConditions conditions) {
        ApiError error = checkExpectations(conditions);
        if (error == null && conditions.hasTimers()) {
            error = new TimerRegistration(stream, editor).check(conditions.getTimers());
        }
        if (error == null
                && conditions.getRollup() != Rollup.NONE
                && (!config.getAllowRollup() || config.getDenyPurge())) {
            error = JetStreamError.ROLLUP_NOT_PERMITTED.toProto();
        }
        return error;
    }

    private @Nullable ApiError checkExpectations(PublishConditions conditions) {
        long last = editor.content().last;
        if (conditions.hasExpectedLastSequence() && conditions.getExpectedLastSequence() != last) {
            return JetStreamError.WRONG_LAST_SEQUENCE.with(last);
        }
        if (conditions.hasExpectedLastSubjectSequence()) {
            long actual = lastOfSubject(conditions.getExpectedSubject());
            if (actual == WorkBudget.UNFINISHED) {
                return JetStreamError.STORE_WORK_EXCEEDED.with(
                        "too many subjects to search for the expected last sequence, use a narrower subject");
            } else if (actual != conditions.getExpectedLastSubjectSequence()) {
                return JetStreamError.WRONG_LAST_SEQUENCE.with(actual);
            }
        }
        ByteString expectedId = conditions.getExpectedLastMessageId();
        return expectedId.isEmpty() || stream.ids().isLast(expectedId)
                ? null
                : JetStreamError.WRONG_LAST_MESSAGE_ID.with(stream.ids().describeLast());
    }

    long lastOfSubject(String pattern) {
        if (!pattern.isEmpty()) {
            return editor.content().lastOf(SubjectFilter.of(pattern), editor.work());
        }
        SubjectRow row = editor.subject(subject);
        return row == null ? 0 : row.last;
    }

    /** When asking the consumers has taken too long, a message counts as needed, and the sweep decides about it. */
    private boolean isNeeded() {
        if (config.getRetention() != StreamConfig.Retention.INTEREST || !asking.isLeft()) {
            return true;
        }
        return needed.computeIfAbsent(subject, this::askConsumers).test(sequence);
    }

    private LongPredicate askConsumers(ByteString about) {
        return stream.neededOf(about, asking);
    }

    private @Nullable ApiError checkRoomForId() {
        if (room.idBytes() > 0) {
            return null;
        }
        if (exceptions.isEmpty()) {
            out.add(new TrimUnfinished()); // a tick drops the expired IDs of the other streams
        }
        return room.error();
    }

    private @Nullable ApiError checkRoom(Candidate id, boolean isNeeded) {
        ApiError error = id.isEmpty() ? null : checkRoomForId();
        if (error != null) {
            return error;
        }
        if (isNeeded && isBeyondRoom()) {
            stream.displace(editor);
            return isBeyondRoom() ? room.error() : null;
        }
        return null;
    }

    private boolean isBeyondRoom() {
        return editor.content().bytes + size > room.bytes();
    }

    /** A message that replaces the oldest one of its subject may use the room of that one. */
    private @Nullable ApiError checkDiscardNew(Rollup rollup) {
        StreamContent content = editor.content();
        SubjectRow row = config.getMaxMsgsPerSubject() > 0 ? editor.subject(subject) : null;
        long freedBytes = 0;
        ApiError full = row == null ? null : checkSubject(editor, row, config.getMaxMsgsPerSubject());
        if (row != null && full != null) {
            if ((isResent || config.getDiscardNewPerSubject()) && rollup == Rollup.NONE) {
                return full;
            }
            RunManifest run = editor.oldestRunOf(row);
            freedBytes = run.sizeAt(run.firstOf(row));
        } else if (config.getMaxMsgs() > 0 && content.messages >= config.getMaxMsgs()) {
            return JetStreamError.MAX_MESSAGES_EXCEEDED.toProto();
        }
        return config.getMaxBytes() > 0 && size > freedBytes && content.bytes - freedBytes + size > config.getMaxBytes()
                ? JetStreamError.MAX_BYTES_EXCEEDED.toProto()
                : null;
    }

    /** Returns an error unless the subject is known to have fewer messages than this. */
    static @Nullable ApiError checkSubject(StreamContentEditor editor, SubjectRow row, long messages) {
        long stored = editor.countUpTo(row, messages);
        if (stored == WorkBudget.UNFINISHED) {
            return JetStreamError.STORE_WORK_EXCEEDED.with(
                    "too many messages of the subject to count while a purge is being cleaned up, try again");
        }
        return stored < messages ? null : JetStreamError.MAX_MESSAGES_PER_SUBJECT_EXCEEDED.toProto();
    }

    /** A message that no consumer needs takes a sequence like any other, and is removed at once. Its rollup applies. */
    void store(Rollup rollup, boolean isNeeded) {
        if (isNeeded && config.hasRepublish() && !isResent) {
            toRepublish.add(new MessagesToRepublish.Message(sequence, timeNanos, lastOfSubject(""), presentRecord()));
        }
        if (rollup == Rollup.ALL) {
            editor.clear();
        }
        editor.continueAt(sequence, timeNanos);
        SubjectRow row = sum == null
                ? editor.append(subject, editor.subject(subject), size, records, start, record.end())
                : editor.append(
                        subject,
                        editor.subject(subject),
                        size,
                        sum.record(),
                        0,
                        sum.record().size());
        subject = row.subject; // the next message is likely to have it too, and the same object is found fastest
        if (copy != null && record.headersBytes() > 0 && stream.config().getAllowRollup()) {
            new TimerRegistration(stream, editor).onCopied(row, record.headers());
        }
        if (!asking.isLeft() && config.getRetention() == StreamConfig.Retention.INTEREST) {
            stream.sweepLater(row.last, row.last);
        }

        if (rollup == Rollup.SUBJECT) {
            rollUp(row);
        } else if (isNeeded && config.getMaxMsgsPerSubject() > 0) {
            limitSubject(row, config.getMaxMsgsPerSubject());
        }
        if (!isNeeded) {
            editor.removeNewest();
        }
    }

    /** The present message with its length. */
    final ByteString presentRecord() {
        return sum == null ? records.substring(start, record.end()) : sum.record();
    }

    private void rollUp(SubjectRow row) {
        WorkBudget work = editor.work();
        if (row.keepFrom > 0 && editor.oldestRunOf(row).firstOf(row) < row.keepFrom) {
            work = stream.backlogWork(); // the sweep has yet to finish an earlier roll-up
            work.grant(workPerMessage(editor.content()));
        }
        if (!editor.spending(work, () -> editor.tryRemoveThrough(row, row.last - 1))) {
            row.keepFrom = row.last;
            stream.sweepLater(editor.oldestRunOf(row).first(), row.last);
        }
    }

    /** The new message replaces one. Any further excess is the backlog of a lowered limit. */
    private void limitSubject(SubjectRow row, long messagesMax) {
        if (row.messages > messagesMax && editor.work().isLeft()) {
            editor.tryRemoveOldest(row, row.last);
        }
        if (row.messages > messagesMax && !editor.spending(stream.backlogWork(), () -> tryTrim(row, messagesMax))) {
            row.keepFrom = messagesMax == 1 ? row.last : row.keepFrom;
            stream.sweepLater(editor.oldestRunOf(row).first(), row.last);
        }
    }

    private boolean tryTrim(SubjectRow row, long messagesMax) {
        while (row.messages > messagesMax && editor.work().isLeft()) {
            editor.tryRemoveOldest(row, row.last);
        }
        return row.messages <= messagesMax;
    }

    private void addException(int index, long duplicateOf, @Nullable ApiError error) {
        ApiError reason = error == null ? ApiError.getDefaultInstance() : error;
        UnstoredRecords.Builder last = exceptions.isEmpty() ? null : exceptions.get(exceptions.size() - 1);
        if (last != null
                && last.getIndex() + last.getCount() == index
                && last.getDuplicateOf() == duplicateOf
                && last.getError().equals(reason)) {
            last.setCount(last.getCount() + 1);
            return;
        }
        UnstoredRecords.Builder added =
                UnstoredRecords.newBuilder().setIndex(index).setCount(1).setDuplicateOf(duplicateOf);
        exceptions.add(error == null ? added : added.setError(error));
    }
}
