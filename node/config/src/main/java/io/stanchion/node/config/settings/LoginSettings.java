package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The authentication settings, merged from the file and the command line. */
final class LoginSettings {
    private LoginSettings() {}

    /**
     * The flags {@code -user}, {@code -pass} and {@code -auth} belong to the NATS server in use. If that is this server, its clients must
     * send these credentials.
     */
    static void adoptFlags(SettingValues values, ConfigErrors errors) {
        boolean isServer = values.get(ExternalNatsSettings.NATS_SERVER).isEmpty();
        List<Setting<?>> given = Stream.<Setting<?>>of(
                        ExternalNatsSettings.USERNAME, ExternalNatsSettings.PASSWORD, ExternalNatsSettings.TOKEN)
                .filter(setting ->
                        values.isSet(setting) && values.locationOf(setting).line() == 0)
                .toList();
        if (!isServer || given.isEmpty()) {
            return;
        }
        SourceLocation location = values.locationOf(given.get(0));
        String user = values.get(ExternalNatsSettings.USERNAME);
        String password = values.get(ExternalNatsSettings.PASSWORD).value();
        String token = values.get(ExternalNatsSettings.TOKEN).value();
        if (AccountSettings.haveUsers(values)
                && token.isEmpty()
                && listedUsers(values).stream().anyMatch(listed -> listed.name().equals(user))) {
            return; // the user selects the account of streaming, see AccountSettings
        }
        if (!user.isEmpty()
                && token.isEmpty()
                && listedUsers(values).stream().anyMatch(listed -> listed.nkey() == null)) {
            errors.warn(
                    location,
                    "no effect here: as in nats-server, the users in the file decide who may connect; write this user into their list");
        } else if (user.isEmpty() && !password.isEmpty()) {
            errors.add(location, "-user and -pass must be set together");
        } else if (!user.isEmpty() && !token.isEmpty()) {
            errors.add(location, "-auth is a token, which clients send instead of a user and password; remove one");
        } else if (!user.isEmpty() || !token.isEmpty()) { // empty flags count as unset, as in nats-streaming-server
            adopt(user, user.isEmpty() ? token : password, location, values, errors);
        }
        given.forEach(values::forget);
    }

    /** The users that a flag does not replace. */
    private static List<User> listedUsers(SettingValues values) {
        Authorization inFile = values.find(SettingDefinitions.AUTHORIZATION);
        return inFile != null && inFile.isSingle()
                ? List.of()
                : AccountSettings.users(values).toList();
    }

    private static void adopt(
            String user, String secret, SourceLocation location, SettingValues values, ConfigErrors errors) {
        Authorization inFile = values.find(SettingDefinitions.AUTHORIZATION);
        Duration timeout = inFile == null ? Duration.ofMillis(Authenticator.TIMEOUT_MILLIS) : inFile.timeout();
        try {
            List<User> users = new ArrayList<>(inFile == null || inFile.isSingle() ? List.of() : inFile.users());
            users.add(
                    user.isEmpty()
                            ? User.withToken(Password.of(secret))
                            : new User(
                                    user,
                                    secret.isEmpty() ? null : Password.of(secret),
                                    null,
                                    Permissions.ALL,
                                    Set.of()));
            values.put(
                    SettingDefinitions.AUTHORIZATION,
                    new Authorization(
                            List.copyOf(users),
                            listedUsers(values).isEmpty(),
                            timeout,
                            AuthCalloutSettings.service(values)),
                    location);
        } catch (IllegalArgumentException e) {
            errors.add(location, "the password " + e.getMessage());
        }
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (OperatorSettings.areOn(values)) {
            return; // there are no users
        }
        for (Setting<Authorization> block : List.of(
                SettingDefinitions.AUTHORIZATION, WebSocketSettings.AUTHORIZATION, MqttSettings.AUTHORIZATION)) {
            if (values.isSet(block)) {
                checkLogins(block, withLoginsByName(values.get(block).users().stream(), values), values, errors);
            }
        }
        checkLogins(
                AccountSettings.ACCOUNTS,
                withLoginsByName(values.get(AccountSettings.ACCOUNTS).users(), values),
                values,
                errors);
        List<User> common = AccountSettings.users(values).toList();
        Authorization web = values.find(WebSocketSettings.AUTHORIZATION);
        Authorization mqtt = values.find(MqttSettings.AUTHORIZATION);
        checkNoAuthUser(
                MqttSettings.NO_AUTH_USER,
                mqtt == null || mqtt.users().isEmpty() ? common : mqtt.users(),
                values,
                errors);
        checkNoAuthUser(SettingDefinitions.NO_AUTH_USER, common, values, errors);
        checkNoAuthUser(
                WebSocketSettings.NO_AUTH_USER,
                web == null || web.users().isEmpty() ? common : web.users(),
                values,
                errors);
    }

    /** A missing password is often a mistake, except for a {@code no_auth_user}. */
    static void checkLogins(Setting<?> setting, List<User> users, SettingValues values, ConfigErrors errors) {
        if (users.stream().anyMatch(user -> user.name().isEmpty() && user.password() == null)) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "a user needs a name and a password, or an nkey: {user: alice, password: \"...\"}");
        }
        List<String> guests = List.of(
                values.get(SettingDefinitions.NO_AUTH_USER),
                values.get(WebSocketSettings.NO_AUTH_USER),
                values.get(MqttSettings.NO_AUTH_USER));
        List<String> names = users.stream()
                .filter(User::logsInByName)
                .map(User::name)
                .filter(name -> !guests.contains(name))
                .toList();
        if (!names.isEmpty()) {
            errors.warn(
                    values.locationOf(setting),
                    setting.path() + ": anybody who knows the name can log in as " + String.join(", ", names)
                            + "; add a password");
        }
    }

    /** A user without a password logs in by name, unless some port could map a certificate to it. Other ports must not bypass that certificate. */
    static List<User> withLoginsByName(Stream<User> users, SettingValues values) {
        List<ConnectionType> mapped = new ArrayList<>();
        if (values.get(SettingDefinitions.TLS).mapsCertificates()) {
            mapped.add(ConnectionType.STANDARD);
        }
        if (WebSocketSettings.areOn(values) && values.get(WebSocketSettings.TLS).mapsCertificates()) {
            mapped.addAll(List.of(ConnectionType.WEBSOCKET, ConnectionType.MQTT_WS));
        }
        if (MqttSettings.areOn(values) && values.get(MqttSettings.TLS).mapsCertificates()) {
            mapped.addAll(List.of(ConnectionType.MQTT, ConnectionType.MQTT_WS));
        }
        if (LeafSettings.PORT.isOpen(values)
                && values.get(LeafSettings.TLS).mapsCertificates()
                && values.get(LeafSettings.AUTHORIZATION).users().isEmpty()) {
            mapped.addAll(List.of(ConnectionType.LEAFNODE, ConnectionType.LEAFNODE_WS));
        }
        return users.map(user -> mapped.stream().anyMatch(user::mayConnectBy) ? user : user.withLoginByName())
                .toList();
    }

    private static void checkNoAuthUser(
            Setting<String> setting, List<User> users, SettingValues values, ConfigErrors errors) {
        String name = values.get(setting);
        boolean isKnown = users.stream().anyMatch(user -> user.name().equals(name));
        if (!name.isEmpty() && !isKnown) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "there is no such user in authorization or accounts; add the user, or correct the name");
        }
    }

    static Authenticator build(SettingValues values) {
        Authorization authorization = values.find(SettingDefinitions.AUTHORIZATION);
        long timeoutMillis = authorization == null
                ? Authenticator.TIMEOUT_MILLIS
                : authorization.timeout().toMillis();
        return OperatorSettings.areOn(values)
                ? OperatorSettings.authenticator(values, timeoutMillis)
                : AuthCalloutSettings.applyTo(
                        new Authenticator(users(values), values.get(SettingDefinitions.NO_AUTH_USER), timeoutMillis),
                        values);
    }

    /**
     * All users that may connect. As in nats-server, if only the system account has users, clients without a login are still accepted into
     * the global account. Any block {@code authorization} disables that, even one with only a timeout.
     */
    static List<User> users(SettingValues values) {
        List<User> users = new ArrayList<>(withLoginsByName(AccountSettings.users(values), values));
        List<String> accounts = values.get(AccountSettings.ACCOUNTS).names();
        boolean isForOperators = accounts.equals(List.of(values.get(AccountSettings.SYSTEM)))
                && values.find(SettingDefinitions.AUTHORIZATION) == null
                && values.get(SettingDefinitions.NO_AUTH_USER).isEmpty();
        if (isForOperators && !users.isEmpty()) {
            users.add(User.ANONYMOUS);
        }
        return users;
    }
}
