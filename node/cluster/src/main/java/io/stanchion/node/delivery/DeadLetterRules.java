package io.stanchion.node.delivery;

import io.stanchion.proto.QualifiedName;
import io.stanchion.raftsm.delivery.state.DeliveryLimit;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The maximum delivery count and the dead-letter channel of each consumer. The first matching rule applies. The rules for channels are the same for all
 * accounts. No rule matches the consumers of a dead-letter channel. Otherwise a message could loop forever.
 */
public final class DeadLetterRules implements DeliveryLimit {
    public static final DeadLetterRules NONE = new DeadLetterRules(List.of());

    private static final String REST = ">";
    private static final String DEFAULT_PREFIX = "dead.";

    private final List<Matcher> matchers;
    private final List<StreamMatcher> ofStreams;

    /** A rule for consumers of JetStream. In the names, {@code *} stands for any text. An empty target means no dead letters. */
    public record StreamRule(String account, String stream, String consumer, String target) {}

    private record StreamMatcher(
            @Nullable Pattern accounts,
            @Nullable Pattern streams,
            @Nullable Pattern consumers,
            String target) {}

    /**
     * @param channel the channels that the rule applies to
     * @param durable a name in which {@code *} stands for any text; empty if the name does not matter
     * @param queue the same for the queue group
     * @param deliveriesMax 0 is unlimited
     * @param target the channel for dead letters. A {@code >} at the end stands for the name of the message's own channel. Empty if the
     *     message is only settled
     */
    public record Rule(String channel, String durable, String queue, int deliveriesMax, String target) {}

    /** A rule with its patterns, ready to be compared with many consumers. Null stands for any name, or none. */
    private record Matcher(
            Rule rule,
            ChannelPattern channels,
            @Nullable Pattern durables,
            @Nullable Pattern queues,
            @Nullable ChannelPattern targets) {
        static Matcher of(Rule rule) {
            return new Matcher(
                    rule,
                    ChannelPattern.of(rule.channel),
                    pattern(rule.durable),
                    pattern(rule.queue),
                    rule.target.isEmpty() ? null : ChannelPattern.of(rule.target));
        }

        private static @Nullable Pattern pattern(String wanted) {
            return wanted.isEmpty()
                    ? null
                    : Pattern.compile(Arrays.stream(wanted.split("\\*", -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining(".*")));
        }

        boolean fits(ChannelPattern channel, String durableName, String queueGroup) {
            return channels.covers(channel) && fits(durables, durableName) && fits(queues, queueGroup);
        }

        private static boolean fits(@Nullable Pattern wanted, String name) {
            return wanted == null || (!name.isEmpty() && wanted.matcher(name).matches());
        }

        boolean isTarget(ChannelPattern channel) {
            return targets != null && targets.covers(channel);
        }
    }

    public DeadLetterRules(List<Rule> rules) {
        this(rules, List.of());
    }

    public DeadLetterRules(List<Rule> rules, List<StreamRule> streamRules) {
        matchers = rules.stream().map(Matcher::of).toList();
        ofStreams = streamRules.stream()
                .map(rule -> new StreamMatcher(
                        Matcher.pattern(rule.account),
                        Matcher.pattern(rule.stream),
                        Matcher.pattern(rule.consumer),
                        rule.target))
                .toList();
    }

    /** No rule matches the streams in which MQTT keeps its sessions. */
    @Override
    public String deadLetterTarget(String account, String stream, String consumer) {
        for (StreamMatcher rule : ofStreams) {
            if (Matcher.fits(rule.accounts, account)
                    && Matcher.fits(rule.streams, stream)
                    && Matcher.fits(rule.consumers, consumer)) {
                return stream.startsWith("$MQTT") ? "" : rule.target;
            }
        }
        return "";
    }

    @Override
    public int deliveriesMax(String channel, String durableName, String queueGroup) {
        Rule rule = find(channel, durableName, queueGroup);
        return rule == null ? 0 : rule.deliveriesMax;
    }

    /** The channel for the dead letters of this consumer, in the same account; empty if there is none. */
    String targetOf(String channel, String durableName, String queueGroup) {
        Rule rule = find(channel, durableName, queueGroup);
        String target = rule == null ? "" : rule.target;
        if (target.isEmpty()) {
            return "";
        }
        QualifiedName origin = QualifiedName.of(channel);
        String name =
                target.endsWith(REST) ? target.substring(0, target.length() - REST.length()) + origin.name() : target;
        return new QualifiedName(origin.account(), name).toString();
    }

    /**
     * Patterns of the channels whose dead letters this channel may hold. The default target always counts, because dead letters outlive their rule.
     *
     * @param channel without its account
     */
    public List<String> originsOf(String channel) {
        List<String> origins = new ArrayList<>();
        addOrigin(DEFAULT_PREFIX, channel, origins);
        for (Matcher matcher : matchers) {
            String target = matcher.rule.target;
            if (target.endsWith(REST)) {
                addOrigin(target.substring(0, target.length() - REST.length()), channel, origins);
            } else if (target.equals(channel)) {
                origins.add(matcher.rule.channel);
            }
        }
        return origins;
    }

    private static void addOrigin(String prefix, String channel, List<String> origins) {
        if (channel.startsWith(prefix)) {
            origins.add(channel.substring(prefix.length()));
        }
    }

    private @Nullable Rule find(String channel, String durableName, String queueGroup) {
        if (matchers.isEmpty()) {
            return null;
        }
        ChannelPattern name = ChannelPattern.of(QualifiedName.of(channel).name());
        if (matchers.stream().anyMatch(matcher -> matcher.isTarget(name))) {
            return null;
        }
        for (Matcher matcher : matchers) {
            if (matcher.fits(name, durableName, queueGroup)) {
                return matcher.rule;
            }
        }
        return null;
    }
}
