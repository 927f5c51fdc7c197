package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.raftsm.model.limits.TierPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads {@code { "orders.>": { local_age: "1h" } }}: the channels or streams that keep another amount of messages locally. */
final class TierOverridesType extends NestedType<Map<String, TierOverridesType.LocalLimits>> {
    /** Null for a key that is left out. */
    record LocalLimits(@Nullable Duration age, @Nullable Long bytes) {
        static final ValueType<Duration> AGE = ValueTypes.duration(Duration.ZERO);
        static final ValueType<Long> BYTES = ValueTypes.size(0, Long.MAX_VALUE);

        TierPolicy.Local orElse(TierPolicy.Local defaults) {
            return new TierPolicy.Local(
                    age == null ? defaults.ageNanos() : age.toNanos(), bytes == null ? defaults.bytes() : bytes);
        }
    }

    private final String expectedName;
    private final Predicate<String> isName;

    TierOverridesType(String expectedName, Predicate<String> isName) {
        super("a block like { orders: { local_bytes: 1GB } }");
        this.expectedName = expectedName;
        this.isName = isName;
    }

    @Override
    public Map<String, LocalLimits> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof Block block)) {
            throw invalidValue(value);
        }
        Map<String, LocalLimits> overrides = new TreeMap<>();
        for (Entry entry : block.map().entries()) {
            if (!isName.test(entry.key())) {
                faults.add(new Fault(entry.location(), "\"" + entry.key() + "\" must be " + expectedName));
            }
            BlockReader limits = new BlockReader(entry.value(), faults);
            overrides.put(
                    entry.key(),
                    new LocalLimits(
                            limits.take("local_age", LocalLimits.AGE), limits.take("local_bytes", LocalLimits.BYTES)));
            limits.finish();
        }
        return overrides;
    }

    @Override
    public String show(Map<String, LocalLimits> value) {
        NestedType.Shown all = new NestedType.Shown();
        value.forEach((name, limits) -> all.add(
                ValueTypes.TEXT.show(name),
                new NestedType.Shown()
                        .time("local_age", limits.age())
                        .add("local_bytes", Objects.toString(limits.bytes(), ""))
                        .toString()));
        return value.isEmpty() ? "" : all.toString();
    }
}
