package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.node.config.security.UsersReader;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import java.time.Duration;
import java.util.List;

/**
 * The block {@code authorization} of a port for routes or gateways: one login for all servers.
 *
 * @param user empty if the port needs no password
 */
record ServerLogin(String user, Secret password, Duration timeout) {
    static final ServerLogin NONE = new ServerLogin("", Secret.NONE, Duration.ofMillis(Authenticator.TIMEOUT_MILLIS));

    static final ValueType<ServerLogin> TYPE = new NestedType<>("a block in { }") {
        @Override
        protected ServerLogin read(ConfigValue value, List<Fault> faults) {
            BlockReader block = new BlockReader(value, faults);
            String user = block.takeTextOr("user username", "");
            String password = block.takeText("password pass");
            if (password != null) {
                UsersReader.password(block, "password", password);
            }
            if (user.isEmpty() != (password == null)) {
                block.fault("user and password must be set together");
            }
            for (String key : List.of("token", "users", "nkey", "auth_callout")) {
                refuse(block, key, "servers log in with one user and password, or with certificates");
            }
            refuse(block, "permissions", "move it out of authorization, into the block cluster");
            Duration timeout = seconds(block, "timeout", NONE.timeout);
            block.finish();
            return new ServerLogin(user, password == null ? Secret.NONE : new Secret(password), timeout);
        }

        @Override
        public String show(ServerLogin value) {
            return new Shown()
                    .text("user", value.user)
                    .text("password", value.password.toString())
                    .time("timeout", value.timeout)
                    .toString();
        }

        @Override
        public boolean holdsSecret() {
            return true;
        }
    };
}
