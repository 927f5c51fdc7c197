package io.stanchion.node.config.settings;

import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.type.ValueType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings in {@code streaming.store_limits}. A limit of 0 means unlimited. */
final class StoreLimitSettings {
    static final Setting<Integer> MAX_CHANNELS = limit(
            "max_channels maxchannels mc", LimitType.count("max channels"), 100, "channels", "mc", "max_channels");
    static final Setting<Integer> MAX_SUBS = limit(
            "max_subs max_subscriptions maxsubscriptions msu",
            LimitType.count("max subscriptions"),
            1_000,
            "subscriptions of a channel",
            "msu",
            "max_subs");
    static final Setting<Long> MAX_MSGS = limit(
            "max_msgs maxmsgs max_count maxcount mm",
            LimitType.number("max messages"),
            1_000_000L,
            "messages of a channel",
            "mm",
            "max_msgs");
    static final Setting<Long> MAX_BYTES = limit(
            "max_bytes maxbytes mb",
            LimitType.number("max bytes"),
            1_024_000_000L,
            "bytes of a channel",
            "mb",
            "max_bytes");
    static final Setting<Duration> MAX_AGE =
            limit("max_age maxage ma", LimitType.duration("max age"), Duration.ZERO, "of a message", "ma", "max_age");
    static final Setting<Duration> MAX_INACTIVITY = limit(
            "max_inactivity maxinactivity mi",
            LimitType.duration("max inactivity"),
            Duration.ZERO,
            "without a subscriber and a message, then the channel is deleted",
            "mi",
            "max_inactivity");
    static final Setting<PerChannelLimits> CHANNELS = limit(
            "channels channels_limits channelslimits per_channel per_channel_limits",
            new PerChannelLimitsType(),
            null,
            "limits of single channels");

    static final List<Setting<?>> ALL =
            List.of(MAX_CHANNELS, MAX_SUBS, MAX_MSGS, MAX_BYTES, MAX_AGE, MAX_INACTIVITY, CHANNELS);

    private StoreLimitSettings() {}

    private static <T> Setting<T> limit(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return Setting.of(Section.STORE_LIMITS, ReloadScope.LEADER, names, type, preset, about, flags);
    }
}
