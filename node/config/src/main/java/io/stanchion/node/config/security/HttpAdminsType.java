package io.stanchion.node.config.security;

import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the list {@code http_admins}: names and passwords for HTTP Basic. */
public final class HttpAdminsType extends NestedType<List<User>> {
    public HttpAdminsType() {
        super("a list like [{ user: admin, password: \"...\" }]");
    }

    @Override
    public List<User> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof Listing list)) {
            throw new InvalidValueException("must be " + expected());
        }
        Map<String, User> admins = new LinkedHashMap<>();
        for (ConfigValue element : list.elements()) {
            BlockReader block = new BlockReader(element, faults);
            User admin = admin(block);
            if (admin != null && admins.putIfAbsent(admin.name(), admin) != null) {
                block.fault("there are two users of this name; rename or remove one");
            }
        }
        return List.copyOf(admins.values());
    }

    private static @Nullable User admin(BlockReader block) {
        String name = block.takeText("user username");
        Password password = UsersReader.password(block, "password pass");
        block.finish();
        if (name == null || name.isEmpty() || name.contains(":") || password == null) {
            block.fault("each entry needs a name without a colon, and a password: { user: admin, password: \"...\" }");
            return null;
        }
        return User.withPassword(name, password);
    }

    @Override
    public String show(List<User> value) {
        return Authorization.showUsers(value);
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
