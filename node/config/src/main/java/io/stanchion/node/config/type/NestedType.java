package io.stanchion.node.config.type;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A value with parts, which only a file can have. All its errors are reported together. */
public abstract class NestedType<T> implements ValueType<T> {
    private final String expected;

    /** @param expected completes "must be" in an error message */
    protected NestedType(String expected) {
        this.expected = expected;
    }

    @Override
    public abstract T read(ConfigValue value, List<Fault> faults) throws InvalidValueException;

    @Override
    public final T read(ConfigValue value) throws InvalidValueException {
        List<Fault> faults = new ArrayList<>();
        T read = read(value, faults);
        InvalidValueException.throwIfAny(faults);
        return read;
    }

    @Override
    public final T parse(String text) throws InvalidValueException {
        throw new InvalidValueException("must be " + expected);
    }

    @Override
    public final String expected() {
        return expected;
    }

    /** The blocks in a list; none if the value is null. Reports the other elements. */
    public static List<ConfigValue> blocks(@Nullable ConfigValue value, List<Fault> faults) {
        if (value instanceof Listing list) {
            list.elements().stream()
                    .filter(element -> !(element instanceof Block))
                    .forEach(other -> faults.add(
                            new Fault(other.location(), "each entry must be a block in { }, not " + other.describe())));
            return list.elements().stream().filter(Block.class::isInstance).toList();
        } else if (value != null) {
            faults.add(new Fault(value.location(), "must be a list in [ ], not " + value.describe()));
        }
        return List.of();
    }

    /** As in nats-server, 0 selects the default. */
    public static Duration seconds(BlockReader block, String names, Duration preset) {
        Duration time = block.take(names, ValueTypes.ANY_SECONDS);
        if (time != null && !time.isZero() && time.toMillis() < 1) {
            block.fault(names + ": must be at least 1ms, or 0 for the default");
        }
        return time == null || time.isZero() ? preset : time;
    }

    /** Reports a key of nats-server that asks for a feature that this server lacks. */
    public static void refuse(BlockReader block, String names, String remedy) {
        ConfigValue value = block.takeUnlisted(names);
        if (value != null && !FeaturePredicate.isOff(value)) {
            block.fault(value, names.split(" ", -1)[0] + ": is not supported; " + remedy);
        }
    }

    /** Formats a block in configuration syntax. */
    public static final class Shown {
        private final StringJoiner parts = new StringJoiner(", ", "{ ", " }");

        /** Leaves out an empty value. */
        public Shown add(String key, String value) {
            if (!value.isEmpty()) {
                parts.add(key + ": " + value);
            }
            return this;
        }

        public Shown text(String key, String value) {
            return add(key, value.isEmpty() ? "" : ValueTypes.TEXT.show(value));
        }

        public Shown flag(String key, boolean value) {
            return add(key, value ? "true" : "");
        }

        public Shown time(String key, @Nullable Duration value) {
            return add(key, value == null ? "" : ValueTypes.TIME.show(value));
        }

        @Override
        public String toString() {
            return parts.toString();
        }
    }
}
