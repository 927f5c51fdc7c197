package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.TimerConditions;
import io.stanchion.raftsm.model.MessageTimers.Timer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sets the timers that the headers of new messages ask for. It reads the stored headers, so a copied or generated message has the same effect as
 * a published message. It ignores invalid values, which only another server can have accepted.
 */
record TimerRegistration(Stream stream, StreamContentEditor editor) {
    /** What the timers add to the cost of removing a message. */
    static final int WORK_PER_MESSAGE = 6 * WorkBudget.ROW;

    /** The gateway has checked the same, but its replica may have been behind. */
    @Nullable
    ApiError check(TimerConditions conditions) {
        if (conditions.getNeedsSchedules() && !stream.config().getAllowMsgSchedules()) {
            return JetStreamError.SCHEDULES_DISABLED.toProto();
        } else if (conditions.getNeedsTtl() && !stream.config().getAllowMsgTtl()) {
            return JetStreamError.MESSAGE_TTL_DISABLED.toProto();
        }
        ByteString cancelled = conditions.getCancelledSchedule();
        SubjectRow row = cancelled.isEmpty() ? null : editor.subject(cancelled);
        return row != null && timers().scheduleOf(row) == null ? JetStreamError.SCHEDULER_INVALID.toProto() : null;
    }

    private MessageTimers timers() {
        return editor.content().timers;
    }

    /** @param run has only the message that was just appended to this subject */
    void onAppended(SubjectRow subject, ByteString run, long timeNanos) {
        StreamConfig config = stream.config();
        StreamRecordCursor record = new StreamRecordCursor(run);
        if (!record.next() || (record.headersBytes() == 0 && !config.getAllowMsgSchedules())) {
            return;
        }
        HeaderBlock headers = HeaderBlock.of(record.headers());
        long storedNanos = Math.max(1, timeNanos);
        long expiryNanos =
                config.getAllowMsgTtl() ? expiryOf(TimerHeaders.ttlSecondsIn(headers, config), storedNanos) : 0;
        boolean isMarker = config.getAllowMsgTtl() && TimerHeaders.isMarker(headers);
        String pattern = config.getAllowMsgSchedules() ? headers.text(TimerHeaders.SCHEDULE) : "";
        boolean isSchedule = !pattern.isEmpty();
        if (config.getAllowMsgSchedules()) {
            ByteString scheduler = headers.value(TimerHeaders.SCHEDULER);
            if (isSchedule || scheduler.isEmpty()) {
                endScheduleOf(subject);
            }
            if (!scheduler.isEmpty() && !scheduler.equals(subject.subject)) {
                advance(scheduler, headers.text(TimerHeaders.SCHEDULE_NEXT), storedNanos);
            }
        }
        if (expiryNanos != 0 || isMarker || isSchedule) {
            Timer timer = timers().add(subject.last, subject.runs.last(), storedNanos, expiryNanos, isMarker);
            if (isSchedule) {
                timers().beginSchedule(timer, subject, storedNanos, TimerHeaders.parseAt(pattern));
            }
        }
    }

    private static long expiryOf(long ttlSeconds, long storedNanos) {
        if (ttlSeconds == TimerHeaders.NEVER) {
            return MessageTimers.NONE;
        }
        long ttlNanos = TimeUnit.SECONDS.toNanos(ttlSeconds);
        return ttlNanos > 0 && ttlNanos < Long.MAX_VALUE - storedNanos ? storedNanos + ttlNanos : 0;
    }

    private void endScheduleOf(SubjectRow subject) {
        Timer schedule = timers().scheduleOf(subject);
        if (schedule != null) {
            timers().endSchedule(schedule, subject);
        }
    }

    /** The new message says how the schedule on another subject continues. */
    private void advance(ByteString scheduler, String next, long storedNanos) {
        SubjectRow subject = editor.subject(scheduler);
        Timer schedule = subject == null ? null : timers().scheduleOf(subject);
        if (subject == null || schedule == null || schedule.sequence < editor.content().first) {
            return;
        } else if (!next.equals(TimerHeaders.PURGE)) {
            timers().reschedule(schedule, TimerHeaders.parseTime(next), storedNanos);
            return;
        }
        purge(subject, schedule.run, schedule.sequence);
    }

    /** A copy that allows roll-ups deletes a schedule together with its origin, although the schedule is an ordinary message here. */
    void onCopied(SubjectRow stored, ByteString headerBlock) {
        HeaderBlock headers = HeaderBlock.of(headerBlock);
        if (headers.text(TimerHeaders.SCHEDULE_NEXT).equals(TimerHeaders.PURGE)) {
            ByteString scheduler = headers.value(TimerHeaders.SCHEDULER);
            SubjectRow subject =
                    scheduler.isEmpty() || scheduler.equals(stored.subject) ? null : editor.subject(scheduler);
            if (subject != null) {
                purge(subject, subject.runs.last(), subject.last);
            }
        }
    }

    /** Removes one message at once, and leaves the other messages of its subject to the sweep. */
    private void purge(SubjectRow subject, long run, long sequence) {
        editor.remove(editor.content().run(run), sequence);
        if (subject.messages > 0) {
            subject.keepFrom = subject.last + 1;
            stream.sweepLater(editor.oldestRunOf(subject).first(), subject.last);
        }
    }
}
