package io.stanchion.raftsm.delivery.state;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.raftsm.budget.PendingCharge;
import java.util.List;

/**
 * The replicated state of the member that stands for the JetStream clients of a consumer.
 *
 * @param channel the subject of the messages that have none; empty unless the stream is or was a channel of NATS Streaming
 * @param streamVersion the {@link StreamChange#version} of the stream at this moment
 * @param deliverableUntil no earlier leader has delivered a later message
 * @param lastStoredNanos when the stream has stored its last message
 * @param record without the pending messages
 */
public record JetStreamMemberState(
        long id,
        String account,
        String stream,
        String channel,
        long streamVersion,
        long deliverableUntil,
        long lastStoredNanos,
        JetStreamMemberRecord record,
        List<RangePage> pending) {
    /** Consumer sequences that are always reserved without acks. They cost nothing, because no message is flagged for them. */
    public static final long RESERVED_WITHOUT_ACKS = 1 << 16;

    public JetStreamMemberState withoutPending() {
        return new JetStreamMemberState(
                id, account, stream, channel, streamVersion, deliverableUntil, lastStoredNanos, record, List.of());
    }

    /**
     * Whether the pending messages of a member stay encoded, so that it can have millions. A durable of NATS Streaming moves all its ranges
     * between members at once, and order per key keeps objects for each message.
     */
    public static boolean isCompact(long id, JetStreamMemberRecord record) {
        return id == record.getConsumer() && record.getConfig().getOrderKeyCount() == 0;
    }

    /** Fills a set with the pending messages. The charge is that of the set. */
    public void restoreTo(PendingMessages empty, PendingCharge charge) {
        if (isCompact(id, record)) {
            charge.makeCompact();
        }
        empty.restoreAll(pending);
    }

    public ConsumerConfig config() {
        return record.getConfig();
    }

    /** The filters of a consumer; empty if it has none. */
    public static List<String> filtersOf(ConsumerConfig config) {
        return config.getFilterSubject().isEmpty()
                ? config.getFilterSubjectsList()
                : List.of(config.getFilterSubject());
    }

    /** A duration from a client, limited so that it can be added to a time. */
    public static long duration(long nanos) {
        return Math.max(0, Math.min(nanos, 1L << 61));
    }

    /**
     * Whether the nodes tell a new leader which deliveries they have passed on. With order per key, the log has each delivery in advance, and the
     * nodes could not tell runs from the ends of a page.
     */
    public boolean isTracked() {
        return config().getOrderKeyCount() == 0
                && config().getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE
                && config().getAckPolicy() != ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL;
    }
}
