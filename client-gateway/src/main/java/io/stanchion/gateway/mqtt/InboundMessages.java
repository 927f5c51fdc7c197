package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.Subject;
import io.stanchion.limit.Limit;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Routes and stores what a client publishes, and acknowledges it in order. Owned by the connection's event loop. */
public final class InboundMessages {
    /** With the session record and one more message, this fits into an atomic batch. */
    private static final int WAITING_BYTES_MAX = 1 << 20;

    private static final int ANSWER_BYTES = 512;
    static final int PACKET_ID_BYTES = 104;
    private static final int UNKNOWN_CHECKSUM = 0;

    private final SessionContext context;
    private final SessionWriter writer;
    private final String sessionId;
    private final OrderedActions answers;
    private final Map<Integer, Received> received = new TreeMap<>();
    private long receivedTotal;
    private int waitingBytes;
    private int admittedBytes;
    private boolean isPaused;

    /** Of a PUBLISH packet. The subject is not mapped, because a weighted mapping can give a repeat another subject. */
    public record Header(Subject subject, int packetId, boolean isDup) {}

    /** A QoS 2 message that has had no PUBREL. */
    private record Received(int checksum, boolean isFromEarlierConnection) {}

    InboundMessages(SessionContext context, SessionWriter writer, SessionRecord stored) {
        this.context = context;
        this.writer = writer;
        this.sessionId = stored.getId();
        this.answers = new OrderedActions(context);
        for (int i = 0; i < stored.getReceivedCount(); i++) {
            int checksum = i < stored.getReceivedChecksumsCount() ? stored.getReceivedChecksums(i) : UNKNOWN_CHECKSUM;
            received.put(stored.getReceived(i), new Received(checksum, true));
        }
        this.receivedTotal = stored.getReceivedTotal();
    }

    void addTo(SessionRecord.Builder record) {
        received.forEach((packetId, each) -> record.addReceived(packetId).addReceivedChecksums(each.checksum));
        record.setReceivedTotal(receivedTotal);
    }

    /**
     * Must precede each PUBREL, and each PUBLISH that is stored. If it returns false, the connection is paused, and must offer the packet again.
     *
     * @param messageBytes counts if the message waits here, as with QoS 2, and not in the log. 0 for a large message, which has its own memory
     */
    public boolean tryAdmit(int qos, int messageBytes) {
        int bytes = ANSWER_BYTES + (qos == 2 || context.store.isRemote() ? messageBytes : 0);
        if (waitingBytes >= WAITING_BYTES_MAX) {
            context.record(
                    Limit.MQTT_BUFFER, "an MQTT client is paused until its messages are stored account={} user={}");
        } else if (context.tryBuffer(bytes)) {
            waitingBytes += bytes;
            admittedBytes = bytes;
            return true;
        }
        context.client.pause();
        if (waitingBytes == 0) {
            context.schedule(SessionContext.RETRY_MILLIS, context.client::resume);
        } else {
            isPaused = true;
        }
        return false;
    }

    /** The message is routed first. So a stream that captures it has it in the log before the client gets its answer. */
    public void onPublish(ApplicationMessage message, Header header) {
        int packetId = header.packetId;
        CompletableFuture<?> stored = OrderedActions.NOW;
        if (message.qos() < 2) {
            route(message, "");
            stored = message.qos() == 0 ? stored : context.store.store(message);
        } else if (!isRepeat(message, header)) {
            if (received.remove(packetId) == null && !context.tryGrow(PACKET_ID_BYTES)) {
                context.client.close(SessionException.outOfMemory());
                return;
            }
            int checksum = message.checksum(header.subject);
            int mappedChecksum =
                    header.subject.equals(message.subject()) ? checksum : message.checksum(message.subject());
            // A client repeats its messages in order. So if the commit fails, the repeat gets the same ID.
            String messageId =
                    sessionId + "." + (receivedTotal + 1) + "." + packetId + "." + Integer.toHexString(mappedChecksum);
            route(message, messageId);
            if (message.largePayload() == null) {
                remember(packetId, checksum);
                stored = writer.commitWith(message);
            } else {
                stored = storeLarge(message, messageId, packetId, checksum);
            }
        }
        ApplicationMessage retained = message.toRetained();
        answer(
                retained == null ? stored : CompletableFuture.allOf(stored, context.store.retain(retained)),
                ackOf(message.qos(), packetId));
    }

    /**
     * Between two connections, a device may forget an exchange, or finish it in another cluster. It then uses the ID for a new message. A repeat must
     * have the DUP flag [MQTT-3.3.1-1], but nats-server does not require that. So the flag counts only where devices can change their cluster.
     */
    private boolean isRepeat(ApplicationMessage message, Header header) {
        Received known = received.get(header.packetId);
        if (known == null || !known.isFromEarlierConnection) {
            return known != null;
        }
        return (header.isDup || !context.options.hasGateways())
                && (known.checksum == UNKNOWN_CHECKSUM || known.checksum == message.checksum(header.subject));
    }

    private void remember(int packetId, int checksum) {
        received.put(packetId, new Received(checksum, false));
        receivedTotal++;
    }

    /** A large message does not fit into an atomic batch, so its packet ID follows it. The connection is paused while the message is kept. */
    private CompletableFuture<?> storeLarge(ApplicationMessage message, String messageId, int packetId, int checksum) {
        Runnable release = message.keep();
        return writer.commitIfPersistent()
                .thenCompose(earlier -> context.store.store(message, messageId))
                .thenComposeAsync(
                        done -> {
                            remember(packetId, checksum);
                            return CompletableFuture.allOf(
                                    context.isClosed() ? OrderedActions.NOW : writer.commitIfPersistent());
                        },
                        context.client::execute)
                .whenComplete((done, failure) -> release.run());
    }

    /** As in nats-server, a message that permissions or a mapping drop is acknowledged. Otherwise the client would repeat it forever. */
    public void onDropped(int qos, int packetId) {
        answer(OrderedActions.NOW, ackOf(qos, packetId));
    }

    /** After PUBCOMP the client may use the ID for another message, which must not be taken for a repeat. */
    public void onRelease(int packetId) {
        boolean isKnown = received.remove(packetId) != null;
        context.shrink(isKnown ? PACKET_ID_BYTES : 0);
        answer(isKnown ? writer.commitIfPersistent() : OrderedActions.NOW, Packets.ack(Packets.PUBCOMP, packetId));
    }

    private void route(ApplicationMessage message, String messageId) {
        context.store.copies().route(message, messageId, context.client.publisher(), context.client::route);
    }

    private static byte @Nullable [] ackOf(int qos, int packetId) {
        return qos == 0 ? null : Packets.ack(qos == 1 ? Packets.PUBACK : Packets.PUBREC, packetId);
    }

    private void answer(CompletableFuture<?> write, byte @Nullable [] packet) {
        int bytes = admittedBytes;
        if (bytes == 0) {
            return; // QoS 0, and not retained
        }
        admittedBytes = 0;
        answers.add(write, () -> {
            if (packet != null) {
                context.client.write(packet);
            }
            waitingBytes -= bytes;
            context.unbuffer(bytes);
            if (isPaused) {
                isPaused = false;
                context.execute(context.client::resume);
            }
        });
    }
}
