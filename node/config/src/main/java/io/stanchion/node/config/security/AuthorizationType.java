package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code authorization} of nats-server. */
public final class AuthorizationType implements ValueType<Authorization> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Authorization read(ConfigValue value) throws InvalidValueException {
        List<Fault> faults = new ArrayList<>();
        BlockReader block = new BlockReader(value, faults);
        Duration timeout = block.take("timeout", new SecondsType());
        ConfigValue defaults = block.take("default_permissions default_permission permissions");
        Permissions permissions = defaults == null ? Permissions.ALL : new PermissionsReader(faults).read(defaults);
        List<User> users = new UsersReader(Account.GLOBAL, permissions, faults).read(block.take("users"));
        User single = single(block, users);
        if (single != null && !users.isEmpty()) {
            block.fault("a user, password or token beside users; write it into the list users");
        } else if (single != null) {
            users = List.of(single);
            if (defaults != null) {
                block.fault(
                        "permissions beside a single user have no effect in nats-server, so it is not clear what is wanted; write the"
                                + " user into the list users, or remove the permissions");
            }
        }
        if (block.take("auth_callout") != null) {
            block.fault("auth_callout is not supported; remove it, and list the users here");
        }
        block.finish();
        InvalidValueException.throwIfAny(faults);
        return new Authorization(users, single != null, timeout == null ? TIMEOUT : timeout);
    }

    /** The user or the token that is set directly in the block. */
    private static @Nullable User single(BlockReader block, List<User> listed) {
        String name = block.takeText("user username");
        Password password = UsersReader.password(block, "password pass");
        Password token = UsersReader.password(block, "token");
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
        if ((name == null) != (password == null)) {
            block.fault("user and password must be set together");
        }
        return name == null || password == null ? null : User.withPassword(name, password);
    }

    /** A number of seconds, also with a fraction, or a duration. */
    public static final class SecondsType implements ValueType<Duration> {
        @Override
        public Duration parse(String text) throws InvalidValueException {
            Duration duration;
            try {
                duration = Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000));
            } catch (NumberFormatException e) {
                duration = ValueTypes.TIME.parse(text);
            }
            if (duration.compareTo(Duration.ofMillis(1)) < 0) {
                throw new InvalidValueException("must be at least 1ms");
            }
            return duration;
        }

        @Override
        public String show(Duration value) {
            return ValueTypes.TIME.show(value);
        }

        @Override
        public String expected() {
            return "a number of seconds, or a duration like 500ms, and at least 1ms";
        }
    }

    @Override
    public Authorization parse(String text) throws InvalidValueException {
        throw new InvalidValueException("must be " + expected());
    }

    @Override
    public String show(Authorization value) {
        return value.show();
    }

    @Override
    public String expected() {
        return "a block in { }";
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
