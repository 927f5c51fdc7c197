package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.ScheduleStepProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.MessageTimers.Reference;
import io.stanchion.raftsm.model.MessageTimers.Timer;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The message schedules of one stream. The leader evaluates them, because apply reads no payloads, and nodes may have different time zone
 * rules. One command stores the message of a schedule and advances its time, if that time is still the same. So a schedule fires exactly once
 * for each time, also across leader changes. Owned by the apply thread.
 */
public record StreamSchedules(Stream stream) {
    public static final int STEP_SCHEDULES_MAX = 128;

    /** For the roll-up and the limits after one message, and for deleting its schedule. */
    private static final int WORK_PER_MESSAGE = 16 * WorkBudget.ROW;

    /** Null if nothing is due. Changes nothing, and does a bounded amount of work. */
    public @Nullable ScheduleStep nextStep(long nowNanos) {
        if (stream.scheduleDueNanos() > nowNanos) {
            return null;
        }
        MessageTimers timers = stream.content().timers;
        List<ScheduleStep.Due> due = timers.firstSchedules(STEP_SCHEDULES_MAX).stream()
                .filter(queued -> queued.position <= nowNanos && queued.sequence >= stream.content().first)
                .map(queued -> Objects.requireNonNull(timers.of(queued.sequence)))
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

    /** A schedule whose message is refused stays due. The reply has that error if no other schedule has advanced. */
    public StreamReply advance(
            ScheduleStepProto step, ByteString records, JetStreamLimits limits, EffectCollector out) {
        if (step.getStreamId() != stream.channel().id() || stream.scheduleDueNanos() > out.timeNanos()) {
            return StreamReply.getDefaultInstance();
        }
        MessageTimers timers = stream.content().timers;
        RunRecordCursor cursor = new RunRecordCursor(records);
        StreamReply.Builder reply = StreamReply.newBuilder();
        boolean hasAdvanced = false;
        for (ScheduleAdvance advance : step.getAdvancesList()) {
            int start = cursor.end();
            boolean fires = advance.getFires() && cursor.next();
            if (unchanged(advance) == null || advance.getDueNanos() > out.timeNanos()) {
                continue;
            }
            ApiError error = fires ? fire(advance, records.substring(start, cursor.end()), limits, out) : null;
            if (error == null) {
                setNext(advance, out.timeNanos());
                hasAdvanced = true;
            } else {
                reply.setError(error);
            }
        }
        endPurged();
        List<Reference> first = timers.firstSchedules(1);
        timers.dueNanos = first.isEmpty() ? MessageTimers.NONE : first.get(0).position;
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
    private @Nullable ApiError fire(
            ScheduleAdvance advance, ByteString record, JetStreamLimits limits, EffectCollector out) {
        StorageQuota.Room room = stream.room(limits);
        long freedBytes = advance.getNextNanos() == 0
                ? stream.content().runOf(advance.getSequence()).sizeAt(advance.getSequence())
                : 0;
        PublishConditions conditions = PublishConditions.newBuilder()
                .setRollup(advance.getRollsUp() ? Rollup.SUBJECT : Rollup.NONE)
                .build();
        stream.work().grant(WORK_PER_MESSAGE);
        StreamReply reply = stream.storeGenerated(record, List.of(conditions), room.plus(freedBytes), out);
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
    private void endPurged() {
        StreamContent content = stream.content();
        if (!content.purged.isEmpty()) {
            content.timers.firstSchedules(STEP_SCHEDULES_MAX).stream()
                    .filter(queued -> queued.sequence < content.first)
                    .forEach(queued -> end(Objects.requireNonNull(content.timers.of(queued.sequence))));
        }
    }

    private void end(Timer schedule) {
        StreamContent content = stream.content();
        ByteString subject = content.runOf(schedule.sequence).subjectAt(schedule.sequence);
        content.timers.endSchedule(schedule, Objects.requireNonNull(content.subject(subject)));
    }
}
