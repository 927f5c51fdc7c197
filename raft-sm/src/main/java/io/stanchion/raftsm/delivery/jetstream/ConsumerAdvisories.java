package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import java.util.List;

/** Reports the events of one consumer that the leader decides. Apply reports the others. */
final class ConsumerAdvisories {
    /** One step may affect any number of messages, and must not take long. */
    private static final int DELETED_MESSAGES_MAX = 256;

    private final JetStreamSink sink;
    private final String account;
    private final Advisory common;

    ConsumerAdvisories(JetStreamSink sink, JetStreamMemberState state) {
        this.sink = sink;
        account = state.account();
        common = Advisory.newBuilder()
                .setStream(state.stream())
                .setConsumer(state.record().getName())
                .build();
    }

    void onPauseEnded(long untilNanos) {
        publish(common.toBuilder().setKind(Advisory.Kind.CONSUMER_RESUMED).setPauseUntilNanos(untilNanos));
    }

    void onPinned(String group, String pinId) {
        publish(common.toBuilder()
                .setKind(Advisory.Kind.CLIENT_PINNED)
                .setGroup(group)
                .setPinId(pinId));
    }

    void onUnpinned(String group, String reason) {
        publish(common.toBuilder()
                .setKind(Advisory.Kind.CLIENT_UNPINNED)
                .setGroup(group)
                .setReason(reason));
    }

    void onAck(Advisory.Kind kind, ConsumerAck ack) {
        publish(about(kind, ack.getStreamSeq(), ack.getDeliveries())
                .setConsumerSeq(ack.getConsumerSeq())
                .setReason(ack.getReason()));
    }

    void onSampled(long sequence, long consumerSequence, long deliveries, long ackNanos) {
        publish(about(Advisory.Kind.ACK_SAMPLED, sequence, deliveries)
                .setConsumerSeq(consumerSequence)
                .setAckNanos(ackNanos));
    }

    void onExhausted(Range range) {
        for (long sequence = range.first(); sequence <= range.last(); sequence = range.after(sequence)) {
            publish(about(Advisory.Kind.MAX_DELIVERIES, sequence, range.redeliveries() + 1L));
        }
    }

    /** Pending messages were deleted. */
    void onDeleted(List<Range> ranges, FirstDeliverySequences firstDeliveries) {
        long dropped = ranges.stream().mapToLong(Range::size).sum() - DELETED_MESSAGES_MAX;
        if (dropped > 0) {
            String format = "sent no advisories for deleted messages of stream {} account={}";
            sink.limitCounters(account)
                    .record(Limit.TERMINATED_ADVISORIES, dropped, format, common.getStream(), account);
        }
        int left = DELETED_MESSAGES_MAX;
        for (Range range : ranges) {
            for (long sequence = range.first();
                    sequence <= range.last() && left > 0;
                    sequence = range.after(sequence)) {
                publish(about(Advisory.Kind.MESSAGE_TERMINATED, sequence, range.redeliveries() + 1L)
                        .setConsumerSeq(firstDeliveries.firstOf(sequence))
                        .setReason("Unacknowledged message was deleted"));
                left--;
            }
        }
    }

    private Advisory.Builder about(Advisory.Kind kind, long sequence, long deliveries) {
        return common.toBuilder().setKind(kind).setStreamSeq(sequence).setDeliveries(deliveries);
    }

    private void publish(Advisory.Builder advisory) {
        sink.publish(account, advisory.build());
    }
}
