package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.TimerHeaders;
import java.util.function.Predicate;

/**
 * Checks the subjects that a schedule reads and writes, for the user who publishes or restores the schedule. Immutable.
 *
 * @param forChannels apply to exposed channels
 * @param forSources apply to all subjects that are read
 * @param mayWrite applies to all subjects that are written
 */
record ScheduleAuthorizer(
        ChannelAuthorizer channelAccess, Permissions forChannels, Permissions forSources, Predicate<Subject> mayWrite) {
    ScheduleAuthorizer(ChannelAuthorizer channelAccess, Permissions forChannels, Permissions forSubjects) {
        this(channelAccess, forChannels, forSubjects, forSubjects.publish()::permits);
    }

    /** Also checks a schedule that is invalid on this node, because the leader may know more time zones. */
    void checkStored(HeaderBlock headers) throws ApiException {
        ByteString target = headers.value(MessageSchedule.TARGET);
        if (headers.has(TimerHeaders.SCHEDULE) && MessageSchedule.isStorable(target)) {
            checkWrite(target);
            ByteString source = headers.value(MessageSchedule.SOURCE);
            if (MessageSchedule.isStorable(source)) {
                checkRead(source);
            }
        }
    }

    void checkWrite(ByteString subject) throws ApiException {
        checkChannel(subject);
        refuseIf(!mayWrite.test(Subject.ofBytes(subject.toByteArray())), JetStreamError.SCHEDULE_TARGET_NOT_PERMITTED);
    }

    void checkRead(ByteString subject) throws ApiException {
        checkChannel(subject);
        refuseIf(
                !SubjectAuthorizer.mayCapture(forSources, Subject.ofBytes(subject.toByteArray())),
                JetStreamError.SCHEDULE_SOURCE_NOT_PERMITTED);
    }

    private void checkChannel(ByteString subject) throws ApiException {
        refuseIf(
                !channelAccess.mayNameInSchedule(forChannels, subject.toStringUtf8()),
                JetStreamError.CHANNEL_NOT_PERMITTED);
    }
}
