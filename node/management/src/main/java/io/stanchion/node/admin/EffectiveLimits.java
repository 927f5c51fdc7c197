package io.stanchion.node.admin;

import io.stanchion.node.config.syntax.Sizes;
import io.stanchion.proto.GoDuration;
import io.stanchion.proto.admin.LimitsInfo;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** The limits that apply to a channel or a stream, for operators. They have the names of the configuration. */
public final class EffectiveLimits {
    private static final String MAX_MSGS = "max_msgs";
    private static final String MAX_BYTES = "max_bytes";
    private static final String MAX_AGE = "max_age";
    private static final String MAX_INACTIVITY = "max_inactivity";
    private static final String MAX_SUBS = "max_subs";

    /** Whether an operator has set a limit, by its name. */
    private static final Map<String, Predicate<OwnLimitsProto>> IS_SET = isSet();

    private EffectiveLimits() {}

    private static Map<String, Predicate<OwnLimitsProto>> isSet() {
        Map<String, Predicate<OwnLimitsProto>> isSet = new LinkedHashMap<>();
        isSet.put(MAX_MSGS, OwnLimitsProto::hasMaxMessages);
        isSet.put(MAX_BYTES, OwnLimitsProto::hasMaxBytes);
        isSet.put(MAX_AGE, OwnLimitsProto::hasMaxAgeNanos);
        isSet.put(MAX_INACTIVITY, OwnLimitsProto::hasMaxInactivityNanos);
        isSet.put(MAX_SUBS, OwnLimitsProto::hasMaxSubscriptions);
        return isSet;
    }

    /** The limits that apply to a channel, and their sources. */
    static LimitsInfo of(ChannelStatus channel, ReplicaView replica) {
        PatternLimits patterns = replica.patternLimits();
        ReplicatedSettings settings = replica.settings();
        LimitsInfo.Builder info = of(channel.limits().toProto()).toBuilder();
        IS_SET.forEach((name, isSet) -> {
            if (isSet.test(channel.ownLimits())) {
                info.addSetByOperator(name).addSetFor("");
            } else {
                patterns.sourceOf(channel.name(), settings, isSet)
                        .ifPresent(pattern -> info.addSetByOperator(name).addSetFor(pattern.toString()));
            }
        });
        return info.build();
    }

    /** The limits that an operator has set for a pattern. */
    static LimitsInfo of(String pattern, OwnLimitsProto own) {
        LimitsInfo.Builder info = LimitsInfo.newBuilder()
                .setMaxMsgs(own.getMaxMessages())
                .setMaxBytes(own.getMaxBytes())
                .setMaxAgeMillis(millis(own.getMaxAgeNanos()))
                .setMaxInactivityMillis(millis(own.getMaxInactivityNanos()))
                .setMaxSubs(own.getMaxSubscriptions());
        IS_SET.forEach((name, isSet) -> {
            if (isSet.test(own)) {
                info.addSetByOperator(name).addSetFor(pattern);
            }
        });
        return info.build();
    }

    static LimitsInfo of(ChannelLimitsProto inForce) {
        return LimitsInfo.newBuilder()
                .setMaxMsgs(inForce.getMaxMessages())
                .setMaxBytes(inForce.getMaxBytes())
                .setMaxAgeMillis(millis(inForce.getMaxAgeNanos()))
                .setMaxInactivityMillis(millis(inForce.getMaxInactivityNanos()))
                .setMaxSubs(inForce.getMaxSubscriptions())
                .build();
    }

    /** Rounded up, because 0 is unlimited. */
    private static long millis(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        return TimeUnit.MILLISECONDS.toNanos(millis) < nanos ? millis + 1 : millis;
    }

    /** The values by name, as an operator writes them: {@code 10MB}, {@code 24h}, {@code unlimited}. */
    public static Map<String, String> describe(LimitsInfo limits) {
        Map<String, String> words = describe(limits.getMaxMsgs(), limits.getMaxBytes(), limits.getMaxAgeMillis());
        words.put(MAX_INACTIVITY, describe(limits.getMaxInactivityMillis(), EffectiveLimits::duration));
        words.put(MAX_SUBS, describe(limits.getMaxSubs(), Long::toString));
        return words;
    }

    public static Map<String, String> describe(StreamConfig stream) {
        return describe(
                Math.max(0, stream.getMaxMsgs()), Math.max(0, stream.getMaxBytes()), millis(stream.getMaxAgeNanos()));
    }

    public static Map<String, String> describe(StreamSummary stream) {
        return describe(stream.getMaxMsgs(), stream.getMaxBytes(), stream.getMaxAgeMillis());
    }

    private static Map<String, String> describe(long messages, long bytes, long ageMillis) {
        Map<String, String> words = new LinkedHashMap<>();
        words.put(MAX_MSGS, describe(messages, Long::toString));
        words.put(MAX_BYTES, describe(bytes, Sizes::print));
        words.put(MAX_AGE, describe(ageMillis, EffectiveLimits::duration));
        return words;
    }

    private static String describe(long limit, LongFunction<String> print) {
        return limit == 0 ? "unlimited" : print.apply(limit);
    }

    /** {@code 24h} instead of {@code 24h0m0s}. */
    private static String duration(long millis) {
        return GoDuration.print(Duration.ofMillis(millis))
                .replaceFirst("(?<=[hm])0s$", "")
                .replaceFirst("(?<=h)0m$", "");
    }
}
