package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.mqtt.MqttStreamFormat;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The persistent sessions of a nats-server, after their messages. Each record is built anew from a client ID, filters and packet IDs, so it has
 * neither a user nor a will.
 *
 * <p>nats-server has two consumers for the filter {@code a/#}, and this cluster has one. The lower of the two ack floors can be very old. So
 * a consumer starts at the first message that either of them still owes.
 */
final class MqttSessionConversion extends MqttConversion {
    private static final String UNRELEASED_PREFIX = "$MQTT.qos2.in.";
    private static final Pattern PACKET_ID = Pattern.compile("[0-9]{1,5}");
    private static final int PACKET_ID_MAX = 0xffff;

    /** With its prefix, the filter of a consumer must fit into a string of a command. */
    private static final int PATTERN_BYTES_MAX = 4_000;

    /** In a cluster, a consumer and a message may have got their timestamps from different clocks. */
    private static final long CLOCK_SKEW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<String, SessionRecord.Builder> sessions = new HashMap<>();

    /** By the sequence of the old record. */
    private final Map<Long, String> clientIds = new HashMap<>();

    private final Map<String, SessionRecord.Builder> byReleaseSubject = new HashMap<>();
    private final Map<String, JsonNode> consumerInfos = new HashMap<>();
    private final List<ExportedConsumer.Builder> consumers = new ArrayList<>();

    // Each old consumer waits for its ack floor, and then for its first message. From then on, its pattern is owed.
    private final Queue<OldConsumer> waiting = new PriorityQueue<>(Comparator.comparingLong(each -> each.floor));
    private final Router matcher = new Router();
    private final Set<Subject> owedPatterns = new HashSet<>();

    MqttSessionConversion(SourceJetStream server, Map<String, SourceStream> listed) {
        super(server, listed, List.of(MESSAGES, UNRELEASED, SESSIONS));
    }

    @Override
    StreamConfig config() {
        return MqttStreamFormat.sessionStream(replicas());
    }

    @Override
    void prepare() throws SourceException, InterruptedException {
        stream(MESSAGES)
                .consumerInfos()
                .forEach(info -> consumerInfos.put(info.path("name").asText(), info));
        addConsumer(MqttStreamFormat.keeper());
        SourceStreamReader records = read(SESSIONS);
        for (StoredMessage old = records.next(); old != null; old = records.next()) {
            addSession(old);
        }
        SourceStreamReader releases = read(RELEASES);
        for (StoredMessage old = releases.next(); old != null; old = releases.next()) {
            SessionRecord.Builder session =
                    byReleaseSubject.get(old.getSubject().toStringUtf8());
            int packetId = packetIdOf(header(old, "Nmqtt-PubRel"));
            if (session != null && packetId != 0) {
                session.addInFlightBuilder().setPacketId(packetId).setQos(2).setReleased(true);
            }
        }
    }

    private void addSession(StoredMessage old) {
        JsonNode json = jsonOf(old);
        String clientId = json.path("id").asText();
        if (json.path("clean").asBoolean()) {
            return;
        } else if (!MqttStreamFormat.isClientId(clientId) || sessions.containsKey(clientId)) {
            count("NOT COPIED: sessions whose client ID is invalid, repeated, or longer than 256 characters", 1);
            return;
        }
        SessionRecord.Builder session = SessionRecord.newBuilder()
                .setId(Long.toHexString(createdNanos()) + "-" + old.getSequence())
                .setImported(true);
        sessions.put(clientId, session);
        clientIds.put(old.getSequence(), clientId);
        byReleaseSubject.put(json.at("/pubrel/filter_subject").asText(), session);
        json.path("subs").fieldNames().forEachRemaining(pattern -> addFilter(session, json, pattern));
        count("persistent sessions", 1);
    }

    private void addFilter(SessionRecord.Builder session, JsonNode json, String pattern) {
        FilterRecord.Builder filter = FilterRecord.newBuilder()
                .setPattern(ByteString.copyFromUtf8(pattern))
                .setQos(json.path("subs").path(pattern).asInt());
        if (filter.getPattern().size() > PATTERN_BYTES_MAX || !MqttStreamFormat.isValid(filter.build())) {
            count("NOT COPIED: subscriptions with an invalid filter or QoS", 1);
            return;
        }
        if (filter.getQos() > 0) {
            long number = session.getLastConsumer() + 1;
            session.setLastConsumer(number);
            filter.setConsumer(number);
            JsonNode config = json.path("cons").path(pattern);
            ExportedConsumer.Builder consumer = addConsumer(MqttStreamFormat.consumer(
                                    MqttStreamFormat.consumerName(session.getId(), number),
                                    json.path("id").asText(),
                                    Subject.of(pattern))
                            .setInactiveThresholdNanos(Math.max(
                                    0,
                                    infoOf(config)
                                            .at("/config/inactive_threshold")
                                            .asLong())))
                    .setDelivered(last());
            waiting.add(new OldConsumer(pattern, infoOf(config), consumer));
            if (pattern.endsWith(".>")) {
                String parent = pattern.substring(0, pattern.length() - 2);
                waiting.add(new OldConsumer(parent, infoOf(json.path("cons").path(parent + " fwc")), consumer));
            }
        }
        session.addFilters(filter);
    }

    /** Missing if the consumer has expired. */
    private JsonNode infoOf(JsonNode config) {
        return consumerInfos.getOrDefault(config.path("durable_name").asText(), MissingNode.getInstance());
    }

    private ExportedConsumer.Builder addConsumer(ConsumerConfig.Builder config) {
        ExportedConsumer.Builder added =
                ExportedConsumer.newBuilder().setName(config.getName()).setConfig(config);
        consumers.add(added);
        return added;
    }

    /** 0 if the text is none. */
    private static int packetIdOf(String text) {
        int number = PACKET_ID.matcher(text).matches() ? Integer.parseInt(text) : 0;
        return number <= PACKET_ID_MAX ? number : 0;
    }

    @Override
    StoredMessage.@Nullable Builder convert(String part, StoredMessage old, long sequence) {
        if (part.equals(SESSIONS)) {
            String clientId = clientIds.get(old.getSequence());
            return clientId == null
                    ? null
                    : MqttStreamFormat.encode(
                            clientId,
                            Objects.requireNonNull(sessions.get(clientId)).build());
        } else if (part.equals(UNRELEASED)) {
            rememberPacketId(old.getSubject().toStringUtf8());
        }
        Subject subject = subjectOf(part, old);
        StoredMessage.Builder message = tryEncode(subject, old.getData(), digitAt(header(old, "Nmqtt-Pub"), 0));
        boolean isOwed = message != null
                && subject != null
                && isOwed(subject, sequence, part.equals(UNRELEASED) ? Long.MAX_VALUE : old.getTimeNanos());
        count("messages that wait for a session", isOwed ? 1 : 0);
        return isOwed ? message : null;
    }

    /** This cluster stores a QoS 2 message at its PUBLISH, so the publisher's repeat must be recognized. */
    private void rememberPacketId(String subject) {
        int dot = subject.lastIndexOf('.');
        SessionRecord.Builder session = dot > UNRELEASED_PREFIX.length()
                ? sessions.get(subject.substring(UNRELEASED_PREFIX.length(), dot))
                : null;
        if (session != null) {
            session.addReceived(packetIdOf(subject.substring(dot + 1)));
        }
        count(
                "QoS 2 messages without a PUBREL, which only persistent sessions get, and no stream or NATS subscriber",
                1);
    }

    private boolean isOwed(Subject subject, long sequence, long timeNanos) {
        while (!waiting.isEmpty() && waiting.element().floor < sequence) {
            waiting.remove().subscribe();
        }
        List<Subscriber> matching = new ArrayList<>();
        matcher.forEachPlain(subject, matching::add);
        boolean isOwed = false;
        for (Subscriber each : matching) {
            isOwed |= ((OldConsumer) each).owes(sequence, timeNanos);
        }
        return isOwed;
    }

    @Override
    List<ExportedConsumer> consumers() {
        return consumers.stream().map(ExportedConsumer.Builder::build).toList();
    }

    private final class OldConsumer implements Subscriber {
        final long floor;
        private final Subject pattern;
        private final ExportedConsumer.Builder successor;
        private final long delivered;

        /** Before the first ack, the ack floor is 0. Only the time then tells which messages are older than the subscription. */
        private final long sinceNanos;

        /** Null unless the consumer waits for its first message. */
        private @Nullable SubscriptionHandle interest;

        OldConsumer(String pattern, JsonNode info, ExportedConsumer.Builder successor) {
            this.pattern = Subject.of(pattern);
            this.successor = successor;
            long unacknowledged = info.path("num_ack_pending").asLong();
            delivered = info.at("/delivered/stream_seq").asLong(stream(MESSAGES).last());
            floor = unacknowledged == 0
                    ? delivered
                    : info.at("/ack_floor/stream_seq").asLong();
            sinceNanos = floor > 0
                    ? 0
                    : SourceStream.nanosOf(info.path("created").asText())
                            - (info.path("cluster").has("name") ? CLOCK_SKEW_NANOS : 0);
            count(
                    "unacknowledged messages, from which their subscriptions continue, so that later ones can repeat too",
                    unacknowledged);
        }

        void subscribe() {
            interest = matcher.subscribe(pattern, null, SubscriptionScope.CLUSTER, this);
        }

        boolean owes(long sequence, long timeNanos) {
            SubscriptionHandle first = interest;
            if (first == null) {
                return true;
            } else if (sequence <= delivered && timeNanos < sinceNanos) {
                return false;
            }
            interest = null;
            successor.setDelivered(Math.min(successor.getDelivered(), sequence - 1));
            if (!owedPatterns.add(pattern)) {
                first.close(); // one consumer is enough to keep the later messages
            }
            return true;
        }

        /** Nothing is published to the matcher. */
        @Override
        public boolean deliver(Message message) {
            return false;
        }
    }
}
