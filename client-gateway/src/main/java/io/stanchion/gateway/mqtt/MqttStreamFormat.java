package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The layout of the two streams of MQTT, for sessions and for an import. The streams have no subjects, so no client can publish into them. */
public final class MqttStreamFormat {
    public static final String SESSIONS_OF_NATS_SERVER = "$MQTT_sess";

    /** For the QoS 2 messages that are not stored together with their packet ID: large ones, and copies. */
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    static final Pattern CLIENT_ID = Pattern.compile("[^\\s.*>]{1,256}");

    private MqttStreamFormat() {}

    public static boolean isClientId(String text) {
        return CLIENT_ID.matcher(text).matches();
    }

    public static boolean isValid(FilterRecord filter) {
        return StoredSession.isValid(filter);
    }

    public static StreamConfig retainedStream(int replicas) {
        return stream(InternalStreams.MQTT_RETAINED, replicas)
                .setDescription("Retained MQTT messages")
                .setMaxMsgsPerSubject(1)
                .build();
    }

    public static StreamConfig sessionStream(int replicas) {
        return stream(InternalStreams.MQTT_SESSIONS, replicas)
                .setDescription("MQTT sessions and their messages")
                .setRetention(StreamConfig.Retention.INTEREST)
                .setDiscard(StreamConfig.Discard.NEW)
                .setDuplicateWindowNanos(DUPLICATE_WINDOW.toNanos())
                .setAllowAtomic(true)
                .setAllowRollup(true)
                .build();
    }

    private static StreamConfig.Builder stream(String name, int replicas) {
        return StreamConfig.newBuilder()
                .setName(name)
                .setMaxConsumers(-1)
                .setMaxMsgs(-1)
                .setMaxBytes(-1)
                .setMaxMsgsPerSubject(-1)
                .setMaxMsgSize(-1)
                .setNumReplicas(replicas);
    }

    /** Never read. Its interest keeps the session records in the stream. */
    public static ConsumerConfig.Builder keeper() {
        return durable("keep_sessions")
                .setDescription("Keeps the MQTT sessions. Do not read or delete it.")
                .setFilterSubject(StoredSession.PREFIX + "*");
    }

    /** The consumer of a subscription. */
    public static ConsumerConfig.Builder consumer(String name, String clientId, Subject pattern) {
        return durable(name)
                .setDescription(clientId)
                .setFilterSubject(ApplicationMessage.storedPattern(pattern))
                .setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_NEW);
    }

    public static String consumerName(String sessionId, long number) {
        return StoredSession.consumerName(sessionId, number);
    }

    /** A session sets the ack wait and the window when it connects. */
    private static ConsumerConfig.Builder durable(String name) {
        return ConsumerConfig.newBuilder()
                .setName(name)
                .setDurableName(name)
                .setDeliverSubject(MqttStore.deliverSubject(name))
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setAckWaitNanos(MqttOptions.DEFAULTS.ackWait().toNanos())
                .setMaxAckPending(1)
                .setMaxDeliver(-1);
    }

    /** The owner of the keeper, and of the consumers of a session without a creator. */
    public static Requester requester() {
        return PrivateSubscriber.CONNECTIONS.toRequester();
    }

    /** Returns null if no session could read the message. */
    public static StoredMessage.@Nullable Builder tryEncode(ApplicationMessage message) {
        return ApplicationMessage.isQos(message.qos())
                        && Topics.isPublishable(message.subject())
                        && !message.subject().hasEmptyToken()
                ? StoredMessage.newBuilder()
                        .setSubject(message.storedSubject())
                        .setHeaders(message.storedHeaders())
                        .setData(message.payload())
                : null;
    }

    public static StoredMessage.Builder encode(String clientId, SessionRecord record) {
        return StoredMessage.newBuilder()
                .setSubject(ByteString.copyFromUtf8(StoredSession.PREFIX + clientId))
                .setData(record.toByteString());
    }
}
