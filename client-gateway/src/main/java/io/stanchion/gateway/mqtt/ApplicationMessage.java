package io.stanchion.gateway.mqtt;

import static io.stanchion.gateway.core.MqttLinkSubjects.HEADER_START;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.PublishedMessage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A message of an MQTT client, with its topic as a subject.
 *
 * @param largePayload a borrowed slice of a {@link ChunkedBuffer}, in place of the payload; null for other messages
 */
public record ApplicationMessage(
        Subject subject,
        ByteString payload,
        int qos,
        boolean retain,
        @Nullable ByteBuf largePayload) {
    private static final String PREFIX = "$MQTT.msgs.";

    private static final Subject PREFIX_BYTES = Subject.of(PREFIX);

    /** With one more token, the single pattern {@code a.>} selects the topics of {@code a/#}, which include {@code a}. */
    private static final String SUFFIX = ".$";

    private static final int OVERHEAD_BYTES = 256;

    /** The topics under {@code spBv1.0/}. */
    private static final Subject SPARKPLUG = Subject.of("spBv1//0.");

    private static final Pattern SPARKPLUG_CERTIFICATE =
            Pattern.compile("[^.]+\\.[^.]+\\.(NBIRTH|DBIRTH)(\\.[^.]+){1,2}");

    public ApplicationMessage(Subject subject, ByteString payload, int qos, boolean retain) {
        this(subject, payload, qos, retain, null);
    }

    /** Copies the payload, unless it is large. */
    public static ApplicationMessage of(Subject subject, ByteBuf payload, int qos, boolean retain) {
        return payload.readableBytes() > ChunkedBuffer.SMALL_BYTES_MAX && ChunkedBuffer.isChunked(payload)
                ? new ApplicationMessage(subject, ByteString.EMPTY, qos, retain, payload)
                : new ApplicationMessage(
                        subject, UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(payload)), qos, retain);
    }

    /** A large payload is not copied, and must stay readable until the result is serialized. */
    PublishedMessage.Builder toProto() {
        return PublishedMessage.newBuilder()
                .setSubject(UnsafeByteOperations.unsafeWrap(subject.array()))
                .setPayload(largePayload == null ? payload : Tunnel.wrap(largePayload))
                .setQos(qos);
    }

    static ByteBuf payloadOf(Message message) {
        ByteBuf content = message.content();
        return content.slice(
                content.readerIndex() + message.headerBytes(), content.readableBytes() - message.headerBytes());
    }

    /** Of the given subject and the payload. */
    int checksum(Subject under) {
        return largePayload == null
                ? MqttLinkSubjects.crc(under, payload.asReadOnlyByteBuffer())
                : MqttLinkSubjects.crc(under, largePayload.nioBuffers());
    }

    int payloadBytes() {
        return largePayload == null ? payload.size() : largePayload.readableBytes();
    }

    /** Keeps a large payload readable until the result has run. */
    Runnable keep() {
        return largePayload == null ? () -> {} : largePayload.retain()::release;
    }

    /** The head and the payload, which the caller releases. A small message gets a network buffer: slow subscribers are disconnected for that memory. */
    ByteBuf newContent(byte[] head) {
        return largePayload != null
                ? ChunkedBuffer.join(head, largePayload)
                : PooledByteBufAllocator.DEFAULT
                        .directBuffer(head.length + payload.size())
                        .writeBytes(head)
                        .writeBytes(payload.asReadOnlyByteBuffer());
    }

    /** Whether a node or a device of Sparkplug B announces itself on this subject. The server retains that message for later subscribers. */
    public static boolean isSparkplugCertificate(Subject subject) {
        return subject.startsWith(SPARKPLUG)
                && SPARKPLUG_CERTIFICATE.matcher(subject.toString()).matches();
    }

    /** The message that the server retains for this one; null if there is none. */
    @Nullable
    ApplicationMessage toRetained() {
        if (retain) {
            return this;
        }
        return isSparkplugCertificate(subject)
                ? new ApplicationMessage(
                        Subject.of("$sparkplug.certificates." + subject), payload, qos, true, largePayload)
                : null;
    }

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
        return StreamRecordCursor.of(storedSubject(), storedHeaders(), payload);
    }

    ByteString storedSubject() {
        return ByteString.copyFromUtf8(PREFIX + subject + SUFFIX);
    }

    ByteString storedHeaders() {
        return ByteString.copyFromUtf8(MqttLinkSubjects.headersOfCopy(qos, ""));
    }

    /** With its topic and its entry in a queue. A large payload has reserved its own memory. */
    int heapBytes() {
        return OVERHEAD_BYTES + 2 * subject.length() + payload.size();
    }
}
