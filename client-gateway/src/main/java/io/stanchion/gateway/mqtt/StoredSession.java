package io.stanchion.gateway.mqtt;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.gateway.core.Subject;
import io.stanchion.platform.Platform;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.WillRecord;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * One version of a session.
 *
 * @param key the last token of its subject: the client ID, or the result of {@link #keyOf}
 * @param sequence of the record in its stream; 0 if there is no session
 */
record StoredSession(String key, long sequence, SessionRecord record) {
    static final String PREFIX = "$MQTT.sess.";

    /** No client ID has this character. */
    private static final char USER_SEPARATOR = '>';

    private static final int USER_HASH_BYTES = 16;
    private static final Pattern NAME = Pattern.compile("[\\w-]{1,64}");
    private static final Pattern CONSUMER_NAME = Pattern.compile(NAME + "_\\d{1,20}");
    private static final Pattern PRIVATE_SUBJECT =
            Pattern.compile(Pattern.quote(Topics.INTERNAL) + "(conn\\." + NAME + "|sub\\." + CONSUMER_NAME + ")");
    private static final Pattern KEY = Pattern.compile(MqttStreamFormat.CLIENT_ID + "(>\\p{XDigit}{32})?");

    /** @throws IllegalArgumentException if no session can have written this message */
    static StoredSession of(StoredMessage message) {
        SessionRecord record;
        try {
            record = SessionRecord.parseFrom(message.getData());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a session record", e);
        }
        String subject = message.getSubject().toStringUtf8();
        if (!subject.startsWith(PREFIX) || !isValid(record)) {
            throw new IllegalArgumentException("a session record has an invalid name, subject, QoS or packet ID");
        }
        return new StoredSession(subject.substring(PREFIX.length()), message.getSequence(), record);
    }

    static boolean isValid(SessionRecord record) {
        return NAME.matcher(record.getId()).matches()
                && (record.getConnection().isEmpty()
                        || NAME.matcher(record.getConnection()).matches())
                && (!record.hasWill() || isValid(record.getWill()))
                && record.getFiltersList().stream().allMatch(StoredSession::isValid)
                && fitsPacketId(record.getLastPacketId())
                && record.getReceivedList().stream().allMatch(StoredSession::fitsPacketId)
                && record.getInFlightList().stream()
                        .allMatch(each -> fitsPacketId(each.getPacketId()) && ApplicationMessage.isQos(each.getQos()));
    }

    private static boolean isValid(WillRecord will) {
        return Topics.isPublishable(Subject.ofBytes(will.getSubject().toByteArray()))
                && ApplicationMessage.isQos(will.getQos());
    }

    static boolean isValid(FilterRecord filter) {
        Subject pattern = Subject.ofBytes(filter.getPattern().toByteArray());
        return pattern.isOneArgument()
                && pattern.isPattern()
                && !Topics.isInternal(pattern)
                && ApplicationMessage.isQos(filter.getQos());
    }

    private static boolean fitsPacketId(int number) {
        return number >>> Short.SIZE == 0;
    }

    /** The key of a user's separate session, beside the session that another user has under the plain client ID. */
    static String keyOf(String clientId, String user) {
        return clientId
                + USER_SEPARATOR
                + HexFormat.of()
                        .formatHex(Platform.sha256().digest(user.getBytes(StandardCharsets.UTF_8)), 0, USER_HASH_BYTES);
    }

    String clientId() {
        int end = key.indexOf(USER_SEPARATOR);
        return end < 0 ? key : key.substring(0, end);
    }

    boolean exists() {
        return sequence != 0;
    }

    boolean isHeld() {
        return !record.getConnection().isEmpty();
    }

    /** The connection that holds a session listens here for the request to release it. */
    static Subject subjectOf(String connection) {
        return Subject.of(Topics.INTERNAL + "conn." + connection);
    }

    /** Whether {@link #consumerName} can have made this name. */
    static boolean isConsumerName(String name) {
        return CONSUMER_NAME.matcher(name).matches();
    }

    /** Whether a session can listen on this subject. */
    static boolean isPrivateSubject(Subject subject) {
        return PRIVATE_SUBJECT.matcher(subject.toString()).matches();
    }

    static boolean isKey(String key) {
        return KEY.matcher(key).matches();
    }

    static String consumerName(String sessionId, long number) {
        return sessionId + "_" + number;
    }
}
