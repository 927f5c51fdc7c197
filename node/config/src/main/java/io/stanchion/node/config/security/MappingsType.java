package io.stanchion.node.config.security;

import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.WeightedMapping.Destination;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Scalar;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code mappings} of nats-server. Outside an account, it belongs to the default account. */
public final class MappingsType extends NestedType<List<WeightedMapping>> {
    public MappingsType() {
        super("a block in { }");
    }

    @Override
    public List<WeightedMapping> read(ConfigValue value, List<Fault> faults) {
        return readFor(Account.GLOBAL, value, faults);
    }

    /** @param value null if there is no block */
    static List<WeightedMapping> readFor(String account, @Nullable ConfigValue value, List<Fault> faults) {
        List<WeightedMapping> mappings = new ArrayList<>();
        if (value instanceof Block block) {
            for (Entry entry : block.map().entries()) {
                int before = faults.size();
                List<Destination> destinations = entry.value() instanceof Scalar only
                        ? List.of(new Destination(only.text(), WeightedMapping.ALL, ""))
                        : entry.value().asList().stream()
                                .map(each -> destination(each, faults))
                                .toList();
                try {
                    if (faults.size() == before && !(entry.value() instanceof Unreadable)) {
                        mappings.add(WeightedMapping.of(account, entry.key(), destinations));
                    }
                } catch (IllegalArgumentException e) {
                    faults.add(new Fault(entry.location(), "invalid mapping: " + e.getMessage()));
                }
            }
        } else if (value != null && !(value instanceof Unreadable) && !FeaturePredicate.isOff(value)) {
            faults.add(new Fault(value.location(), "the mappings must be a block in { }, not " + value.describe()));
        }
        return List.copyOf(mappings);
    }

    private static Destination destination(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        String subject = block.takeTextOr("destination dest", "");
        String weight = block.takeTextOr("weight", "");
        String cluster = block.takeTextOr("cluster", "");
        block.finish();
        boolean isComplete = !subject.isEmpty() && weight.matches("\\d{1,9}%?");
        if (!isComplete && value instanceof Block) {
            block.fault("a mapping needs a destination and a weight: {destination: \"orders.v2\", weight: 10%}");
        }
        return new Destination(subject, isComplete ? Integer.parseInt(weight.replace("%", "")) : 0, cluster);
    }

    @Override
    public String show(List<WeightedMapping> value) {
        return value.isEmpty()
                ? ""
                : value.stream()
                        .map(mapping -> ValueTypes.TEXT.show(mapping.source().toString()) + ": "
                                + mapping.destinations().stream()
                                        .map(MappingsType::showDestination)
                                        .toList())
                        .collect(Collectors.joining(", ", "{ ", " }"));
    }

    private static String showDestination(Destination destination) {
        return new Shown()
                .text("destination", destination.subject())
                .add("weight", Long.toString(destination.weight()))
                .text("cluster", destination.cluster())
                .toString();
    }
}
