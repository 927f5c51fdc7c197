package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.security.UsersReader;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The block {@code leafnodes.authorization}. */
final class LeafLoginsType extends NestedType<LeafConfig.Authorization> {
    LeafLoginsType() {
        super("a block in { }");
    }

    @Override
    public LeafConfig.Authorization read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        String account = block.takeTextOr("account", "");
        Duration timeout = seconds(block, "timeout", ServerLogin.NONE.timeout());
        List<User> users = new ArrayList<>();
        for (ConfigValue element : blocks(block.take("users"), faults)) {
            BlockReader inner = new BlockReader(element, faults);
            User user = user(inner, inner.takeTextOr("account", ""));
            if (user == null) {
                inner.fault("users: a user needs a name and a password, or an nkey");
            } else if (users.stream().anyMatch(other -> other.name().equals(user.name()))) {
                inner.fault("users: there are two users of this name; rename or remove one");
            } else {
                users.add(user);
            }
        }
        boolean requiresProxy = block.takeFlag("proxy_required");
        User single = user(block, account);
        if (single != null && !users.isEmpty()) {
            block.fault("a user beside users; write it into the list users");
        } else if (single != null) {
            users.add(single);
        }
        if (requiresProxy && users.isEmpty()) {
            block.warn(value, "proxy_required: no effect here: as in nats-server, it is for the users of this block");
        }
        users.replaceAll(user -> user.requiringProxyIf(requiresProxy));
        return new LeafConfig.Authorization(List.copyOf(users), account, timeout.toMillis());
    }

    /** Reads the rest of a block. Null if the block names no user. */
    private static @Nullable User user(BlockReader block, String account) {
        String name = block.takeTextOr("user username", "");
        Password password = UsersReader.password(block, "password pass");
        String key = block.takeTextOr("nkey", "");
        boolean requiresProxy = block.takeFlag("proxy_required");
        for (String unsupported : List.of("token", "permissions")) {
            refuse(block, unsupported, "remove this block authorization, so that leaf nodes log in like clients");
        }
        block.finish();
        Nkey nkey = key.isEmpty() ? null : Nkey.parse(key);
        if (!key.isEmpty() && nkey == null) {
            block.fault("nkey: is not the public key of a user, which begins with U and has 56 characters");
        } else if (!key.isEmpty() && (!name.isEmpty() || password != null)) {
            block.fault("a user has a password or an nkey, not both; remove one");
        } else if (name.isEmpty() && password != null) {
            block.fault("user and password must be set together");
        }
        String login = key.isEmpty() ? name : key;
        return login.isEmpty()
                ? null
                : new User(
                        login,
                        password,
                        nkey,
                        Permissions.ALL,
                        Set.of(),
                        account.isEmpty() ? Account.GLOBAL : account,
                        requiresProxy);
    }

    @Override
    public String show(LeafConfig.Authorization value) {
        List<Shown> users = value.users().stream()
                .map(user -> new Shown()
                        .text(user.nkey() == null ? "user" : "nkey", user.name())
                        .text("password", user.password() == null ? "" : Secret.SHOWN)
                        .text("account", user.account())
                        .flag("proxy_required", user.requiresProxy()))
                .toList();
        return new Shown()
                .add("users", users.isEmpty() ? "" : users.toString())
                .text("account", value.account())
                .time("timeout", Duration.ofMillis(value.timeoutMillis()))
                .toString();
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
