package io.stanchion.raftsm.model;

import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.MetadataEntry;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Translates between the configuration of a stream and the limits of the channel that it is. */
public final class StreamConfigMapper {
    private static final long UNLIMITED = -1;
    private static final long DUPLICATE_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** What NATS Streaming depends on, or what a channel cannot do, as an error names it. */
    private static final List<Map.Entry<String, Function<StreamConfig, Object>>> FIXED = List.of(
            Map.entry("subjects", StreamConfig::getSubjectsList),
            Map.entry("retention", StreamConfig::getRetentionValue),
            Map.entry("discard", StreamConfig::getDiscardValue),
            Map.entry("storage", StreamConfig::getStorageValue),
            Map.entry("allow_atomic", StreamConfig::getAllowAtomic),
            Map.entry("allow_msg_counter", StreamConfig::getAllowMsgCounter),
            Map.entry("sealed", StreamConfig::getSealed),
            Map.entry("max_msgs_per_subject", StreamConfig::getMaxMsgsPerSubject),
            Map.entry("allow_msg_ttl", StreamConfig::getAllowMsgTtl),
            Map.entry("allow_msg_schedules", StreamConfig::getAllowMsgSchedules),
            Map.entry("allow_rollup_hdrs", StreamConfig::getAllowRollup),
            Map.entry("first_seq", StreamConfig::getFirstSeq),
            Map.entry("consumer_limits", StreamConfig::getConsumerLimits),
            Map.entry("subject_transform", StreamConfig::hasSubjectTransform),
            Map.entry("republish", StreamConfig::hasRepublish),
            Map.entry("mirror", StreamConfig::hasMirror),
            Map.entry("sources", StreamConfig::getSourcesCount));

    private StreamConfigMapper() {}

    /** The stored configuration of a channel that was just exposed. Its name is without the account. */
    public static StreamConfig initial(String channel, JetStreamSettings settings) {
        StreamConfig.Builder config = StreamConfig.newBuilder()
                .setName(ExposedNames.streamOf(channel))
                .addSubjects(channel)
                .setMaxMsgsPerSubject(UNLIMITED)
                .setMaxMsgSize((int) UNLIMITED)
                .setNumReplicas(1)
                .setDuplicateWindowNanos(atMost(DUPLICATE_WINDOW_NANOS, settings.getMaxDuplicateWindowNanos()))
                .setConsumerLimits(ConsumerLimits.getDefaultInstance());
        return stored(config.build(), channel);
    }

    /** What is stored of a configuration that a client wants. */
    public static StreamConfig stored(StreamConfig wanted, String channel) {
        List<MetadataEntry> metadata = new ArrayList<>(wanted.getMetadataList());
        metadata.removeIf(entry -> entry.getKey().equals(ExposedNames.CHANNEL_KEY));
        metadata.add(MetadataEntry.newBuilder()
                .setKey(ExposedNames.CHANNEL_KEY)
                .setValue(channel)
                .build());
        metadata.sort(Comparator.comparing(MetadataEntry::getKey));
        return withLimits(
                wanted.toBuilder()
                        .setChannel(channel)
                        .clearMetadata()
                        .addAllMetadata(metadata)
                        .build(),
                ChannelLimits.NONE);
    }

    /** A configuration is valid only if its duplicate window is within its age limit. */
    public static StreamConfig withLimits(StreamConfig config, ChannelLimits limits) {
        return config.toBuilder()
                .setMaxConsumers(limitOf(limits.maxSubscriptions()))
                .setMaxMsgs(limitOf(limits.maxMessages()))
                .setMaxBytes(limitOf(limits.maxBytes()))
                .setMaxAgeNanos(limits.maxAgeNanos())
                .setDuplicateWindowNanos(atMost(config.getDuplicateWindowNanos(), limits.maxAgeNanos()))
                .build();
    }

    private static long limitOf(long value) {
        return value > 0 ? value : UNLIMITED;
    }

    /** @param limit 0 for none */
    private static long atMost(long value, long limit) {
        return limit > 0 ? Math.min(value, limit) : value;
    }

    /** The limits that a configuration changes. A limit that it does not have stays as it is. */
    static OwnLimitsProto changedLimits(StreamConfig wanted, ChannelLimits present) {
        OwnLimitsProto.Builder changed = OwnLimitsProto.newBuilder();
        ifChanged(wanted.getMaxConsumers(), present.maxSubscriptions(), changed::setMaxSubscriptions);
        ifChanged(wanted.getMaxMsgs(), present.maxMessages(), changed::setMaxMessages);
        ifChanged(wanted.getMaxBytes(), present.maxBytes(), changed::setMaxBytes);
        ifChanged(wanted.getMaxAgeNanos(), present.maxAgeNanos(), changed::setMaxAgeNanos);
        return changed.build();
    }

    private static void ifChanged(long wanted, long present, LongConsumer change) {
        if (wanted > 0 && wanted != present) {
            change.accept(wanted);
        }
    }

    /**
     * Returns why the stream of a channel cannot get a configuration, or null if it can.
     *
     * @param present with the limits in force
     * @param configured by the operator. A client may raise a limit only up to these
     */
    public static @Nullable ApiError check(StreamConfig present, StreamConfig wanted, ChannelLimits configured) {
        for (Map.Entry<String, Function<StreamConfig, Object>> field : FIXED) {
            if (!field.getValue().apply(present).equals(field.getValue().apply(wanted))) {
                return JetStreamError.CHANNEL_FIELD_NOT_SUPPORTED.with(field.getKey());
            }
        }
        if (exceeds(wanted.getMaxConsumers(), present.getMaxConsumers(), configured.maxSubscriptions())) {
            return JetStreamError.CHANNEL_LIMIT_EXCEEDED.with("max_consumers");
        } else if (exceeds(wanted.getMaxMsgs(), present.getMaxMsgs(), configured.maxMessages())) {
            return JetStreamError.CHANNEL_LIMIT_EXCEEDED.with("max_msgs");
        } else if (exceeds(wanted.getMaxBytes(), present.getMaxBytes(), configured.maxBytes())) {
            return JetStreamError.CHANNEL_LIMIT_EXCEEDED.with("max_bytes");
        }
        return exceeds(wanted.getMaxAgeNanos(), present.getMaxAgeNanos(), configured.maxAgeNanos())
                ? JetStreamError.CHANNEL_LIMIT_EXCEEDED.with("max_age")
                : null;
    }

    private static boolean exceeds(long wanted, long present, long configured) {
        return present > 0 && configured > 0 && wanted > Math.max(present, configured);
    }
}
