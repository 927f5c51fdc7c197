package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.Secret;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a list {@code users}: that of the block {@code authorization}, or that of an account. */
public final class UsersReader {
    /** Placeholder for an invalid password, so that it is not also reported as missing. */
    private static final Password REFUSED = Password.of("");

    private final String account;
    private final Permissions defaults;
    private final List<Fault> faults;

    /**
     * @param account the account of the users
     * @param defaults the permissions of users that have none
     * @param faults collects the errors
     */
    UsersReader(String account, Permissions defaults, List<Fault> faults) {
        this.account = account;
        this.defaults = defaults;
        this.faults = faults;
    }

    /** Takes a password from a block; null if the block has none. */
    public static @Nullable Password password(BlockReader block, String names) {
        String text = block.takeText(names);
        return text == null ? null : password(block, names.split(" ", -1)[0], text);
    }

    /** Reports an unusable password as a fault of the block. */
    public static Password password(BlockReader block, String key, String text) {
        if (text.equals(Secret.SHOWN)) {
            block.fault(key + ": these stars stand for a secret that was not shown; write the secret itself");
            return REFUSED;
        }
        if (text.isEmpty()) {
            block.fault(key + ": is empty, so everyone could log in; write the secret, or set its variable");
            return REFUSED;
        }
        try {
            return Password.of(text);
        } catch (IllegalArgumentException e) {
            block.fault(key + ": " + e.getMessage());
            return REFUSED;
        }
    }

    /** @param value null if there is no list */
    List<User> read(@Nullable ConfigValue value) {
        List<User> users = new ArrayList<>();
        if (value == null) {
            return users;
        }
        if (!(value instanceof Listing list)) {
            faults.add(new Fault(value.location(), "users: must be a list in [ ], not " + value.describe()));
            return users;
        }
        Set<String> names = new HashSet<>();
        for (ConfigValue element : list.elements()) {
            User user = user(new BlockReader(element, faults));
            if (user != null && !names.add(user.name())) {
                faults.add(
                        new Fault(element.location(), "users: there are two users of this name; rename or remove one"));
            } else if (user != null) {
                users.add(user);
            }
        }
        return users;
    }

    private @Nullable User user(BlockReader block) {
        String name = block.takeText("user username");
        String secret = block.takeText("password pass");
        // LoginSettings decides which users may have an empty password, or none.
        Password password =
                secret == null ? null : secret.isEmpty() ? Password.of("") : password(block, "password", secret);
        String key = block.takeText("nkey");
        ConfigValue own = block.take("permissions permission authorization");
        Permissions permissions = own == null ? defaults : new PermissionsReader(faults).read(own);
        Set<ConnectionType> types = types(block.take("allowed_connection_types connection_types clients"));
        boolean requiresProxy = block.takeFlag("proxy_required");
        block.finish();
        if (key != null) {
            Nkey nkey = Nkey.parse(key);
            if (nkey == null) {
                block.fault("nkey: is not the public key of a user, which begins with U and has 56 characters");
                return null;
            }
            if (name != null || (secret != null && !secret.isEmpty())) {
                block.fault("a user has a password or an nkey, not both; remove one");
            }
            return new User(key, null, nkey, permissions, types, account, requiresProxy);
        }
        if (name == null) {
            block.fault("a user needs a name and a password, or an nkey: {user: alice, password: \"...\"}");
            return null;
        }
        return new User(name, password, null, permissions, types, account, requiresProxy);
    }

    private Set<ConnectionType> types(@Nullable ConfigValue value) {
        Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        if (value == null) {
            return types;
        }
        for (ConfigValue element : value.asList()) {
            String text = element.text();
            try {
                types.add(ConnectionType.valueOf(text == null ? "" : text.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException e) {
                faults.add(new Fault(
                        element.location(),
                        "allowed_connection_types: must be some of " + List.of(ConnectionType.values())));
            }
        }
        return types;
    }
}
