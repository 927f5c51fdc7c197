package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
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
            User added = user.isEmpty()
                    ? User.withToken(Password.of(secret))
                    : new User(
                            user,
                            values.isSet(ExternalNatsSettings.PASSWORD) ? Password.of(secret) : null,
                            null,
                            Permissions.ALL,
                            Set.of());
            boolean requiresProxy = inFile != null && inFile.requiresProxy();
            users.add(added.requiringProxyIf(requiresProxy));
            values.put(
                    SettingDefinitions.AUTHORIZATION,
                    new Authorization(
                            List.copyOf(users),
                            listedUsers(values).isEmpty(),
                            timeout,
                            AuthCalloutSettings.service(values),
                            requiresProxy),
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
                checkUsers(block, values.get(block).users(), values, errors);
            }
        }
        checkUsers(
                AccountSettings.ACCOUNTS,
                values.get(AccountSettings.ACCOUNTS).users().toList(),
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

    /** @param users as written, so that an empty password differs from a missing one */
    private static void checkUsers(Setting<?> setting, List<User> users, SettingValues values, ConfigErrors errors) {
        for (User user : users) {
            if (isMapped(user, values)) {
                continue;
            }
            boolean hasEmptyPassword = user.logsInByName();
            if (hasEmptyPassword && !isGuest(user, values)) {
                errors.add(
                        values.locationOf(setting),
                        setting.path(),
                        "the password of " + user.name()
                                + " is empty, so everyone could log in; write the secret, or set its variable");
            } else if (user.withLoginByName().logsInByName() && isAuthUser(user, values)) {
                errors.add(
                        values.locationOf(setting),
                        setting.path(),
                        user.name()
                                + " is one of auth_users, which can read the credentials of all clients; add a password");
            }
        }
        List<User> logins = withLoginsByName(users.stream(), values);
        checkLogins(setting, logins, values, errors);
        if (setting.section() == Section.TOP) {
            logins.stream()
                    .filter(user -> !behindCertificates(user, values).equals(user))
                    .forEach(
                            user -> errors.warn(
                                    values.locationOf(setting),
                                    setting.path() + ": " + user.name()
                                            + " has no password, so ports that would bypass the client certificates of another port refuse it; add a password, or set allowed_connection_types"));
        }
    }

    /** A missing password is often a mistake. */
    static void checkLogins(Setting<?> setting, List<User> users, SettingValues values, ConfigErrors errors) {
        if (users.stream().anyMatch(user -> user.name().isEmpty() && user.password() == null)) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "a user needs a name and a password, or an nkey: {user: alice, password: \"...\"}");
        }
        List<String> names =
                users.stream().filter(User::logsInByName).map(User::name).toList();
        if (!names.isEmpty()) {
            errors.warn(
                    values.locationOf(setting),
                    setting.path() + ": anybody who knows the name can log in as " + String.join(", ", names)
                            + "; add a password");
        }
    }

    /**
     * A user whose password is missing, not empty, logs in by name. The exceptions are users that a certificate can name, those of an auth
     * callout service, and a {@code no_auth_user}, which only its own port admits.
     */
    static List<User> withLoginsByName(Stream<User> users, SettingValues values) {
        return users.map(user -> {
                    if (user.logsInByName()) {
                        return user.withoutPassword();
                    }
                    return isMapped(user, values) || isAuthUser(user, values) || isGuest(user, values)
                            ? user
                            : user.withLoginByName();
                })
                .toList();
    }

    private static boolean isGuest(User user, SettingValues values) {
        return Stream.of(SettingDefinitions.NO_AUTH_USER, WebSocketSettings.NO_AUTH_USER, MqttSettings.NO_AUTH_USER)
                .anyMatch(setting -> values.get(setting).equals(user.name()));
    }

    private static boolean isAuthUser(User user, SettingValues values) {
        CalloutService service = AuthCalloutSettings.service(values);
        return service != null && service.authUsers().contains(user.name());
    }

    /** If one of a user's ports demands a certificate, its name counts only at ports that do so, and that verify it like the client port. */
    private static User behindCertificates(User user, SettingValues values) {
        if (!user.logsInByName()) {
            return user;
        }
        Map<ConnectionType, TlsSettings> ports = portsOfCommonUsers(values);
        ports.keySet().removeIf(type -> !user.mayConnectBy(type));
        TlsSettings ofClients = ports.getOrDefault(ConnectionType.STANDARD, TlsSettings.OFF);
        Set<ConnectionType> verified = EnumSet.noneOf(ConnectionType.class);
        ports.forEach((type, tls) -> {
            if (tls.requiresCertificate() && tls.verifiesClientsLike(ofClients)) {
                verified.add(type);
            }
        });
        return verified.isEmpty() || verified.equals(ports.keySet()) ? user : user.withConnectionTypes(verified);
    }

    /** The TLS of each connection type that is on and has no users of its own. */
    private static Map<ConnectionType, TlsSettings> portsOfCommonUsers(SettingValues values) {
        Map<ConnectionType, TlsSettings> ports = new EnumMap<>(ConnectionType.class);
        ports.put(ConnectionType.STANDARD, values.get(SettingDefinitions.TLS));
        TlsSettings web = values.get(WebSocketSettings.TLS);
        if (hasNoUsers(WebSocketSettings.AUTHORIZATION, values)) {
            ports.put(ConnectionType.WEBSOCKET, web);
        }
        if (MqttSettings.areOn(values) && hasNoUsers(MqttSettings.AUTHORIZATION, values)) {
            ports.put(ConnectionType.MQTT, values.get(MqttSettings.TLS));
            ports.put(ConnectionType.MQTT_WS, web);
        }
        if (LeafSettings.PORT.isOpen(values)
                && values.get(LeafSettings.AUTHORIZATION).users().isEmpty()) {
            ports.put(ConnectionType.LEAFNODE, values.get(LeafSettings.TLS));
            ports.put(ConnectionType.LEAFNODE_WS, web);
        }
        if (!WebSocketSettings.areOn(values)) {
            ports.keySet()
                    .removeAll(Set.of(ConnectionType.WEBSOCKET, ConnectionType.MQTT_WS, ConnectionType.LEAFNODE_WS));
        }
        return ports;
    }

    private static boolean hasNoUsers(Setting<Authorization> block, SettingValues values) {
        Authorization own = values.find(block);
        return own == null || own.users().isEmpty();
    }

    /** Whether some port could map a certificate to the user. Other ports must not bypass that certificate. */
    private static boolean isMapped(User user, SettingValues values) {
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
        return mapped.stream().anyMatch(user::mayConnectBy);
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
        Authenticator logins = OperatorSettings.areOn(values)
                ? OperatorSettings.authenticator(values, timeoutMillis)
                : AuthCalloutSettings.applyTo(
                        new Authenticator(users(values), values.get(SettingDefinitions.NO_AUTH_USER), timeoutMillis),
                        values);
        return logins.withProxies(values.get(SettingDefinitions.PROXIES));
    }

    /**
     * All users that may connect. As in nats-server, if only the system account has users, clients without a login are still accepted into
     * the global account. Any block {@code authorization} disables that, even one with only a timeout.
     */
    static List<User> users(SettingValues values) {
        List<User> users = new ArrayList<>(withLoginsByName(AccountSettings.users(values), values));
        users.replaceAll(user -> behindCertificates(user, values));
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
