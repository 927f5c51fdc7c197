package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The authentication settings, merged from the file and the command line. */
final class LoginSettings {
    private LoginSettings() {}

    /**
     * The flags {@code -user}, {@code -pass} and {@code -auth} belong to the NATS server in use. If that is this server, its clients must
     * send these credentials.
     */
    static void adoptFlags(SettingValues values, ConfigErrors errors) {
        // With accounts, it says in which of them streaming is, see AccountSettings.
        boolean isServer = values.get(ExternalNatsSettings.NATS_SERVER).isEmpty() && !AccountSettings.haveUsers(values);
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
        Authorization inFile = values.find(SettingDefinitions.AUTHORIZATION);
        if (inFile != null && inFile.users().size() > 1) {
            errors.add(location, "the file has several users; write this one into their list");
        } else if (user.isEmpty() != password.isEmpty()) {
            errors.add(location, "-user and -pass must be set together");
        } else if (!user.isEmpty() && !token.isEmpty()) {
            errors.add(location, "-auth is a token, which clients send instead of a user and password; remove one");
        } else if (!user.isEmpty() || !token.isEmpty()) { // empty flags count as unset, as in nats-streaming-server
            adopt(user, user.isEmpty() ? token : password, location, values, errors);
        }
        given.forEach(values::forget);
    }

    private static void adopt(
            String user, String secret, SourceLocation location, SettingValues values, ConfigErrors errors) {
        Authorization inFile = values.find(SettingDefinitions.AUTHORIZATION);
        Duration timeout = inFile == null ? Duration.ofMillis(Authenticator.TIMEOUT_MILLIS) : inFile.timeout();
        try {
            Password password = Password.of(secret);
            User single = user.isEmpty() ? User.withToken(password) : User.withPassword(user, password);
            values.put(
                    SettingDefinitions.AUTHORIZATION,
                    new Authorization(List.of(single), true, timeout, AuthCalloutSettings.service(values)),
                    location);
        } catch (IllegalArgumentException e) {
            errors.add(location, "the password " + e.getMessage());
        }
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (OperatorSettings.areOn(values)) {
            return; // there are no users
        }
        boolean byCertificate = values.get(SettingDefinitions.TLS).clientCertificate() == ClientCertificate.IS_LOGIN;
        boolean webByCertificate = values.get(WebSocketSettings.TLS).clientCertificate() == ClientCertificate.IS_LOGIN;
        checkUsers(SettingDefinitions.AUTHORIZATION, byCertificate || webByCertificate, values, errors);
        checkUsers(WebSocketSettings.AUTHORIZATION, webByCertificate, values, errors);
        if (!byCertificate && !webByCertificate) {
            checkLogins(
                    AccountSettings.ACCOUNTS,
                    values.get(AccountSettings.ACCOUNTS).users(),
                    values,
                    errors);
        }
        List<User> common = AccountSettings.users(values).toList();
        Authorization web = values.find(WebSocketSettings.AUTHORIZATION);
        Authorization mqtt = values.find(MqttSettings.AUTHORIZATION);
        checkUsers(
                MqttSettings.AUTHORIZATION,
                values.get(MqttSettings.TLS).clientCertificate() == ClientCertificate.IS_LOGIN,
                values,
                errors);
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

    private static void checkUsers(
            Setting<Authorization> setting, boolean byCertificate, SettingValues values, ConfigErrors errors) {
        Authorization authorization = values.find(setting);
        if (authorization != null && !byCertificate) {
            checkLogins(setting, authorization.users().stream(), values, errors);
        }
    }

    private static void checkLogins(Setting<?> setting, Stream<User> users, SettingValues values, ConfigErrors errors) {
        List<String> names = users.filter(user -> lacksCredentials(user, values))
                .map(User::name)
                .toList();
        if (names.isEmpty()) {
            return;
        }
        if (names.contains("")
                || setting.equals(WebSocketSettings.AUTHORIZATION)
                || setting.equals(MqttSettings.AUTHORIZATION)) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "a user needs a name and a password, or an nkey: {user: alice, password: \"...\"}");
        } else if (!mapsCertificates(values)) {
            errors.warn(
                    values.locationOf(setting),
                    setting.path() + ": unlike in nats-server, a name alone is no login, so nobody can log in as "
                            + String.join(", ", names) + "; add a password");
        }
    }

    /** The {@code no_auth_user} needs none. */
    private static boolean lacksCredentials(User user, SettingValues values) {
        List<String> guests = List.of(
                values.get(SettingDefinitions.NO_AUTH_USER),
                values.get(WebSocketSettings.NO_AUTH_USER),
                values.get(MqttSettings.NO_AUTH_USER));
        return user.password() == null
                && user.nkey() == null
                && (user.name().isEmpty() || !guests.contains(user.name()));
    }

    private static boolean mapsCertificates(SettingValues values) {
        return Stream.of(SettingDefinitions.TLS, WebSocketSettings.TLS, MqttSettings.TLS, LeafSettings.TLS)
                .anyMatch(tls -> values.get(tls).clientCertificate() == ClientCertificate.IS_LOGIN);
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
        List<User> users = new ArrayList<>(AccountSettings.users(values).toList());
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
