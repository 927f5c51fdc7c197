package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.jetstream.MessageSchedule;
import io.stanchion.gateway.jetstream.StreamSubjectTransform;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.ScheduleStepProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.model.ScheduleStep;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.StreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evaluates the schedules of one {@link ScheduleStep}, as many as fit into one command, and builds that command. Owned by {@code jetstream-copy}. */
final class ScheduleCommandBuilder {
    private static final Logger log = LoggerFactory.getLogger(ScheduleCommandBuilder.class);
    private static final RateLimitedLogger INVALID = new RateLimitedLogger(log::warn);

    // A command ends with the schedule that reaches one of these limits. Each schedule may need a read from the disk.
    private static final int BYTES_MAX = 256 << 10;
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    private final ScheduleStep step;
    private final StreamReader streams;
    private final MessageReader messages;
    private final StreamSubjectTransform transform;
    private final ScheduleStepProto.Builder advances;
    private final List<ByteString> records = new ArrayList<>();
    private int bytes;
    private boolean isFull;

    /** The only message of this command, if it is large. */
    private @Nullable LargeMessageReference large;

    private record Content(
            StreamRecordCursor.Fields fields, @Nullable LargeMessageReference large) {}

    ScheduleCommandBuilder(ScheduleStep step, StreamReader streams, MessageReader messages) {
        this.step = step;
        this.streams = streams;
        this.messages = messages;
        transform = StreamSubjectTransform.of(step.config().getSubjectTransform());
        advances = ScheduleStepProto.newBuilder().setStreamId(step.streamId());
    }

    CommandProto.Builder build() {
        long begunNanos = System.nanoTime();
        for (ScheduleStep.Due due : step.schedules()) {
            try {
                Content stored = read(due.sequence());
                if (stored != null) {
                    evaluate(due, stored);
                }
            } catch (NotFetchedException miss) {
                if (advances.getAdvancesCount() == 0) {
                    throw miss;
                }
                break; // the next step waits for it
            }
            if (isFull || System.nanoTime() - begunNanos > NANOS_MAX) {
                break;
            }
        }
        return CommandProto.newBuilder()
                .setStream(StreamCommand.newBuilder()
                        .setAccount(step.account())
                        .setName(step.config().getName())
                        .setPublish(PublishProto.newBuilder()
                                .setRecords(ByteString.copyFrom(records))
                                .setSchedules(advances)));
    }

    /** The message whose data must be uploaded before the result of {@link #build}; null if there is none. */
    @Nullable
    LargeData large() {
        return large == null ? null : LargeData.of(large, messages);
    }

    private void evaluate(ScheduleStep.Due due, Content stored) {
        ScheduleAdvance.Builder advance =
                ScheduleAdvance.newBuilder().setSequence(due.sequence()).setDueNanos(due.dueNanos());
        MessageSchedule schedule = MessageSchedule.tryParse(stored.fields.subject(), stored.fields.headers());
        if (schedule == null) {
            INVALID.write(
                    "the schedule in message {} of stream {} in account {} is stopped, because it is invalid or this Java runtime lacks its time zone; publish it again",
                    due.sequence(),
                    step.config().getName(),
                    step.account());
            advances.addAdvances(advance);
            return;
        }
        long timeNanos = due.isPlanned() ? due.dueNanos() : firstNanos(schedule, due);
        if (timeNanos == 0 || timeNanos > step.nowNanos()) {
            advances.addAdvances(advance.setNextNanos(timeNanos));
            return;
        }
        long sampled = schedule.source().isEmpty() ? 0 : lastOf(schedule.source());
        Content content = sampled == 0 ? stored : read(sampled);
        if (content != null) { // otherwise the next step finds the message that has replaced the sample
            fire(schedule, content, advance.setNextNanos(schedule.nextNanos(timeNanos, step.nowNanos())));
        }
    }

    private void fire(MessageSchedule schedule, Content content, ScheduleAdvance.Builder advance) {
        if (content.large == null || records.isEmpty()) {
            Subject target =
                    transform.applyToCopy(Subject.ofBytes(schedule.target().toByteArray()));
            ByteString record = RunRecordCursor.of(StreamRecordCursor.of(
                    UnsafeByteOperations.unsafeWrap(target.array()),
                    schedule.headersOfMessage(content.fields.headers(), advance.getNextNanos()),
                    content.fields.data()));
            records.add(ByteString.copyFrom(record.toByteArray())); // a slice would keep its whole run in memory
            bytes += record.size();
            large = content.large;
            advances.addAdvances(advance.setFires(true).setRollsUp(schedule.rollsUp()));
        }
        isFull = content.large != null || bytes >= BYTES_MAX;
    }

    private long firstNanos(MessageSchedule schedule, ScheduleStep.Due due) {
        return due.sequence() <= step.loadedUntil()
                ? schedule.resumedNanos(due.dueNanos(), step.nowNanos())
                : schedule.firstNanos(due.dueNanos());
    }

    private long lastOf(ByteString subject) {
        Long last = streams.read(
                step.streamId(), content -> content.lastOf(SubjectFilter.literal(subject), WorkBudget.step()));
        return last == null ? 0 : last;
    }

    /** Returns null if the message was deleted meanwhile. */
    private @Nullable Content read(long wanted) {
        List<Content> found = new ArrayList<>(1);
        messages.read(step.streamId(), wanted, wanted, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString record) {
                found.add(new Content(StreamRecordCursor.parse(record), null));
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
                found.add(new Content(StreamRecordCursor.parse(record.reply()), record));
            }
        });
        if (found.isEmpty()) {
            streams.requireDeleted(step.streamId(), wanted, wanted);
            return null;
        }
        return found.get(0);
    }
}
