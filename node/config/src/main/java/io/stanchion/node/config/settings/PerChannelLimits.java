package io.stanchion.node.config.settings;

import io.stanchion.node.config.StreamingConfig.ChannelLimits;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.GoDuration;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The block {@code channels} of {@code store_limits}: limits of single channels, or of all channels that match a pattern. */
record PerChannelLimits(TreeMap<ChannelPattern, Section> byPattern) {
    /** The limits that a section may set; other limits in a section are ignored. */
    static final List<Setting<?>> LIMITS = List.of(
            StoreLimitSettings.MAX_SUBS,
            StoreLimitSettings.MAX_MSGS,
            StoreLimitSettings.MAX_BYTES,
            StoreLimitSettings.MAX_AGE,
            StoreLimitSettings.MAX_INACTIVITY);

    /** @param own the limits that the section sets, by name; 0 is unlimited */
    record Section(SourceLocation location, Map<String, Long> own) {}

    /**
     * Resolves all limits of all sections. A section inherits an unset limit from the most specific section that covers all its channels
     * and sets the limit, or else from the global limits.
     */
    List<ChannelLimits> resolve(SettingValues values) {
        List<ChannelLimits> resolved = new ArrayList<>();
        for (ChannelPattern pattern : byPattern.keySet()) {
            List<Long> limits =
                    LIMITS.stream().map(limit -> limit(pattern, limit, values)).toList();
            resolved.add(new ChannelLimits(
                    pattern.text(), limits.get(0), limits.get(1), limits.get(2), limits.get(3), limits.get(4)));
        }
        return List.copyOf(resolved);
    }

    private long limit(ChannelPattern pattern, Setting<?> limit, SettingValues values) {
        for (Map.Entry<ChannelPattern, Section> entry : byPattern.entrySet()) { // the most specific first
            Long own = entry.getValue().own().get(limit.name());
            if (own != null && entry.getKey().covers(pattern)) {
                return own;
            }
        }
        return asLong(values.get(limit));
    }

    /** In the units of the state machine. */
    static long asLong(Object value) {
        return value instanceof Duration time ? time.toNanos() : ((Number) value).longValue();
    }

    /** Reports an error if more literal channels are listed than may exist. */
    void check(SettingValues values, ConfigErrors errors) {
        int max = values.get(StoreLimitSettings.MAX_CHANNELS);
        List<Section> named = byPattern.entrySet().stream()
                .filter(entry -> !entry.getKey().isWildcard())
                .map(Map.Entry::getValue)
                .toList();
        if (max > 0 && named.size() > max) {
            errors.add(
                    values.locationOf(StoreLimitSettings.CHANNELS),
                    "streaming.store_limits.channels",
                    "too many channels defined (" + named.size() + "). The max channels limit is set to " + max);
        }
    }

    /** Formats the sections in configuration syntax. */
    String show() {
        return byPattern.entrySet().stream()
                .map(entry -> ValueTypes.TEXT.show(entry.getKey().text()) + " "
                        + show(entry.getValue().own()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String show(Map<String, Long> own) {
        return LIMITS.stream()
                .filter(limit -> own.containsKey(limit.name()))
                .map(limit -> limit.name() + ": " + show(limit, own.getOrDefault(limit.name(), 0L)))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String show(Setting<?> limit, long value) {
        boolean isTime = limit.defaultValue() instanceof Duration;
        return isTime ? '"' + GoDuration.print(Duration.ofNanos(value)) + '"' : Long.toString(value);
    }
}
