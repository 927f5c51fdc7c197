package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.mqtt.MqttStreamFormat;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The retained messages of a nats-server, with those that still wait for a PUBREL. */
final class MqttRetainedConversion extends MqttConversion {
    /** The time of the latest such message on each subject, unless the retained one is newer. */
    private final Map<Subject, Long> latestUnreleased = new HashMap<>();

    MqttRetainedConversion(SourceJetStream server, Map<String, SourceStream> listed) {
        super(server, listed, List.of(RETAINED, UNRELEASED));
    }

    @Override
    StreamConfig config() {
        return MqttStreamFormat.retainedStream(replicas());
    }

    @Override
    void prepare() throws SourceException, InterruptedException {
        SourceStreamReader unreleased = read(UNRELEASED);
        for (StoredMessage old = unreleased.next(); old != null; old = unreleased.next()) {
            if (hasRetainFlag(old)) {
                latestUnreleased.put(Objects.requireNonNull(subjectOf(UNRELEASED, old)), old.getTimeNanos());
            }
        }
    }

    /** The flags of the packet follow the QoS. */
    private static boolean hasRetainFlag(StoredMessage unreleased) {
        return digitAt(header(unreleased, "Nmqtt-Pub"), 1) % 2 == 1;
    }

    @Override
    StoredMessage.@Nullable Builder convert(String part, StoredMessage old, long sequence) {
        Subject subject = subjectOf(part, old);
        long unreleasedNanos = latestUnreleased.getOrDefault(subject, 0L);
        if (part.equals(UNRELEASED)) {
            return unreleasedNanos == old.getTimeNanos() && !old.getData().isEmpty()
                    ? tryEncode(subject, old.getData(), 2)
                    : null;
        } else if (unreleasedNanos > old.getTimeNanos()) {
            return null;
        }
        latestUnreleased.remove(subject);
        String flags = header(old, "Nmqtt-RFlags");
        if (flags.isEmpty()) {
            return convertJson(jsonOf(old), subject);
        }
        return old.getData().isEmpty()
                ? null
                : tryEncode(subject, old.getData(), qosIn(digitAt(flags, flags.length() - 1)));
    }

    /** Older versions store a JSON object, and 2.9 stores all of them on one subject. */
    private StoredMessage.@Nullable Builder convertJson(JsonNode old, @Nullable Subject subject) {
        byte[] payload;
        try {
            payload = Base64.getDecoder().decode(old.path("msg").asText());
        } catch (IllegalArgumentException e) {
            payload = new byte[0];
        }
        if (payload.length == 0) {
            count("NOT COPIED: messages without a readable payload", 1);
            return null;
        }
        return tryEncode(
                subject == null ? Subject.of(old.path("subject").asText()) : subject,
                ByteString.copyFrom(payload),
                qosIn(old.path("flags").asInt()));
    }

    private static int qosIn(int flags) {
        return flags >> 1 & 3;
    }

    @Override
    List<ExportedConsumer> consumers() {
        return List.of();
    }
}
