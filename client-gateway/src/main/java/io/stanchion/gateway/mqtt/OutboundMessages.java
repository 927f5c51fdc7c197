package io.stanchion.gateway.mqtt;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.stanchion.limit.Limit;
import io.stanchion.proto.mqtt.InFlightRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored messages on their way to a client, and their packet IDs. Owned by the connection's event loop.
 *
 * <p>A persistent session commits each step of QoS 2 before the client sees it. So the next connection repeats a PUBLISH with the same ID, and never
 * after its PUBREL. A QoS 1 message needs no commit, because its consumer keeps it until the PUBACK.
 */
public final class OutboundMessages {
    /** In place of the number of a consumer. */
    static final long RETAINED = 0;

    static final int IN_FLIGHT_BYTES = 256;

    /** Limits the size of the session record, and the search for a free ID. */
    private static final int IN_FLIGHT_MAX = 16_384;

    private static final int PACKET_ID_MAX = 0xffff;
    private static final byte[] NO_HEADERS = {};

    /** More than can be in flight. It has no common divisor with the number of IDs. */
    private static final int SKIPPED_IDS = 20_011;

    private final SessionContext context;
    private final SessionWriter writer;
    private final String sessionId;
    private final OrderedActions output;
    private final NavigableMap<Position, InFlight> byPosition = new TreeMap<>();
    private Map<Integer, InFlight> byId = new LinkedHashMap<>();
    private int lastPacketId;

    private record Position(long consumer, long sequence) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            return consumer == other.consumer
                    ? Long.compare(sequence, other.sequence)
                    : Long.compare(consumer, other.consumer);
        }
    }

    private static final class InFlight {
        final int packetId;
        final int qos;
        final Position position;
        boolean isReleased;

        InFlight(int packetId, int qos, Position position) {
            this.packetId = packetId;
            this.qos = qos;
            this.position = position;
        }
    }

    OutboundMessages(SessionContext context, SessionWriter writer, SessionRecord stored) {
        this.context = context;
        this.writer = writer;
        this.sessionId = stored.getId();
        this.output = new OrderedActions(context);
        this.lastPacketId = stored.getLastPacketId();
        for (InFlightRecord each : stored.getInFlightList()) {
            add(each.getPacketId(), each.getQos(), new Position(each.getConsumer(), each.getSequence())).isReleased =
                    each.getReleased();
        }
    }

    /** A connection that did not release its session has used further IDs. A late PUBACK for one of them should not settle another message. */
    static int lastPacketIdAfter(StoredSession found) {
        int stored = found.record().getLastPacketId();
        return found.isHeld() ? (stored + SKIPPED_IDS) % PACKET_ID_MAX : stored;
    }

    private InFlight add(int packetId, int qos, Position position) {
        InFlight added = new InFlight(packetId, qos, position);
        byId.put(packetId, added);
        if (position.consumer != RETAINED) {
            byPosition.put(position, added);
        }
        return added;
    }

    void addTo(SessionRecord.Builder record) {
        record.setLastPacketId(lastPacketId);
        for (InFlight each : byId.values()) {
            record.addInFlight(InFlightRecord.newBuilder()
                    .setPacketId(each.packetId)
                    .setQos(each.qos)
                    .setConsumer(each.position.consumer)
                    .setSequence(each.position.sequence)
                    .setReleased(each.isReleased));
        }
    }

    /** Continues what the previous connection has left. These consumers deliver their messages again. */
    void resume(Set<Long> consumers, RetainedSender retained) {
        for (InFlight each : List.copyOf(byId.values())) {
            if (each.isReleased) {
                context.client.write(Packets.ack(Packets.PUBREL, each.packetId));
            } else if (each.position.consumer == RETAINED) {
                retained.reload(each.position.sequence, message -> repeat(each, message));
            } else if (!consumers.contains(each.position.consumer)) {
                repeat(each, null);
            }
        }
    }

    /** The topic under which the client may receive a stored message; null if it may not. */
    private byte @Nullable [] topicOf(ApplicationMessage message) {
        return context.client.publisher().permissions().subscribe().permits(message.subject())
                ? Topics.toTopic(message.subject())
                : null;
    }

    /** Sends a message for the first time, or skips it. Returns false if too many are in flight. */
    boolean trySend(ApplicationMessage message, MqttSubscription subscription, long consumer, long sequence) {
        int qos = Math.min(message.qos(), subscription.qos);
        Position position = new Position(consumer, sequence);
        byte[] topic = Topics.isHidden(message.subject(), subscription.pattern) ? null : topicOf(message);
        if (topic == null) {
            settle(position);
        } else if (qos == 0) {
            afterOutput(() -> write(topic, message, 0, 0, 0));
            settle(position);
        } else if (byId.size() < IN_FLIGHT_MAX && tryAdvancePacketId(qos) && context.tryGrow(IN_FLIGHT_BYTES)) {
            InFlight added = add(lastPacketId, qos, position);
            output.add(
                    qos == 2 || consumer == RETAINED ? writer.commitIfPersistent() : OrderedActions.NOW,
                    () -> write(topic, message, qos, 0, added.packetId));
        } else {
            return false;
        }
        return true;
    }

    private boolean tryAdvancePacketId(int qos) {
        PacketIdShare share = qos == 2 ? context.options.packetIds() : PacketIdShare.ALL;
        for (int i = 0; i < PACKET_ID_MAX; i++) {
            lastPacketId = lastPacketId % PACKET_ID_MAX + 1;
            if (share.contains(lastPacketId) && !byId.containsKey(lastPacketId)) {
                return true;
            }
        }
        context.record(Limit.MQTT_BUFFER, "an MQTT session waits for a free packet ID account={} user={}");
        return false;
    }

    /** Runs an action when all that was sent so far is written to the connection. */
    void afterOutput(Runnable action) {
        output.add(OrderedActions.NOW, action);
    }

    /** Further output waits for a write, which fails if another connection has taken the session. */
    void confirmOwnership() {
        output.add(writer.commitIfPersistent(), () -> {});
    }

    /** A consumer has delivered a message again. Returns true, and acknowledges it, if the client has it already. */
    boolean trySettle(long consumer, long sequence) {
        Position position = new Position(consumer, sequence);
        InFlight known = byPosition.get(position);
        boolean isDone = known == null || known.isReleased;
        if (isDone) {
            confirmOwnership(); // otherwise the message may be in flight to a successor
            afterOutput(() -> settle(position));
        }
        return isDone;
    }

    /** For a message that {@link #trySettle} has left. */
    void repeat(ApplicationMessage message, long consumer, long sequence) {
        repeat(requireNonNull(byPosition.get(new Position(consumer, sequence))), message);
    }

    /** The consumer has no messages between these sequences any more: they were acknowledged or deleted. */
    void abandonBetween(long consumer, long after, long before) {
        List.copyOf(byPosition
                        .subMap(new Position(consumer, after), false, new Position(consumer, before), false)
                        .values())
                .forEach(gone -> repeat(gone, null));
    }

    /** @param message null if it is gone. With QoS 2 the client may still know its ID, so the ID is released */
    private void repeat(InFlight known, @Nullable ApplicationMessage message) {
        if (known.isReleased || byId.get(known.packetId) != known) {
            return;
        }
        byte[] topic = message == null ? null : topicOf(message);
        if (message != null && topic != null) {
            afterOutput(() -> write(topic, message, known.qos, Packets.DUP, known.packetId));
        } else if (known.qos == 1) {
            onAck(known.packetId);
        } else {
            onReceived(known.packetId);
        }
    }

    void write(byte[] topic, ApplicationMessage message, int qos, int flags, int packetId) {
        if (context.isClosed()) {
            return; // a large payload has been released
        }
        int bytes = message.payloadBytes();
        byte[] head = Packets.publishHead(topic, qos, flags | (message.retain() ? Packets.RETAIN : 0), packetId, bytes);
        ByteBuf payload = message.newContent(NO_HEADERS);
        try {
            context.client.write(head, payload, bytes);
        } finally {
            payload.release();
        }
    }

    /** PUBACK. */
    public void onAck(int packetId) {
        InFlight known = byId.get(packetId);
        if (known != null && known.qos == 1) {
            remove(known);
            settle(known.position);
        }
    }

    /** PUBREC. */
    public void onReceived(int packetId) {
        InFlight known = byId.get(packetId);
        if (known != null && known.qos == 2 && !known.isReleased) {
            known.isReleased = true;
            output.add(writer.commitIfPersistent(), () -> {
                context.client.write(Packets.ack(Packets.PUBREL, packetId));
                settle(known.position);
            });
        }
    }

    /** PUBCOMP. */
    public void onComplete(int packetId) {
        InFlight known = byId.get(packetId);
        if (known != null && known.isReleased) {
            remove(known);
        }
    }

    private void remove(InFlight done) {
        byId.remove(done.packetId);
        byPosition.remove(done.position);
        context.shrink(IN_FLIGHT_BYTES);
        if (byId.isEmpty()) {
            byId = new LinkedHashMap<>(); // its table never shrinks
        }
    }

    private void settle(Position position) {
        if (position.consumer != RETAINED) {
            context.store.acknowledge(StoredSession.consumerName(sessionId, position.consumer), position.sequence);
        }
    }
}
