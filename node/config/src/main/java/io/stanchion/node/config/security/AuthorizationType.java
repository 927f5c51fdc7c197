package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code authorization} of nats-server. */
public final class AuthorizationType extends NestedType<Authorization> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String DEFAULT_PERMISSIONS = "default_permissions default_permission permissions";

    public AuthorizationType() {
        super("a block in { }");
    }

    @Override
    public Authorization read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        Duration timeout = seconds(block, "timeout", TIMEOUT);
        ConfigValue defaults = block.take(DEFAULT_PERMISSIONS);
        Permissions permissions = defaults == null ? Permissions.ALL : new PermissionsReader(faults).read(defaults);
        List<User> users = new UsersReader(Account.GLOBAL, permissions, faults).read(block.take("users"));
        boolean requiresProxy = block.takeFlag("proxy_required");
        User single = single(block, users);
        if (single != null && !users.isEmpty()) {
            block.fault("a user, password or token beside users; write it into the list users");
        } else if (single != null) {
            users = List.of(single.requiringProxyIf(requiresProxy));
            if (defaults != null) {
                block.warn(
                        defaults,
                        "permissions: no effect here: as in nats-server, a single user or a token may do everything; to restrict clients, write them into the list users");
            }
        }
        ConfigValue callout = block.take("auth_callout auth_hook");
        if (requiresProxy && single == null) {
            block.warn(
                    value,
                    "proxy_required: as in nats-server, it does not apply to the list users; set it for each of them");
        }
        block.finish();
        return new Authorization(
                users,
                single != null,
                timeout,
                callout == null ? null : AuthCalloutReader.read(callout, faults),
                requiresProxy);
    }

    /** The user or the token that is set directly in the block. */
    private static @Nullable User single(BlockReader block, List<User> listed) {
        String name = block.takeText("user username");
        String passwordText = block.takeText("password pass");
        String tokenText = block.takeText("token");
        // A template often has all keys. The empty ones admit nobody if another login is set.
        if (!listed.isEmpty() || emptyToNull(tokenText) != null || emptyToNull(passwordText) != null) {
            name = emptyToNull(name);
            passwordText = emptyToNull(passwordText);
            tokenText = emptyToNull(tokenText);
        }
        Password password = passwordText == null ? null : UsersReader.password(block, "password", passwordText);
        Password token = tokenText == null ? null : UsersReader.password(block, "token", tokenText);
        if (token != null && (name != null || password != null)) {
            block.fault("has a token beside a user or password; clients send one or the other, so remove one");
        }
        if (token != null) {
            return User.withToken(token);
        }
        if (name == null && !listed.isEmpty()) {
            // As in nats-server, a password beside the list has no effect: it is often a variable named PASS.
            return null;
        }
        if (name == null && password != null) {
            block.fault("user and password must be set together");
        }
        return name == null ? null : new User(name, password, null, Permissions.ALL, Set.of());
    }

    private static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    @Override
    public String show(Authorization value) {
        return value.show();
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
