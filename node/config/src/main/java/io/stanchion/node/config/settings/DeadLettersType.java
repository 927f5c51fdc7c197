package io.stanchion.node.config.settings;

import io.stanchion.node.config.StreamingConfig.DeadLetterRule;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads {@code [{ channel: "orders.>", max_deliveries: 5 }]}: rules, of which the first match applies. */
final class DeadLettersType extends NestedType<List<DeadLetterRule>> {
    private static final String ALL = ">";
    private static final String TARGET_PRESET = "dead.>";

    /** What a rule may set. */
    private static final List<String> KEYS = List.of("channel", "durable", "queue", "max_deliveries", "to", "discard");

    DeadLettersType() {
        super("a list of rules like [{ channel: \"orders.>\", max_deliveries: 5 }]");
    }

    @Override
    public List<DeadLetterRule> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        List<DeadLetterRule> rules = new ArrayList<>();
        for (ConfigValue element : value.asList()) {
            if (element instanceof Block block) {
                DeadLetterRule rule = rule(block, faults);
                if (rule != null) {
                    checkUse(rule, rules, block.location(), faults);
                    rules.add(rule);
                }
            } else if (!(element instanceof Unreadable)) {
                throw invalidValue(element);
            }
        }
        if (faults.isEmpty()) {
            checkChains(rules, value.location(), faults);
        }
        return List.copyOf(rules);
    }

    /** Null if the rule is invalid. */
    private static @Nullable DeadLetterRule rule(Block block, List<Fault> faults) {
        int before = faults.size();
        Map<String, Object> configured = new TreeMap<>();
        for (Entry entry : block.map().entries()) {
            readKey(entry, KEYS, configured, faults);
        }
        String channel = (String) configured.getOrDefault("channel", ALL);
        if (!ChannelPattern.isValid(channel)) {
            faults.add(new Fault(block.location(), "channel: invalid channel name \"" + channel + '"'));
        }
        String target = (String) configured.getOrDefault("to", TARGET_PRESET);
        if (!isTarget(target)) {
            faults.add(new Fault(
                    block.location(),
                    "to: must be a channel, or end with .> for a channel per channel, like " + TARGET_PRESET
                            + ", not \"" + target + '"'));
        }
        boolean isDiscarded = Boolean.TRUE.equals(configured.get("discard"));
        if (isDiscarded && configured.containsKey("to")) {
            faults.add(new Fault(block.location(), "to and discard exclude each other; remove one of them"));
        }
        if (!configured.containsKey("max_deliveries") && faults.size() == before) {
            faults.add(new Fault(block.location(), "max_deliveries is missing; 0 is unlimited"));
        }
        if (faults.size() > before) {
            return null;
        }
        int deliveriesMax = (Integer) configured.getOrDefault("max_deliveries", 0);
        return new DeadLetterRule(
                channel,
                (String) configured.getOrDefault("durable", ""),
                (String) configured.getOrDefault("queue", ""),
                deliveriesMax,
                isDiscarded || deliveriesMax == 0 ? "" : target);
    }

    static void readKey(Entry entry, List<String> keys, Map<String, Object> configured, List<Fault> faults) {
        String key = entry.key().toLowerCase(Locale.ROOT);
        if (!keys.contains(key)) {
            faults.add(new Fault(
                    entry.location(),
                    "unknown field \"" + entry.key() + "\"; a rule can have " + String.join(", ", keys)
                            + Suggestions.hint(key, keys)));
        } else if (!(entry.value() instanceof Unreadable)) {
            try {
                configured.put(key, typeOf(key).read(entry.value()));
            } catch (InvalidValueException e) {
                faults.add(new Fault(entry.value().location(), key + ": " + e.getMessage()));
            }
        }
    }

    private static ValueType<?> typeOf(String key) {
        return switch (key) {
            case "max_deliveries" -> ValueTypes.count(0, Integer.MAX_VALUE);
            case "discard" -> ValueTypes.BOOL;
            default -> ValueTypes.TEXT;
        };
    }

    private static boolean isTarget(String text) {
        String name = text.endsWith("." + ALL) ? text.substring(0, text.length() - 2) : text;
        return ChannelPattern.isValid(name) && !ChannelPattern.of(name).isWildcard();
    }

    /** A rule without any effect is an error, because its author expects it to have one. */
    private static void checkUse(
            DeadLetterRule rule, List<DeadLetterRule> earlier, SourceLocation location, List<Fault> faults) {
        ChannelPattern channels = ChannelPattern.of(rule.channel());
        boolean isHidden = earlier.stream()
                .anyMatch(other -> ChannelPattern.of(other.channel()).covers(channels)
                        && (other.durable().isEmpty() || other.durable().equals(rule.durable()))
                        && (other.queue().isEmpty() || other.queue().equals(rule.queue())));
        if (isHidden) {
            faults.add(
                    new Fault(
                            location,
                            "this rule never applies, because an earlier rule matches all its consumers; move it before that rule"));
        }
    }

    private static void checkChains(List<DeadLetterRule> rules, SourceLocation location, List<Fault> faults) {
        for (DeadLetterRule rule : rules) {
            ChannelPattern channels = ChannelPattern.of(rule.channel());
            rules.stream()
                    .map(DeadLetterRule::target)
                    .filter(target ->
                            !target.isEmpty() && ChannelPattern.of(target).covers(channels))
                    .findFirst()
                    .ifPresent(target -> faults.add(new Fault(
                            location,
                            "the rule for \"" + rule.channel() + "\" never applies, because dead letters go to \""
                                    + target + "\", and are delivered without a limit")));
        }
    }

    @Override
    public String show(List<DeadLetterRule> value) {
        return value.isEmpty()
                ? ""
                : value.stream().map(DeadLettersType::show).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String show(DeadLetterRule rule) {
        StringBuilder text = new StringBuilder("{channel: ").append(ValueTypes.TEXT.show(rule.channel()));
        if (!rule.durable().isEmpty()) {
            text.append(", durable: ").append(ValueTypes.TEXT.show(rule.durable()));
        }
        if (!rule.queue().isEmpty()) {
            text.append(", queue: ").append(ValueTypes.TEXT.show(rule.queue()));
        }
        text.append(", max_deliveries: ").append(rule.deliveriesMax());
        if (!rule.target().isEmpty()) {
            text.append(", to: ").append(ValueTypes.TEXT.show(rule.target()));
        } else if (rule.deliveriesMax() > 0) {
            text.append(", discard: true");
        }
        return text.append('}').toString();
    }
}
