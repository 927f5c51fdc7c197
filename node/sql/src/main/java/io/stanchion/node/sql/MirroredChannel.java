package io.stanchion.node.sql;

import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the database has of one channel: the messages {@code first..last}, or none if first is last + 1. */
final class MirroredChannel {
    final int id;
    final String name;
    long first;
    long last;

    /** The single messages that were deleted through this connection. */
    SequenceRanges deleted = SequenceRanges.EMPTY;

    /** The empty message that stands for a deleted last one; 0 if there is none. */
    long placeholder;

    /** Of the last message at the time of the scan; 0 if there was none. */
    long scannedTimestampNanos;

    /** Null until the row in StanchionChannels is known to be up to date. */
    @Nullable
    OwnLimitsProto ownLimits;

    /** The sum of the checksums of its subscriptions. */
    long subscriptionsChecksum;

    /** By the ID of their consumer. Empty until the subscriptions were written through this connection. */
    final Map<Long, List<Subscription>> consumers = new HashMap<>();

    record Subscription(long id, long checksum) {}

    MirroredChannel(int id, String name, long first, long last) {
        this.id = id;
        this.name = name;
        this.first = first;
        this.last = last;
    }

    boolean isEmpty() {
        return first > last;
    }

    /** Without limits: nats-streaming-server writes its own when it starts. */
    ChannelRow row() {
        return new ChannelRow(id, name, isEmpty() ? last : 0, 0, 0, 0);
    }

    long checksum() {
        return DatabaseSummary.hash(id, name.hashCode(), first, last) + subscriptionsChecksum;
    }
}
