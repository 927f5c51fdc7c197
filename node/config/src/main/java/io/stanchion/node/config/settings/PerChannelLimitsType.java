package io.stanchion.node.config.settings;

import io.stanchion.node.config.settings.PerChannelLimits.Section;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads {@code channels { "orders.*" { max_msgs: 10 } }}. */
final class PerChannelLimitsType extends NestedType<PerChannelLimits> {
    PerChannelLimitsType() {
        super("a block in { }");
    }

    @Override
    public PerChannelLimits read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof Block block)) {
            throw invalidValue(value);
        }
        TreeMap<ChannelPattern, Section> byPattern = new TreeMap<>();
        for (Entry entry : block.map().entries()) {
            if (ChannelPattern.isValid(entry.key())) {
                byPattern.put(ChannelPattern.of(entry.key()), section(entry, faults));
            } else {
                faults.add(new Fault(entry.location(), "invalid channel name \"" + entry.key() + '"'));
            }
        }
        return new PerChannelLimits(byPattern);
    }

    private Section section(Entry channel, List<Fault> faults) {
        String name = '"' + channel.key() + "\": ";
        Map<String, Long> own = new LinkedHashMap<>();
        if (channel.value() instanceof Block block) {
            for (Entry entry : block.map().entries()) {
                readLimit(name, entry, own, faults);
            }
        } else if (!(channel.value() instanceof Unreadable)) {
            faults.add(new Fault(
                    channel.value().location(),
                    name + invalidValue(channel.value()).getMessage()));
        }
        return new Section(channel.location(), own);
    }

    private static void readLimit(String name, Entry entry, Map<String, Long> own, List<Fault> faults) {
        String key = entry.key().toLowerCase(Locale.ROOT);
        Optional<Setting<?>> limit = PerChannelLimits.LIMITS.stream()
                .filter(setting -> setting.names().contains(key))
                .findFirst();
        if (limit.isEmpty()) {
            faults.add(new Fault(entry.location(), name + unknown(entry.key())));
        } else if (!(entry.value() instanceof Unreadable)) {
            try {
                own.put(limit.get().name(), read(limit.get(), entry.value()));
            } catch (InvalidValueException e) {
                faults.add(
                        new Fault(entry.value().location(), name + limit.get().name() + ": " + e.getMessage()));
            }
        }
    }

    private static String unknown(String key) {
        List<String> names = PerChannelLimits.LIMITS.stream()
                .flatMap(limit -> limit.names().stream())
                .toList();
        return "unknown field \"" + key + "\"; a channel can have "
                + PerChannelLimits.LIMITS.stream().map(Setting::name).collect(Collectors.joining(", "))
                + Suggestions.hint(key, names);
    }

    private static long read(Setting<?> limit, ConfigValue value) throws InvalidValueException {
        return limit.type() instanceof LimitType<?> kind ? PerChannelLimits.asLong(kind.readOfChannel(value)) : 0;
    }

    @Override
    public String show(PerChannelLimits value) {
        return value.show();
    }
}
