package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.TimerConditions;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads what the headers of a published message ask of its stream. */
final class PublishHeaders {
    /** The headers whose values are read here. If one is repeated, its first value counts. */
    private static final List<String> WITH_VALUE = List.of(
            "Msg-Id",
            "Expected-Last-Subject-Sequence",
            "Expected-Stream",
            "Expected-Last-Sequence",
            "Expected-Last-Subject-Sequence-Subject",
            "Expected-Last-Msg-Id",
            "Rollup");

    private PublishHeaders() {}

    /**
     * Returns null if the headers ask for nothing.
     *
     * @throws ApiException if they ask for what the stream does not allow
     */
    static PublishConditions.@Nullable Builder read(Message message, StreamConfig stream) throws ApiException {
        ApiException.refuseIf(message.headerBytes() > HeaderBlock.STORED_BYTES_MAX, JetStreamError.HEADERS_TOO_LARGE);
        PublishConditions.Builder conditions = PublishConditions.newBuilder();
        NatsHeaderCursor headers = new NatsHeaderCursor(message);
        boolean isAnySet = false;
        int seenBits = 0;
        while (headers.next()) {
            String name = headers.name();
            // A restore takes the positions of sources from this header.
            ApiException.refuseIf(
                    name.equals("Stream-Source") && !RepublishSender.isSenderOf(message),
                    JetStreamError.SOURCE_HEADER_NOT_ALLOWED);
            int index = WITH_VALUE.indexOf(name);
            int bit = index < 0 ? 0 : 1 << index;
            isAnySet |= (seenBits & bit) == 0 && headers.hasValue() && read(name, headers, stream, conditions);
            seenBits |= bit;
        }
        ApiException.refuseIf(
                !conditions.getExpectedSubject().isEmpty() && !conditions.hasExpectedLastSubjectSequence(),
                JetStreamError.SUBJECT_SEQUENCE_MISSING);
        return isAnySet ? conditions : null;
    }

    /** Returns false if the header is no condition. */
    private static boolean read(
            String name, NatsHeaderCursor header, StreamConfig stream, PublishConditions.Builder conditions)
            throws ApiException {
        switch (name) {
            case "Msg-Id" -> conditions.setMessageId(header.value());
            case "Expected-Stream" -> {
                return conditions
                        .setWrongStream(!header.text().equals(stream.getName()))
                        .getWrongStream();
            }
            case "Expected-Last-Sequence" ->
                conditions.setExpectedLastSequence(NatsHeaderCursor.parseNumber(header.text()));
            case "Expected-Last-Subject-Sequence" ->
                conditions.setExpectedLastSubjectSequence(NatsHeaderCursor.parseNumber(header.text()));
            case "Expected-Last-Subject-Sequence-Subject" -> {
                ApiException.refuseIf(!JetStreamFieldRules.isPattern(header.text()), JetStreamError.BAD_REQUEST);
                conditions.setExpectedSubject(header.text());
            }
            case "Expected-Last-Msg-Id" -> conditions.setExpectedLastMessageId(header.value());
            case "Rollup" -> conditions.setRollup(rollupOf(header.text()));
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
