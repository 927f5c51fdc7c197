package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * A channel as the monitoring endpoint of the old server shows it.
 *
 * @param first {@code last + 1} if the channel has no messages
 */
record SourceChannel(String name, long first, long last, long bytes, List<SourceDurable> durables) {
    static SourceChannel of(JsonNode channel) {
        long first = channel.path("first_seq").asLong();
        long last = channel.path("last_seq").asLong();
        return new SourceChannel(
                channel.path("name").asText(),
                first == 0 ? last + 1 : first,
                last,
                channel.path("bytes").asLong(),
                SourceDurable.allOf(channel.path("subscriptions")));
    }

    long messages() {
        return Math.max(0, last - first + 1);
    }

    /** Whether clients have changed nothing since then. Messages that expire do not count. */
    boolean isUnusedSince(SourceChannel earlier) {
        return last == earlier.last && durables.equals(earlier.durables);
    }
}
