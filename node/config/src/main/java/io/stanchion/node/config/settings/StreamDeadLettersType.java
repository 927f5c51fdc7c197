package io.stanchion.node.config.settings;

import io.stanchion.node.config.JetStreamConfig.DeadLetterRule;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.proto.DeadLetterSubject;
import io.stanchion.proto.GoQuote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads {@code [{ stream: ORDERS, to: "dead.>" }]}: rules for consumers of JetStream, of which the first match applies. */
final class StreamDeadLettersType extends NestedType<List<DeadLetterRule>> {
    private static final String ANY = "*";
    private static final List<String> KEYS = List.of("account", "stream", "consumer", "to");

    StreamDeadLettersType() {
        super("a list of rules like [{ stream: ORDERS, to: \"dead.>\" }]");
    }

    @Override
    public List<DeadLetterRule> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        List<DeadLetterRule> rules = new ArrayList<>();
        for (ConfigValue element : value.asList()) {
            if (element instanceof Block block) {
                rules.add(rule(block, faults));
            } else if (!(element instanceof Unreadable)) {
                throw invalidValue(element);
            }
        }
        return List.copyOf(rules);
    }

    private static DeadLetterRule rule(Block block, List<Fault> faults) {
        Map<String, Object> configured = new TreeMap<>();
        for (Entry entry : block.map().entries()) {
            DeadLettersType.readKey(entry, KEYS, configured, faults);
        }
        DeadLetterRule rule = new DeadLetterRule(
                (String) configured.getOrDefault("account", ANY),
                (String) configured.getOrDefault("stream", ANY),
                (String) configured.getOrDefault("consumer", ANY),
                (String) configured.getOrDefault("to", "dead.>"));
        if (!rule.target().isEmpty() && !DeadLetterSubject.isValid(rule.target())) {
            faults.add(new Fault(
                    block.location(), "to: must be " + DeadLetterSubject.SYNTAX + ", not \"" + rule.target() + "\""));
        }
        if ((rule.stream() + rule.consumer()).chars().anyMatch(c -> c == '.' || c == '>')) {
            faults.add(
                    new Fault(block.location(), "stream and consumer are names, not subjects; * stands for any text"));
        }
        return rule;
    }

    @Override
    public String show(List<DeadLetterRule> value) {
        return value.isEmpty()
                ? ""
                : value.stream().map(StreamDeadLettersType::show).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String show(DeadLetterRule rule) {
        return "{account: %s, stream: %s, consumer: %s, to: %s}"
                .formatted(
                        GoQuote.quote(rule.account()),
                        GoQuote.quote(rule.stream()),
                        GoQuote.quote(rule.consumer()),
                        GoQuote.quote(rule.target()));
    }
}
