package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.mqtt.ApplicationMessage;
import io.stanchion.gateway.mqtt.MqttStreamFormat;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads some of the MQTT streams of a nats-server once, as one stream of this cluster. The sequences of each part follow those of the previous part.
 * Clients can write to these streams, so their content is input.
 */
abstract class MqttConversion {
    static final String SESSIONS = MqttStreamFormat.SESSIONS_OF_NATS_SERVER;
    static final String MESSAGES = "$MQTT_msgs";
    static final String RETAINED = "$MQTT_rmsgs";

    /** The QoS 2 messages that wait for the PUBREL of their publisher. */
    static final String UNRELEASED = "$MQTT_qos2in";

    /** The PUBRELs that wait for the PUBCOMP of a subscriber. */
    static final String RELEASES = "$MQTT_out";

    static final List<String> STREAMS = List.of(SESSIONS, MESSAGES, RETAINED, UNRELEASED, RELEASES);

    private static final SourceStream MISSING = new SourceStream(MissingNode.getInstance(), List.of());

    private final SourceJetStream server;
    private final Map<String, SourceStream> listed;
    private final List<String> parts;
    private final Map<String, Long> counts = new TreeMap<>();
    private @Nullable SourceStreamReader reader;
    private int index;
    private long offset;
    private long timeNanos;

    MqttConversion(SourceJetStream server, Map<String, SourceStream> listed, List<String> parts) {
        this.server = server;
        this.listed = listed;
        this.parts = parts;
    }

    /** Empty if the account has not used MQTT. */
    static List<MqttConversion> of(SourceJetStream server, Map<String, SourceStream> listed) {
        return listed.containsKey(SESSIONS)
                ? List.of(new MqttRetainedConversion(server, listed), new MqttSessionConversion(server, listed))
                : List.of();
    }

    abstract StreamConfig config();

    /** Precedes the first message. */
    abstract void prepare() throws SourceException, InterruptedException;

    /** Returns null to leave the message out. */
    abstract StoredMessage.@Nullable Builder convert(String part, StoredMessage old, long sequence);

    /** Complete after the last message. */
    abstract List<ExportedConsumer> consumers();

    /** Returns null after the last message. */
    final @Nullable StoredMessage next() throws SourceException, InterruptedException {
        if (reader == null) {
            prepare();
            reader = read(parts.get(0));
        }
        while (true) {
            StoredMessage old = reader.next();
            if (old != null) {
                long sequence = offset + old.getSequence();
                StoredMessage.Builder converted = convert(parts.get(index), old, sequence);
                if (converted != null) {
                    timeNanos = Math.max(timeNanos, old.getTimeNanos());
                    return converted
                            .setSequence(sequence)
                            .setTimeNanos(timeNanos)
                            .build();
                }
            } else if (index == parts.size() - 1) {
                return null;
            } else {
                offset += stream(parts.get(index)).last();
                index++;
                reader = read(parts.get(index));
            }
        }
    }

    /** Converts everything, and stores nothing. */
    final LiveImport.Result check() throws SourceException, InterruptedException {
        long first = 0;
        long messages = 0;
        for (StoredMessage message = next(); message != null; message = next()) {
            first = messages == 0 ? message.getSequence() : first;
            messages++;
        }
        return new LiveImport.Result(
                name(), first, last(), messages, consumers().size(), "", notes());
    }

    final String name() {
        return config().getName();
    }

    final long createdNanos() {
        return stream(SESSIONS).createdNanos();
    }

    final int replicas() {
        return Math.max(1, stream(SESSIONS).info().at("/config/num_replicas").asInt());
    }

    final long last() {
        return parts.stream().mapToLong(part -> stream(part).last()).sum();
    }

    final long lastTimeNanos() {
        return Math.max(timeNanos, createdNanos());
    }

    final SourceStream stream(String name) {
        return listed.getOrDefault(name, MISSING);
    }

    final SourceStreamReader read(String name) {
        return new SourceStreamReader(
                server, name, stream(name).first(), stream(name).last());
    }

    final void count(String what, long more) {
        if (more > 0) {
            counts.merge(what, more, Long::sum);
        }
    }

    final List<String> notes() {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + ": " + count.getValue())
                .toList();
    }

    final StoredMessage.@Nullable Builder tryEncode(@Nullable Subject subject, ByteString payload, int qos) {
        StoredMessage.Builder encoded = subject == null
                ? null
                : MqttStreamFormat.tryEncode(new ApplicationMessage(subject, payload, qos, false));
        count("NOT COPIED: messages with an invalid topic or QoS", encoded == null ? 1 : 0);
        return encoded;
    }

    /** The subject under which a client has published the message; null if it is unknown. */
    static @Nullable Subject subjectOf(String part, StoredMessage old) {
        return part.equals(UNRELEASED)
                ? Subject.of(header(old, "Nmqtt-Subject"))
                : MqttLinkSubjects.publishedIn(Subject.ofBytes(old.getSubject().toByteArray()));
    }

    static String header(StoredMessage message, String name) {
        return HeaderBlock.of(message.getHeaders()).text(name);
    }

    /** A hexadecimal digit; -1 if there is none. */
    static int digitAt(String text, int index) {
        return index >= 0 && index < text.length() ? Character.digit(text.charAt(index), 16) : -1;
    }

    /** Has no fields if the payload is no JSON object. */
    static JsonNode jsonOf(StoredMessage message) {
        try {
            return SourceJetStream.parse(message.getData().toByteArray());
        } catch (SourceException e) {
            return MissingNode.getInstance();
        }
    }
}
