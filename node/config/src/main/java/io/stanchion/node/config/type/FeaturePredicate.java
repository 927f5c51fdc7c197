package io.stanchion.node.config.type;

import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Decides whether a value enables a feature. This server lacks some features of nats-server and nats-streaming-server, but a disabled
 * feature must not prevent the start.
 */
public final class FeaturePredicate {
    private static final Set<String> OFF = Set.of("", "0", "false", "no", "off", "disable", "disabled");
    private static final Set<String> ON = Set.of("1", "true", "yes", "on", "enable", "enabled");
    private static final List<String> SWITCHES = List.of("enable", "enabled");

    private FeaturePredicate() {}

    /**
     * True for a word that means off, an empty list, and a block in which everything is off.
     *
     * @param idle keys that have no effect on their own
     */
    public static boolean isOff(ConfigValue value, String... idle) {
        String text = value.text();
        if (text != null) {
            return OFF.contains(text.toLowerCase(Locale.ROOT));
        } else if (value instanceof Listing list) {
            return list.elements().isEmpty();
        } else if (value instanceof Block block) {
            return isTurnedOff(block)
                    || block.map().entries().stream()
                            .allMatch(entry -> isOneOf(entry, Arrays.asList(idle)) || isOff(entry.value(), idle));
        }
        return false;
    }

    private static boolean isTurnedOff(Block block) {
        return block.map().entries().stream().anyMatch(entry -> isOneOf(entry, SWITCHES) && isOff(entry.value()));
    }

    /** True for 0 as a number or as a duration. */
    public static boolean isZero(ConfigValue value) {
        return "0".equals(value.text()) || "0s".equals(value.text());
    }

    /** True for a word that means on. */
    public static boolean isOn(ConfigValue value) {
        String text = value.text();
        return text != null && ON.contains(text.toLowerCase(Locale.ROOT));
    }

    /** Whether a block has one of these keys with a value that is not off. Any other value enables the feature unless it is off. */
    public static boolean asksFor(ConfigValue value, String... keys) {
        return value instanceof Block block
                ? block.map().entries().stream()
                        .anyMatch(entry -> isOneOf(entry, Arrays.asList(keys)) && !isOff(entry.value()))
                : !isOff(value);
    }

    private static boolean isOneOf(Entry entry, List<String> keys) {
        return keys.contains(entry.key().toLowerCase(Locale.ROOT));
    }
}
