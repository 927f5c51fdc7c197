package io.stanchion.node.cli.command;

import io.stanchion.node.admin.EffectiveLimits;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.LimitChannelRequest;
import io.stanchion.proto.admin.LimitsInfo;
import io.stanchion.proto.admin.PatternInfo;
import java.io.PrintWriter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code stanchion limit-channel}, and what it shows without them. */
final class ChannelLimitOptions {
    @Mixin
    private MessageLimitOptions messages = new MessageLimitOptions();

    @Option(
            names = "--max-inactivity",
            paramLabel = "DURATION",
            description = "The channel is deleted after this time without a message and without a subscriber.")
    private @Nullable String inactivity;

    @Option(names = "--max-subs", paramLabel = "NUMBER", description = "Subscriptions, offline durables included.")
    private @Nullable Long subscriptions;

    @Option(names = "--reset", description = "Removes the limits that were set with this command.")
    private boolean isReset;

    /** Whether the operator only wants to see the limits. */
    boolean areMissing() {
        return messages.areMissing() && inactivity == null && subscriptions == null && !isReset;
    }

    /** @throws IllegalArgumentException with a sentence about an option that cannot be understood */
    LimitChannelRequest request(String channel) {
        LimitChannelRequest.Builder request =
                LimitChannelRequest.newBuilder().setChannel(channel).setReset(isReset);
        messages.read(request::setMaxMsgs, request::setMaxBytes, request::setMaxAgeMillis);
        if (inactivity != null) {
            request.setMaxInactivityMillis(DurationConverter.millis(inactivity));
        }
        if (subscriptions != null) {
            request.setMaxSubs(subscriptions);
        }
        return request.build();
    }

    /** Whether these limits can delete messages, now or later. */
    static boolean canDelete(LimitChannelRequest limits) {
        return limits.getMaxMsgs() > 0
                || limits.getMaxBytes() > 0
                || limits.getMaxAgeMillis() > 0
                || limits.getMaxInactivityMillis() > 0
                || limits.getReset();
    }

    static void print(AdminReply reply, PrintWriter out) {
        Table table = new Table("LIMIT", ":VALUE", "SET BY");
        for (ChannelInfo channel : reply.getChannelsList()) {
            LimitsInfo limits = channel.getLimits();
            EffectiveLimits.describe(limits).forEach((name, value) -> table.add(name, value, setBy(name, limits)));
        }
        table.print(out);
    }

    private static String setBy(String limit, LimitsInfo limits) {
        int index = limits.getSetByOperatorList().indexOf(limit);
        if (index < 0) {
            return "the configuration";
        }
        String pattern = limits.getSetFor(index);
        return "an operator" + (pattern.isEmpty() ? "" : ", for " + pattern);
    }

    /** What was set for patterns. */
    static void printPatterns(AdminReply reply, PrintWriter out) {
        if (reply.getPatternsCount() == 0) {
            out.println("no limits are set for a pattern that matches such channels");
            return;
        }
        Table table = new Table("PATTERN", "LIMIT", ":VALUE");
        for (PatternInfo pattern : reply.getPatternsList()) {
            Map<String, String> words = EffectiveLimits.describe(pattern.getLimits());
            pattern.getLimits()
                    .getSetByOperatorList()
                    .forEach(limit -> table.add(pattern.getPattern(), limit, words.getOrDefault(limit, "")));
        }
        table.print(out);
    }
}
