package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.TimerConditions;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads what the headers of a published message ask of its stream. */
final class PublishHeaders {

    private PublishHeaders() {}

    /**
     * Returns null if the headers ask for nothing.
     *
     * @throws ApiException if they ask for what the stream does not allow
     */
    static PublishConditions.@Nullable Builder read(Message message, StreamConfig stream) throws ApiException {
        ApiException.refuseIf(message.headerBytes() > HeaderBlock.STORED_BYTES_MAX, JetStreamError.HEADERS_TOO_LARGE);
        HeaderBlock headers = message.headers();
        // A restore takes the positions of sources from this header.
        ApiException.refuseIf(
                headers.has(SourceHeaders.NAME) && !ServerSender.isOriginOf(message),
                JetStreamError.SOURCE_HEADER_NOT_ALLOWED);
        PublishConditions.Builder conditions = PublishConditions.newBuilder();
        String mqttId = MqttLinkSubjects.messageIdOf(message, headers);
        boolean isAnySet = !mqttId.isEmpty();
        if (isAnySet) {
            conditions.setMessageId(ByteString.copyFromUtf8(mqttId));
        }
        for (var header : headers.firstValues("Nats-").entrySet()) {
            isAnySet |= !header.getValue().isEmpty() && read(header.getKey(), header.getValue(), stream, conditions);
        }
        ApiException.refuseIf(
                !conditions.getExpectedSubject().isEmpty() && !conditions.hasExpectedLastSubjectSequence(),
                JetStreamError.SUBJECT_SEQUENCE_MISSING);
        return isAnySet ? conditions : null;
    }

    /** For {@code strict_permissions}: two headers delete or reveal messages on other subjects than the published one. */
    static void authorize(PublishingClient sender, PublishConditions.Builder conditions, StreamConfig stream)
            throws ApiException {
        // Even if the import covers the whole stream: a source or a republish would carry the header into other
        // streams.
        ApiException.refuseIf(
                conditions.getRollup() == PublishConditions.Rollup.ALL && sender instanceof CrossAccountSender,
                JetStreamError.HEADER_NOT_PERMITTED,
                "Nats-Rollup: all; the user must belong to this account, and needs the permission to publish to all subjects of the stream");
        ApiException.refuseIf(
                conditions.getRollup() == PublishConditions.Rollup.ALL
                        && !stream.getSubjectsList().stream()
                                .allMatch(subject -> SubjectAuthorizer.mayPublishToAll(sender, Subject.of(subject))),
                JetStreamError.HEADER_NOT_PERMITTED,
                "Nats-Rollup: all; the user needs the permission to publish to all subjects of the stream");
        if (!conditions.getExpectedSubject().isEmpty()) {
            Subject expected = Subject.of(conditions.getExpectedSubject());
            ApiException.refuseIf(
                    !SubjectAuthorizer.mayPublishToAll(sender, expected)
                            && !SubjectAuthorizer.mayCapture(sender.permissions(), expected),
                    JetStreamError.HEADER_NOT_PERMITTED,
                    "Nats-Expected-Last-Subject-Sequence-Subject; the user needs the permission to publish or to subscribe to that subject");
        }
    }

    /** Returns false if the header is no condition. */
    private static boolean read(
            String name, ByteString value, StreamConfig stream, PublishConditions.Builder conditions)
            throws ApiException {
        switch (name) {
            case "Msg-Id" -> conditions.setMessageId(value);
            case "Expected-Stream" -> {
                return conditions
                        .setWrongStream(!value.toStringUtf8().equals(stream.getName()))
                        .getWrongStream();
            }
            case "Expected-Last-Sequence" ->
                conditions.setExpectedLastSequence(RequestFields.parseNumber(value.toStringUtf8()));
            case "Expected-Last-Subject-Sequence" ->
                conditions.setExpectedLastSubjectSequence(RequestFields.parseNumber(value.toStringUtf8()));
            case "Expected-Last-Subject-Sequence-Subject" -> {
                ApiException.refuseIf(!JetStreamFieldRules.isPattern(value.toStringUtf8()), JetStreamError.BAD_REQUEST);
                conditions.setExpectedSubject(value.toStringUtf8());
            }
            case "Expected-Last-Msg-Id" -> conditions.setExpectedLastMessageId(value);
            case "Rollup" -> conditions.setRollup(rollupOf(value.toStringUtf8()));
            case "TTL", "Schedule", "Scheduler", "Schedule-Next" ->
                conditions.setTimers(TimerConditions.getDefaultInstance()); // for TimerHeaderValidator
            case "Batch-Id" -> {
                ApiException.refuseIf(!stream.getAllowAtomic(), JetStreamError.ATOMIC_PUBLISH_DISABLED);
                return false;
            }
            case "Incr" -> {
                ApiException.refuseIf(!stream.getAllowMsgCounter(), JetStreamError.COUNTERS_DISABLED);
                return false;
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static PublishConditions.Rollup rollupOf(String value) throws ApiException {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "sub" -> PublishConditions.Rollup.SUBJECT;
            case "all" -> PublishConditions.Rollup.ALL;
            default -> throw new ApiException(JetStreamError.ROLLUP_INVALID, GoQuote.quote(value));
        };
    }
}
