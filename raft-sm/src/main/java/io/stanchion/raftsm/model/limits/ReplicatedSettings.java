package io.stanchion.raftsm.model.limits;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.SettingsProto;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that apply needs. They are replicated, so all nodes decide alike.
 *
 * @param maxChannels 0 is unlimited
 * @param defaultLimits limits of channels that match no pattern
 * @param limitsByPattern complete limits by pattern; the first pattern that matches a channel counts
 * @param ackWaitMillis whether negative ack waits are allowed; they are milliseconds
 * @param maxMemoryBytes the memory budget; 0 is unlimited
 * @param partitioning whether only the channels that match a pattern are served
 */
public record ReplicatedSettings(
        long maxChannels,
        ChannelLimits defaultLimits,
        TreeMap<ChannelPattern, ChannelLimits> limitsByPattern,
        int heartbeatFailCount,
        boolean replaceDurable,
        boolean ackWaitMillis,
        long maxMemoryBytes,
        boolean partitioning,
        JetStreamLimits jetStream) {

    /** The settings before the first leader has proposed its own. */
    public static final ReplicatedSettings NONE = new ReplicatedSettings(
            0, ChannelLimits.NONE, new TreeMap<>(), 0, false, false, 0, false, JetStreamLimits.OFF);

    public static ReplicatedSettings from(SettingsProto proto) {
        TreeMap<ChannelPattern, ChannelLimits> special = new TreeMap<>();
        proto.getChannelLimitsList()
                .forEach(limits -> special.put(ChannelPattern.of(limits.getPattern()), ChannelLimits.from(limits)));
        return new ReplicatedSettings(
                proto.getMaxChannels(),
                new ChannelLimits(
                        proto.getMaxSubscriptions(),
                        proto.getMaxMessages(),
                        proto.getMaxBytes(),
                        proto.getMaxAgeNanos(),
                        proto.getMaxInactivityNanos()),
                special,
                proto.getHeartbeatFailCount(),
                proto.getReplaceDurable(),
                proto.getAckWaitMillis(),
                proto.getMaxMemoryBytes(),
                proto.getPartitioning(),
                proto.hasJetstream() ? new JetStreamLimits(proto.getJetstream()) : JetStreamLimits.OFF);
    }

    public SettingsProto toProto() {
        SettingsProto.Builder proto = SettingsProto.newBuilder()
                .setMaxChannels(maxChannels)
                .setMaxSubscriptions(defaultLimits.maxSubscriptions())
                .setMaxMessages(defaultLimits.maxMessages())
                .setMaxBytes(defaultLimits.maxBytes())
                .setMaxAgeNanos(defaultLimits.maxAgeNanos())
                .setMaxInactivityNanos(defaultLimits.maxInactivityNanos())
                .setHeartbeatFailCount(heartbeatFailCount)
                .setReplaceDurable(replaceDurable)
                .setAckWaitMillis(ackWaitMillis)
                .setMaxMemoryBytes(maxMemoryBytes)
                .setPartitioning(partitioning);
        limitsByPattern.forEach((pattern, limits) -> proto.addChannelLimits(limits.toProto(pattern)));
        if (!jetStream.equals(JetStreamLimits.OFF)) {
            proto.setJetstream(jetStream.settings());
        }
        return proto.build();
    }

    /**
     * The limits of the most specific pattern that matches this channel. A pattern matches channels of every account. A channel
     * outside of the partition has no limits: it may have lost its own limits with its pattern, and the defaults could delete its messages.
     */
    public ChannelLimits limitsOf(String channel) {
        if (limitsByPattern.isEmpty()) {
            return defaultLimits;
        }
        ChannelPattern name = ChannelPattern.of(QualifiedName.of(channel).name());
        return patternOf(name).map(limitsByPattern::get).orElse(partitioning ? ChannelLimits.NONE : defaultLimits);
    }

    /** Whether clients may use this channel. */
    public boolean serves(String channel) {
        if (!partitioning) {
            return true;
        }
        ChannelPattern name = ChannelPattern.of(QualifiedName.of(channel).name());
        return limitsByPattern.containsKey(name) || patternOf(name).isPresent();
    }

    /** The pattern from which a channel has its limits; empty if none matches it. */
    Optional<ChannelPattern> patternOf(ChannelPattern channel) {
        return limitsByPattern.keySet().stream()
                .filter(pattern -> pattern.covers(channel))
                .findFirst();
    }
}
