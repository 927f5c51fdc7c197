package io.stanchion.node.config.security;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the block {@code proxies} of nats-server. */
public final class ProxiesType extends NestedType<List<Nkey>> {
    public ProxiesType() {
        super("a block like { trusted: [{ key: ... }] }");
    }

    @Override
    public List<Nkey> read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        List<Nkey> keys = new ArrayList<>();
        for (ConfigValue element : blocks(block.take("trusted"), faults)) {
            BlockReader proxy = new BlockReader(element, faults);
            String text = proxy.takeTextOr("key public_key", "");
            Stream.of(Nkey.Role.values())
                    .flatMap(role -> Stream.ofNullable(Nkey.parse(role, text)))
                    .findFirst()
                    .ifPresentOrElse(
                            keys::add, () -> proxy.fault("key: is not a public NKey, which has 56 characters"));
            proxy.finish();
        }
        block.finish();
        return List.copyOf(keys);
    }

    @Override
    public String show(List<Nkey> keys) {
        return keys.isEmpty()
                ? ""
                : "{ trusted: "
                        + keys.stream()
                                .map(key -> new Shown().text("key", key.toString()))
                                .toList() + " }";
    }
}
