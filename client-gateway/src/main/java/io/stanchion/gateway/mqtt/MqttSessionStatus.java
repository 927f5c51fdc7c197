package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A stored MQTT session, for monitoring.
 *
 * @param filters its topic filters
 * @param consumers the names of its consumers in {@link #STREAM}
 */
public record MqttSessionStatus(
        String clientId, boolean isOnline, boolean isPersistent, List<String> filters, List<String> consumers) {
    public static final String STREAM = MqttStore.SESSIONS;

    /** The subjects of the sessions in that stream. */
    public static final String SUBJECTS = StoredSession.PREFIX + "*";

    /** Empty if the message is no session. */
    public static Optional<MqttSessionStatus> of(StoredMessage message) {
        StoredSession session;
        try {
            session = StoredSession.of(message);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        SessionRecord record = session.record();
        return Optional.of(new MqttSessionStatus(
                session.clientId(),
                session.isHeld(),
                !record.getClean(),
                record.getFiltersList().stream()
                        .map(MqttSessionStatus::topicFilter)
                        .toList(),
                record.getFiltersList().stream()
                        .filter(filter -> filter.getConsumer() != 0)
                        .map(filter -> StoredSession.consumerName(record.getId(), filter.getConsumer()))
                        .toList()));
    }

    private static String topicFilter(FilterRecord filter) {
        byte[] topic = Topics.toTopic(Subject.ofBytes(filter.getPattern().toByteArray()));
        return topic == null
                ? ""
                : Arrays.stream(new String(topic, UTF_8).split("/", -1))
                        .map(level -> switch (level) {
                            case "*" -> "+";
                            case ">" -> "#";
                            default -> level;
                        })
                        .collect(Collectors.joining("/"));
    }
}
