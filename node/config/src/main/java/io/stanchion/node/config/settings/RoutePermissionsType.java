package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.PermissionsReader;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.List;

/** The block {@code cluster.permissions}. As in nats-server, {@code import} is read as {@code publish}, and {@code export} as {@code subscribe}. */
final class RoutePermissionsType extends NestedType<Permissions> {
    RoutePermissionsType() {
        super("a block in { }");
    }

    @Override
    public Permissions read(ConfigValue value, List<Fault> faults) {
        Permissions read = new PermissionsReader(faults).read(value);
        if (read.responsesMax() != 0 || read.channels() != null) {
            faults.add(new Fault(value.location(), "routes have only import and export; remove the other keys"));
        }
        return read;
    }

    @Override
    public String show(Permissions value) {
        return value.areAll()
                ? ""
                : new Shown()
                        .add("import", Authorization.show(value.publish()))
                        .add("export", Authorization.show(value.subscribe()))
                        .toString();
    }
}
