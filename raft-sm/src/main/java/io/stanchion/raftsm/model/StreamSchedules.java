package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.ScheduleStepProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.model.MessageTimers.Deadline;
import io.stanchion.raftsm.model.MessageTimers.Timer;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The message schedules of one stream. The leader evaluates them, because apply reads no payloads, and nodes may have different time zone
 * rules. One command stores the message of a schedule and advances its time, if that time is still the same. So a schedule fires exactly once
 * for each time, also across leader changes. Owned by the apply thread.
 */
public record StreamSchedules(Stream stream) {
    public static final int STEP_SCHEDULES_MAX = 512;

    /** Each costs the lookup of a row while apply waits. */
    private static final int STEP_DEADLINES_MAX = 128;

    /** For the roll-up and the limits after one message, and for deleting its schedule. */
    private static final int WORK_PER_MESSAGE = 8 * WorkBudget.ROW;

    /** Null if nothing is due. Changes nothing, and does a bounded amount of work. */
    public @Nullable ScheduleStep nextStep(long nowNanos) {
        if (stream.scheduleDueNanos() > nowNanos) {
            return null;
        }
        List<ScheduleStep.Due> due = firstDue(nowNanos).stream()
                .filter(timer -> timer.sequence >= stream.content().first)
                .map(timer -> new ScheduleStep.Due(timer.sequence, timer.dueNanos, timer.isPlanned))
                .toList();
        return new ScheduleStep(
                stream.account(),
                stream.channel().id(),
                stream.config(),
                nowNanos,
                stream.load().getLoadedUntil(),
                due);
    }

    private List<Timer> firstDue(long nowNanos) {
        MessageTimers timers = stream.content().timers;
        List<Timer> due = new ArrayList<>();
        for (Deadline deadline : timers.firstSchedules(STEP_DEADLINES_MAX)) {
            List<Timer> more = deadline.nanos <= nowNanos ? timers.dueAt(deadline) : List.of();
            if (more.isEmpty() || due.size() + more.size() > STEP_SCHEDULES_MAX) {
                break;
            }
            due.addAll(more);
        }
        return due;
    }

    /** A schedule whose message is refused stays due. The reply has that error if no other schedule has advanced. */
    public StreamReply advance(
            ScheduleStepProto step, ByteString records, JetStreamLimits limits, EffectCollector out) {
        if (step.getStreamId() != stream.channel().id() || stream.scheduleDueNanos() > out.timeNanos()) {
            return StreamReply.getDefaultInstance();
        }
        MessageTimers timers = stream.content().timers;
        RunRecordCursor cursor = new RunRecordCursor(records);
        StreamReply.Builder reply = StreamReply.newBuilder();
        StreamContentEditor editor = stream.edit(Cause.LIMITS, out);
        StorageQuota.Room room = stream.room(limits);
        boolean hasAdvanced = false;
        for (ScheduleAdvance advance : step.getAdvancesList()) {
            int start = cursor.end();
            boolean fires = advance.getFires() && cursor.next();
            Timer schedule = unchanged(advance);
            if (schedule == null || advance.getDueNanos() > out.timeNanos()) {
                continue;
            }
            ApiError error = fires
                    ? fire(
                            advance,
                            records.substring(start, cursor.end()),
                            editor,
                            room.plus(freedBytes(advance, schedule)),
                            out)
                    : null;
            if (error == null) {
                setNext(advance, out.timeNanos());
                hasAdvanced = true;
            } else {
                reply.setError(error);
            }
        }
        stream.finish(editor, out);
        endPurged(out.timeNanos());
        List<Deadline> first = timers.firstSchedules(1);
        timers.dueNanos = first.isEmpty() ? MessageTimers.NONE : first.get(0).nanos;
        stream.channel().changed();
        stream.requestTimerTick(out);
        return hasAdvanced ? StreamReply.getDefaultInstance() : reply.build();
    }

    private @Nullable Timer unchanged(ScheduleAdvance advance) {
        Timer timer = stream.content().timers.of(advance.getSequence());
        return timer != null && timer.sequence >= stream.content().first && timer.dueNanos == advance.getDueNanos()
                ? timer
                : null;
    }

    /** A message may use the room of the schedule that it deletes. Otherwise an account that is full of schedules would stay full. */
    private long freedBytes(ScheduleAdvance advance, Timer schedule) {
        return advance.getNextNanos() == 0 ? stream.content().run(schedule.run).sizeAt(schedule.sequence) : 0;
    }

    private @Nullable ApiError fire(
            ScheduleAdvance advance,
            ByteString record,
            StreamContentEditor editor,
            StorageQuota.Room room,
            EffectCollector out) {
        PublishConditions conditions = PublishConditions.newBuilder()
                .setRollup(advance.getRollsUp() ? Rollup.SUBJECT : Rollup.NONE)
                .build();
        stream.work().grant(WORK_PER_MESSAGE);
        StreamReply reply = stream.storeGenerated(editor, record, List.of(conditions), room, out);
        return reply.getExceptionsCount() == 0 ? null : reply.getExceptions(0).getError();
    }

    /** If a message was stored, its headers or the limits of the stream may have changed the schedule already. */
    private void setNext(ScheduleAdvance advance, long nowNanos) {
        StreamContent content = stream.content();
        Timer schedule = unchanged(advance);
        if (schedule != null && advance.getNextNanos() != 0) {
            content.timers.reschedule(schedule, advance.getNextNanos(), nowNanos);
        } else if (schedule != null) {
            end(schedule);
        }
    }

    /** The schedules of {@link PurgedRuns} must not hold up the others in the queue. */
    private void endPurged(long nowNanos) {
        StreamContent content = stream.content();
        if (!content.purged.isEmpty()) {
            firstDue(nowNanos).stream()
                    .filter(timer -> timer.sequence < content.first)
                    .forEach(this::end);
        }
    }

    private void end(Timer schedule) {
        StreamContent content = stream.content();
        ByteString subject = content.run(schedule.run).subjectAt(schedule.sequence);
        content.timers.endSchedule(schedule, Objects.requireNonNull(content.subject(subject)));
    }
}
