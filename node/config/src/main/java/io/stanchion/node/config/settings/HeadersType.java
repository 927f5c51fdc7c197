package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** HTTP headers and their values. The headers of the handshake itself cannot be set. */
final class HeadersType extends NestedType<Map<String, String>> {
    private static final Set<String> OWN = Set.of("host", "content-length", "connection", "upgrade", "nats-no-masking");

    HeadersType() {
        super("a block with names and values of headers, like { X-Served-By: \"a\" }");
    }

    @Override
    public Map<String, String> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof Block block)) {
            throw invalidValue(value);
        }
        Map<String, String> headers = new TreeMap<>();
        for (Entry entry : block.map().entries()) {
            String name = entry.key().toLowerCase(Locale.ROOT);
            String text = entry.value().text();
            if (OWN.contains(name) || name.startsWith("sec-websocket-")) {
                throw new InvalidValueException(entry.location(), "this server sets " + name + " itself; remove it");
            } else if (!name.matches("[a-z0-9_-]+") || text == null || !text.matches("[\\x20-\\x7E]*")) {
                throw new InvalidValueException(entry.location(), "must be " + expected());
            }
            headers.put(entry.key(), text);
        }
        return Map.copyOf(headers);
    }

    @Override
    public String show(Map<String, String> value) {
        return value.isEmpty()
                ? ""
                : new TreeMap<>(value)
                        .entrySet().stream()
                                .map(header -> header.getKey() + ": " + ValueTypes.TEXT.show(header.getValue()))
                                .collect(Collectors.joining(", ", "{ ", " }"));
    }
}
