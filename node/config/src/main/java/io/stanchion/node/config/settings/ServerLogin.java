package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.PeerNames;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.security.UsersReader;
import io.stanchion.node.config.syntax.ConfigErrors;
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
 * @param user empty if the port needs no login
 * @param password empty if a certificate proves the user
 */
record ServerLogin(String user, Secret password, Duration timeout) {
    static final ServerLogin NONE = new ServerLogin("", Secret.NONE, Duration.ofMillis(Authenticator.TIMEOUT_MILLIS));

    static final ValueType<ServerLogin> TYPE = new NestedType<>("a block in { }") {
        @Override
        public ServerLogin read(ConfigValue value, List<Fault> faults) {
            BlockReader block = new BlockReader(value, faults);
            String user = block.takeTextOr("user username", "");
            String password = block.takeText("password pass");
            if (password != null) {
                UsersReader.password(block, "password", password);
            }
            if (user.isEmpty() && password != null) {
                block.fault("user and password must be set together");
            }
            for (String key : List.of("token", "users", "nkey", "auth_callout auth_hook")) {
                refuse(block, key, "servers log in with one user and password, or with certificates");
            }
            block.ignore("proxy_required", "as in nats-server, it is for clients and leaf nodes");
            refuse(
                    block,
                    "permissions default_permissions default_permission",
                    "move it out of authorization, into the block cluster");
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

    /** Another server can use all accounts, so its name alone is never a login. */
    static void check(
            Setting<ServerLogin> setting, Setting<TlsSettings> tls, SettingValues values, ConfigErrors errors) {
        ServerLogin login = values.get(setting);
        PeerNames names = values.get(tls).peerNames();
        if (!login.user.isEmpty() && login.password.isEmpty() && !names.areChecked()) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "the user needs a password, or tls with verify_and_map: true");
        } else if (login.user.isEmpty() && names.mapsUser() && !names.checksHosts()) {
            errors.warn(
                    values.locationOf(tls),
                    tls.path()
                            + ": verify_and_map refuses the certificates of other servers, because there is no user;"
                            + " add authorization { user: NAME } with the name in them");
        }
    }
}
