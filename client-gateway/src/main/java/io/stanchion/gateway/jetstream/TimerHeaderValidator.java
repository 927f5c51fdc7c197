package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.gateway.service.Caller;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Checks the TTL and the schedule of the messages for one configuration of a stream, and completes their headers. Immutable. */
final class TimerHeaderValidator {
    private final StreamConfig config;
    private final ChannelAuthorizer channelAccess;
    private final BooleanSupplier hasStrictPermissions;

    /** Only needed for schedules. */
    private final SubjectFilter subjects;

    TimerHeaderValidator(StreamConfig config, PublishContext context) {
        this.config = config;
        channelAccess = context.channelAccess();
        hasStrictPermissions = context.hasStrictPermissions();
        subjects = config.getAllowMsgSchedules() ? SubjectFilter.of(config.getSubjectsList()) : SubjectFilter.ALL;
    }

    /** Returns a copy with a raised TTL, or with the roll-up that a schedule implies; null if neither is needed. Its content must be released. */
    @Nullable
    Message tryComplete(Message message) {
        boolean mayChange = config.getAllowMsgSchedules() || config.getSubjectDeleteMarkerTtlNanos() > 0;
        if (!mayChange || message.headerBytes() > HeaderBlock.STORED_BYTES_MAX) {
            return null;
        }
        HeaderBlock headers = message.headers();
        List<String> replaced = new ArrayList<>();
        List<String> added = new ArrayList<>();
        if (isSchedule(headers) && headers.value(TimerHeaders.ROLLUP).isEmpty()) {
            replaced.add(TimerHeaders.ROLLUP + ":");
            added.add(HeaderBlock.line(TimerHeaders.ROLLUP, TimerHeaders.ROLLUP_SUBJECT));
        }
        long ttl = TimerHeaders.ttlSecondsIn(headers, config);
        if (ttl != TimerHeaders.ttlSeconds(headers, TimerHeaders.TTL)) {
            replaced.add(TimerHeaders.TTL + ":");
            added.add(HeaderBlock.line(TimerHeaders.TTL, Long.toString(ttl)));
        }
        return added.isEmpty()
                ? null
                : HeaderBlocks.replace(
                        message,
                        headers.without(replaced.toArray(String[]::new)).with(added));
    }

    private static boolean isSchedule(HeaderBlock headers) {
        return !headers.value(TimerHeaders.SCHEDULE).isEmpty();
    }

    /**
     * Checks a completed message, and adds to its conditions what apply must check.
     *
     * @param stored the subject of the message after the transform of the stream
     */
    void check(Message message, Subject stored, PublishConditions.Builder conditions) throws ApiException {
        HeaderBlock headers = message.headers();
        ByteString subject = UnsafeByteOperations.unsafeWrap(stored.array());
        conditions.clearTimers(); // it was set only to ask for this check
        long ttl = TimerHeaders.ttlSeconds(headers, TimerHeaders.TTL);
        if (ttl != 0) {
            requireTtl(conditions);
            refuseIf(ttl == TimerHeaders.INVALID, JetStreamError.MESSAGE_TTL_INVALID);
        }
        if (isSchedule(headers)) {
            requireSchedules(conditions);
            checkSchedule(new MessageSchedule(subject, headers), message, conditions);
        }
        checkCancellation(headers, subject, message, conditions);
    }

    private void checkSchedule(MessageSchedule schedule, Message message, PublishConditions.Builder conditions)
            throws ApiException {
        refuseIf(
                schedule.firstNanos(TimerHeaders.nanosOf(Instant.now())) == 0, JetStreamError.SCHEDULE_PATTERN_INVALID);
        if (schedule.hasTtl()) {
            requireTtl(conditions);
        }
        refuseIf(!subjects.matches(schedule.target()), JetStreamError.SCHEDULE_TARGET_INVALID);
        authorizerOf(message).checkWrite(schedule.target());
        if (!schedule.source().isEmpty()) {
            refuseIf(!subjects.matches(schedule.source()), JetStreamError.SCHEDULE_SOURCE_INVALID);
            authorizerOf(message).checkRead(schedule.source());
        }
        refuseIf(conditions.getRollup() != Rollup.SUBJECT, JetStreamError.SCHEDULE_ROLLUP_INVALID);
    }

    /** A client may use the headers of a produced message only to delete a schedule. */
    private void checkCancellation(
            HeaderBlock headers, ByteString subject, Message message, PublishConditions.Builder conditions)
            throws ApiException {
        ByteString scheduler = headers.value(TimerHeaders.SCHEDULER);
        String next = headers.text(TimerHeaders.SCHEDULE_NEXT);
        if (!scheduler.isEmpty() || !next.isEmpty()) {
            refuseIf(
                    !next.equals(TimerHeaders.PURGE)
                            || !MessageSchedule.isStorable(scheduler)
                            || scheduler.equals(subject),
                    JetStreamError.SCHEDULER_INVALID);
            requireSchedules(conditions);
            authorizerOf(message).checkWrite(scheduler);
            conditions.getTimersBuilder().setCancelledSchedule(scheduler);
        }
    }

    /** In nats-server, the permission for the subject of the schedule is enough. The restrictions of a link always apply. */
    private ScheduleAuthorizer authorizerOf(Message message) {
        PublishingClient sender = Objects.requireNonNull(message.sender());
        boolean isStrict = Caller.linkOf(message) != null || hasStrictPermissions.getAsBoolean();
        Permissions user = sender.permissions();
        return isStrict
                ? new ScheduleAuthorizer(
                        channelAccess, user, user, subject -> SubjectAuthorizer.mayPublishToAll(sender, subject))
                : new ScheduleAuthorizer(channelAccess, user, Permissions.ALL);
    }

    private void requireTtl(PublishConditions.Builder conditions) throws ApiException {
        refuseIf(!config.getAllowMsgTtl(), JetStreamError.MESSAGE_TTL_DISABLED);
        conditions.getTimersBuilder().setNeedsTtl(true);
    }

    private void requireSchedules(PublishConditions.Builder conditions) throws ApiException {
        refuseIf(!config.getAllowMsgSchedules(), JetStreamError.SCHEDULES_DISABLED);
        conditions.getTimersBuilder().setNeedsSchedules(true);
    }
}
