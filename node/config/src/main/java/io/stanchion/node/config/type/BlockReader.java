package io.stanchion.node.config.type;

import io.stanchion.node.config.syntax.ConfigMap;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of one block with a fixed set of keys. {@link #finish} reports each key that was not read as an error. No error contains
 * text from the file, because a password may be anywhere in such a block.
 */
public final class BlockReader {
    private final SourceLocation location;
    private final List<Fault> faults;
    private final ConfigMap map;
    private final Map<String, Entry> left = new LinkedHashMap<>();
    private final List<String> known = new ArrayList<>();

    /** @param faults collects the errors */
    public BlockReader(ConfigValue value, List<Fault> faults) {
        this.location = value.location();
        this.faults = faults;
        this.map = value instanceof Block present ? present.map() : new ConfigMap();
        if (value instanceof Block) {
            map.entries().forEach(entry -> left.put(entry.key().toLowerCase(Locale.ROOT), entry));
        } else if (!(value instanceof Unreadable)) {
            fault(value, "must be a block in { }, not " + value.describe());
        }
    }

    /**
     * The value of the first of these keys that is present; null if there is none.
     *
     * @param names separated by spaces
     */
    public @Nullable ConfigValue take(String names) {
        known.addAll(List.of(names.split(" ", -1)));
        return takeUnlisted(names);
    }

    /** The same for unsupported keys, which {@link #finish} does not suggest. */
    public @Nullable ConfigValue takeUnlisted(String names) {
        ConfigValue found = null;
        for (String name : names.split(" ", -1)) {
            Entry entry = left.remove(name);
            if (entry != null && found == null) {
                found = entry.value();
            }
        }
        return found;
    }

    /** The same for text. */
    public @Nullable String takeText(String names) {
        ConfigValue value = take(names);
        if (value == null || value instanceof Unreadable) {
            return null;
        }
        String text = value.text();
        if (text == null) {
            fault(value, names.split(" ", -1)[0] + ": must be text, not " + value.describe());
        }
        return text;
    }

    public String takeTextOr(String names, String preset) {
        String text = takeText(names);
        return text == null ? preset : text;
    }

    /** False if none of the keys is present. */
    public boolean takeFlag(String names) {
        return Boolean.TRUE.equals(take(names, ValueTypes.BOOL));
    }

    public <T> @Nullable T take(String names, ValueType<T> type) {
        ConfigValue value = take(names);
        if (value == null || value instanceof Unreadable) {
            return null;
        }
        try {
            return type.read(value);
        } catch (InvalidValueException e) {
            fault(value, names.split(" ", -1)[0] + ": must be " + type.expected()); // without quoting the value
            return null;
        }
    }

    /** Accepts these keys, and warns of each one that is not turned off. */
    public void ignore(String names, String reason) {
        for (String name : names.split(" ", -1)) {
            ConfigValue value = takeUnlisted(name);
            if (value != null && !FeaturePredicate.isOff(value)) {
                warn(value, name + ": no effect here: " + reason);
            }
        }
    }

    public void warn(ConfigValue value, String message) {
        faults.add(new Fault(value.location(), message, true));
    }

    public void fault(String message) {
        faults.add(new Fault(location, message));
    }

    public void fault(ConfigValue value, String message) {
        faults.add(new Fault(value.location(), message));
    }

    /** Reports the keys that were not read, unless they are used as variables. */
    public void finish() {
        left.values().stream()
                .filter(entry -> !map.isVariable(entry.key()))
                .forEach(entry -> faults.add(new Fault(
                        entry.location(),
                        "there is an unknown field, whose name is not shown because it may be part of a password; known are "
                                + String.join(", ", known) + Suggestions.hint(entry.key(), known))));
    }
}
