package io.stanchion.gateway.stan.partition;

import io.stanchion.proto.GoQuote;

/**
 * Another server with the same cluster ID claims a channel of this partition.
 *
 * @param channel a name or pattern from the list of either server
 * @param serverId empty if the other server is not partitioned, and so serves all channels
 */
public record PartitionOverlap(String channel, String serverId) {
    private static final int QUOTED_CHARS_MAX = 200;

    /** The error, with its remedy. It begins with the words of nats-streaming-server. */
    public String describe() {
        return serverId.isEmpty()
                ? "channel " + quote(channel)
                        + " is served by a server with the same cluster ID that is not partitioned;"
                        + " stop that server, or give it \"partitioning: true\" and a list without this channel"
                : "channel " + quote(channel) + " causes conflict with channels on server " + quote(serverId)
                        + "; a channel belongs to one partition: change store_limits.channels of one of the two, or stop that server";
    }

    /** The other server has chosen the text. */
    private static String quote(String text) {
        return GoQuote.quote(text.substring(0, Math.min(text.length(), QUOTED_CHARS_MAX)));
    }
}
