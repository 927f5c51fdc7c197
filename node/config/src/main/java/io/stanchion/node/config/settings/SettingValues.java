package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.SourceLocation;
import java.io.Serial;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values of the settings. A later value overrides an earlier one. */
final class SettingValues {
    private final Map<Setting<?>, Entry> held = new HashMap<>();
    private final Set<Setting<?>> unusable = new HashSet<>();

    private record Entry(Object value, SourceLocation location) {}

    /** Thrown when a check reads a value that is set but invalid. */
    private static final class UnusableException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;
    }

    <T> void put(Setting<T> setting, T value, SourceLocation location) {
        held.put(setting, new Entry(Objects.requireNonNull(value), location));
    }

    /** Resets the setting to unset. */
    void forget(Setting<?> setting) {
        held.remove(setting);
    }

    /** For a block that is read after the flags, which override it. */
    <T> void copyIfUnset(Setting<T> setting, SettingValues ofBlock) {
        check(() -> {
            if (ofBlock.isSet(setting) && !isSet(setting)) {
                put(setting, ofBlock.get(setting), ofBlock.locationOf(setting));
            }
        });
    }

    /** Marks the value as invalid; the error has already been reported. */
    void markUnusable(Setting<?> setting) {
        unusable.add(setting);
    }

    /**
     * Runs a check of several values. The check stops at the first invalid value, because further findings would only follow from an error
     * that is already reported.
     */
    void check(Runnable check) {
        try {
            check.run();
        } catch (UnusableException e) {
            return; // until that value is corrected
        }
    }

    boolean isSet(Setting<?> setting) {
        refuseUnusable(setting);
        return held.containsKey(setting);
    }

    /** The value, or the default. */
    <T> T get(Setting<T> setting) {
        return Objects.requireNonNull(find(setting));
    }

    @SuppressWarnings("unchecked")
    // put() accepts no other type
    <T> @Nullable T find(Setting<T> setting) {
        refuseUnusable(setting);
        Entry present = held.get(setting);
        return present == null ? setting.defaultValue() : (T) present.value();
    }

    private void refuseUnusable(Setting<?> setting) {
        if (unusable.contains(setting)) {
            throw new UnusableException();
        }
    }

    SourceLocation locationOf(Setting<?> setting) {
        Entry present = held.get(setting);
        return present == null ? SourceLocation.unknown("configuration") : present.location();
    }

    /** Formats the value in configuration syntax; empty if there is no value. */
    <T> String show(Setting<T> setting) {
        T value = find(setting);
        return value == null ? "" : setting.type().show(value);
    }
}
