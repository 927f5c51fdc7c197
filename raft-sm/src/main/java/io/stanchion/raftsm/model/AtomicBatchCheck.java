package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the messages of an atomic batch would change, while they are checked and none is stored. As in nats-server, expectations refer to the stream
 * before the batch, and the limits must have room for all messages, also for those that replace others.
 */
final class AtomicBatchCheck {
    /** Beyond the storage limits. An MQTT client must replace its session record before it can receive the messages that fill the store. */
    private static final long RESERVE_BYTES = 4 << 20;

    private final StreamConfig config;
    private final StreamContentEditor editor;
    private final StorageQuota.Room room;
    private final Set<ByteString> ids = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    private final Map<ByteString, Integer> messagesBySubject =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<ByteString, CounterMessage.State> counters =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final List<CounterMessage.Result> sums = new ArrayList<>();
    private int messages;
    private long bytes;

    AtomicBatchCheck(StreamConfig config, StreamContentEditor editor, StorageQuota.Room room) {
        this.config = config;
        this.editor = editor;
        this.room = room;
    }

    /** Returns why the next message conflicts with the earlier ones, or null. */
    @Nullable
    ApiError checkConflicts(ByteString subject, PublishConditions conditions) {
        if (!conditions.getMessageId().isEmpty() && !ids.add(conditions.getMessageId())) {
            return JetStreamError.ATOMIC_DUPLICATE.toProto();
        } else if (conditions.hasExpectedLastSequence() && messages > 0) {
            long last = editor.content().last + messages;
            return conditions.getExpectedLastSequence() == last
                    ? JetStreamError.EXPECTATION_WITHIN_BATCH.toProto()
                    : JetStreamError.WRONG_LAST_SEQUENCE.with(last);
        } else if (conditions.hasExpectedLastSubjectSequence()
                && messagesBySubject.containsKey(
                        conditions.getExpectedSubject().isEmpty() ? subject : conditions.getExpectedSubjectBytes())) {
            return JetStreamError.EXPECTATION_WITHIN_BATCH.toProto();
        } else if (conditions.getRollup() == Rollup.SUBJECT && messagesBySubject.containsKey(subject)) {
            return JetStreamError.ROLLUP_WITHIN_BATCH.with("sub");
        }
        return conditions.getRollup() == Rollup.ALL && messages > 0
                ? JetStreamError.ROLLUP_WITHIN_BATCH.with("all")
                : null;
    }

    /** Counts the next message. Returns the limit that the batch exceeds with it, or null. */
    @Nullable
    ApiError add(ByteString subject, int size, PublishConditions conditions, CounterMessage.@Nullable Result sum) {
        int ofSubject = messagesBySubject.merge(subject, 1, Integer::sum);
        messages++;
        bytes += size;
        if (sum != null) {
            counters.put(subject, sum.state());
            sums.add(sum);
        }
        StreamContent content = editor.content();
        if (content.bytes + bytes - (conditions.getMayUseReserve() ? RESERVE_BYTES : 0) > room.bytes()) {
            return room.error();
        } else if (config.getDiscard() != StreamConfig.Discard.NEW) {
            return null;
        } else if (config.getMaxMsgs() > 0 && content.messages + messages > config.getMaxMsgs()) {
            return JetStreamError.MAX_MESSAGES_EXCEEDED.toProto();
        } else if (config.getMaxBytes() > 0 && content.bytes + bytes > config.getMaxBytes()) {
            return JetStreamError.MAX_BYTES_EXCEEDED.toProto();
        } else if (!config.getDiscardNewPerSubject() || conditions.getRollup() != Rollup.NONE) {
            return null;
        }
        SubjectRow row = editor.subject(subject);
        long storedMax = config.getMaxMsgsPerSubject() - ofSubject;
        if (storedMax < 0) {
            return JetStreamError.MAX_MESSAGES_PER_SUBJECT_EXCEEDED.toProto();
        }
        return row == null ? null : StreamAppender.checkSubject(editor, row, storedMax + 1);
    }

    /** The counter after the messages so far. */
    CounterMessage.State counter(ByteString subject) {
        CounterMessage.State changed = counters.get(subject);
        return changed != null ? changed : editor.counter(subject);
    }

    /** Null unless the stream has counters. */
    CounterMessage.@Nullable Result sumAt(int index) {
        return sums.isEmpty() ? null : sums.get(index);
    }
}
