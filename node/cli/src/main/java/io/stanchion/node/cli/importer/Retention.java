package io.stanchion.node.cli.importer;

import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.io.IOException;
import java.util.Comparator;
import java.util.function.ToLongFunction;

/**
 * The limits that delete messages of a channel. Both servers delete the oldest message first, and exempt the newest one from the limits of count
 * and size.
 *
 * @param messagesMax 0 is unlimited, as for the other limits
 */
record Retention(long messagesMax, long bytesMax, long ageNanosMax) {
    static final Retention UNLIMITED = new Retention(0, 0, 0);

    /** The most specific pattern that matches the channel counts. */
    static Retention of(StreamingConfig.Limits limits, String channel) {
        ChannelPattern name = ChannelPattern.of(channel);
        return limits.special().stream()
                .filter(special -> ChannelPattern.of(special.pattern()).covers(name))
                .min(Comparator.comparing(special -> ChannelPattern.of(special.pattern())))
                .map(special -> new Retention(special.messagesMax(), special.bytesMax(), special.ageNanosMax()))
                .orElseGet(() -> new Retention(limits.messagesMax(), limits.bytesMax(), limits.ageNanosMax()));
    }

    /**
     * What these limits keep.
     *
     * @param messages those of the extent; only the deleted ones are read
     * @param size how the server with these limits counts bytes
     */
    OldMessageRange apply(
            OldMessageRange messageRange,
            OldChannelMessages messages,
            ToLongFunction<OldMessageRange> size,
            long nowNanos)
            throws IOException {
        OldMessageRange kept = messageRange;
        for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
            boolean isTooOld = ageNanosMax > 0 && nowNanos - next.timestampNanos() >= ageNanosMax;
            if (!isTooOld && (kept.messages() == 1 || holds(kept.messages(), size.applyAsLong(kept)))) {
                break;
            }
            kept = kept.without(next);
        }
        return kept;
    }

    private boolean holds(long messages, long bytes) {
        return (messagesMax == 0 || messages <= messagesMax) && (bytesMax == 0 || bytes <= bytesMax);
    }
}
