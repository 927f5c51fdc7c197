package io.stanchion.gateway.mqtt;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.SessionRecord;

/**
 * One version of a session.
 *
 * @param sequence of the record in its stream; 0 if the client ID has no session
 */
record StoredSession(String clientId, long sequence, SessionRecord record) {
    static final String PREFIX = "$MQTT.sess.";

    static StoredSession of(StoredMessage message) {
        String clientId = message.getSubject().substring(PREFIX.length()).toStringUtf8();
        try {
            return new StoredSession(clientId, message.getSequence(), SessionRecord.parseFrom(message.getData()));
        } catch (InvalidProtocolBufferException e) {
            throw new SessionException(
                    SessionException.Kind.UNAVAILABLE,
                    "message " + message.getSequence() + " of the stream " + MqttStore.SESSIONS
                            + " is no session; delete it");
        }
    }

    boolean isHeld() {
        return !record.getConnection().isEmpty();
    }

    /** The connection that holds a session listens here for the request to release it. */
    static Subject subjectOf(String connection) {
        return Subject.of(Topics.INTERNAL + "conn." + connection);
    }

    static String consumerName(String sessionId, long number) {
        return sessionId + "_" + number;
    }
}
