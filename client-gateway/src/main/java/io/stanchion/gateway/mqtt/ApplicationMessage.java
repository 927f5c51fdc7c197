package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StoredMessage;

/** A message of an MQTT client, with its topic as a subject. */
public record ApplicationMessage(Subject subject, ByteString payload, int qos, boolean retain) {
    /** As in nats-server, this header tells NATS subscribers the QoS. */
    static final String HEADER_START = "NATS/1.0\r\nNmqtt-Pub:";

    private static final String PREFIX = "$MQTT.msgs.";
    private static final Subject PREFIX_BYTES = Subject.of(PREFIX);

    /** With one more token, the single pattern {@code a.>} selects the topics of {@code a/#}, which include {@code a}. */
    private static final String SUFFIX = ".$";

    private static final int OVERHEAD_BYTES = 256;

    /** The filter for the stored messages of a subscription. */
    static String storedPattern(Subject pattern) {
        return PREFIX + pattern + (Topics.endsWithRest(pattern) ? "" : SUFFIX);
    }

    /**
     * The inverse of {@link #toRecord}.
     *
     * @throws IllegalArgumentException if that method cannot have written the message
     */
    static ApplicationMessage ofStored(byte[] subject, ByteString headers, ByteString payload) {
        int length = subject.length - PREFIX.length() - SUFFIX.length();
        int qos = headers.size() > HEADER_START.length() ? headers.byteAt(HEADER_START.length()) - '0' : -1;
        if (length > 0 && PREFIX_BYTES.isAt(subject, 0, PREFIX.length()) && isQos(qos)) {
            Subject published = Subject.copyOf(subject, PREFIX.length(), length);
            if (Topics.isPublishable(published)) {
                return new ApplicationMessage(published, payload, qos, false);
            }
        }
        throw new IllegalArgumentException("a stored MQTT message has an invalid subject or QoS");
    }

    static boolean isQos(int number) {
        return number >= 0 && number <= 2;
    }

    static ApplicationMessage ofRetained(StoredMessage stored) {
        ApplicationMessage read = ofStored(stored.getSubject().toByteArray(), stored.getHeaders(), stored.getData());
        return new ApplicationMessage(read.subject, read.payload, read.qos, true);
    }

    ByteString toRecord() {
        return StreamRecordCursor.of(
                ByteString.copyFromUtf8(PREFIX + subject + SUFFIX),
                ByteString.copyFromUtf8(HEADER_START + qos + "\r\n\r\n"),
                payload);
    }

    /** With its topic and its entry in a queue. */
    int heapBytes() {
        return OVERHEAD_BYTES + 2 * subject.length() + payload.size();
    }
}
