package io.stanchion.node.config;

import io.stanchion.gateway.security.Logins;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TlsSettings.ClientCertificate;
import io.stanchion.gateway.security.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Who may connect, taken together from the file and the command line. */
final class LoginSettings {
    private LoginSettings() {}

    /**
     * The flags {@code -user}, {@code -pass} and {@code -auth} belong to the NATS server in use. If that is this server, its clients have to
     * show them.
     */
    static void adoptFlags(Values values, Problems problems) {
        // With accounts, it says in which of them streaming is, see AccountSettings.
        boolean isServer = values.get(Settings.NATS_SERVER).isEmpty() && !AccountSettings.haveUsers(values);
        List<Setting<?>> given = Stream.<Setting<?>>of(Settings.USERNAME, Settings.PASSWORD, Settings.TOKEN)
                .filter(setting ->
                        values.isSet(setting) && values.placeOf(setting).line() == 0)
                .toList();
        if (!isServer || given.isEmpty()) {
            return;
        }
        Place place = values.placeOf(given.get(0));
        String user = values.get(Settings.USERNAME);
        String password = values.get(Settings.PASSWORD).value();
        String token = values.get(Settings.TOKEN).value();
        Authorization inFile = values.find(Settings.AUTHORIZATION);
        if (inFile != null && inFile.users().size() > 1) {
            problems.add(place, "the file has several users; write this one into their list");
        } else if (user.isEmpty() != password.isEmpty()) {
            problems.add(place, "-user and -pass belong together; give both");
        } else if (!user.isEmpty() && !token.isEmpty()) {
            problems.add(place, "-auth is a token, which clients show instead of a user and password; remove one");
        } else if (!user.isEmpty() || !token.isEmpty()) { // empty flags are none, as in nats-streaming-server
            adopt(user, user.isEmpty() ? token : password, place, values, problems);
        }
        given.forEach(values::forget);
    }

    private static void adopt(String user, String secret, Place place, Values values, Problems problems) {
        Authorization inFile = values.find(Settings.AUTHORIZATION);
        Duration timeout = inFile == null ? Duration.ofMillis(Logins.TIMEOUT_MILLIS) : inFile.timeout();
        try {
            Password password = Password.of(secret);
            User single = user.isEmpty() ? User.withToken(password) : User.withPassword(user, password);
            values.put(Settings.AUTHORIZATION, new Authorization(List.of(single), true, timeout), place);
        } catch (IllegalArgumentException e) {
            problems.add(place, "the password " + e.getMessage());
        }
    }

    static void check(Values values, Problems problems) {
        if (OperatorSettings.areOn(values)) {
            return; // there are no users
        }
        boolean byCertificate = values.get(Settings.TLS).clientCertificate() == ClientCertificate.IS_LOGIN;
        boolean webByCertificate = values.get(WebSocketSettings.TLS).clientCertificate() == ClientCertificate.IS_LOGIN;
        checkUsers(Settings.AUTHORIZATION, byCertificate || webByCertificate, values, problems);
        checkUsers(WebSocketSettings.AUTHORIZATION, webByCertificate, values, problems);
        if (!byCertificate && !webByCertificate) {
            checkLogins(
                    AccountSettings.ACCOUNTS,
                    values.get(AccountSettings.ACCOUNTS).users(),
                    values,
                    problems);
        }
        List<User> common = AccountSettings.users(values).toList();
        Authorization web = values.find(WebSocketSettings.AUTHORIZATION);
        checkNoAuthUser(Settings.NO_AUTH_USER, common, values, problems);
        checkNoAuthUser(
                WebSocketSettings.NO_AUTH_USER,
                web == null || web.users().isEmpty() ? common : web.users(),
                values,
                problems);
    }

    private static void checkUsers(
            Setting<Authorization> setting, boolean byCertificate, Values values, Problems problems) {
        Authorization authorization = values.find(setting);
        if (authorization != null && !byCertificate) {
            checkLogins(setting, authorization.users().stream(), values, problems);
        }
    }

    private static void checkLogins(Setting<?> setting, Stream<User> users, Values values, Problems problems) {
        List<String> guests = List.of(values.get(Settings.NO_AUTH_USER), values.get(WebSocketSettings.NO_AUTH_USER));
        if (users.anyMatch(user -> user.password() == null
                && user.nkey() == null
                && (user.name().isEmpty() || !guests.contains(user.name())))) {
            problems.add(
                    values.placeOf(setting),
                    setting.section().pathOf(setting.name()),
                    "a user needs a name and a password, or an nkey: {user: alice, password: \"...\"}. A name alone is"
                            + " enough only for the no_auth_user, or with tls { verify_and_map: true }");
        }
    }

    private static void checkNoAuthUser(Setting<String> setting, List<User> users, Values values, Problems problems) {
        String name = values.get(setting);
        boolean isKnown = users.stream().anyMatch(user -> user.name().equals(name));
        if (!name.isEmpty() && !isKnown) {
            problems.add(
                    values.placeOf(setting),
                    setting.section().pathOf(setting.name()),
                    "there is no such user in authorization or accounts; add the user, or correct the name");
        }
    }

    static Logins build(Values values) {
        Authorization authorization = values.find(Settings.AUTHORIZATION);
        long timeoutMillis = authorization == null
                ? Logins.TIMEOUT_MILLIS
                : authorization.timeout().toMillis();
        return OperatorSettings.areOn(values)
                ? OperatorSettings.logins(values, timeoutMillis)
                : new Logins(users(values), values.get(Settings.NO_AUTH_USER), timeoutMillis);
    }

    /**
     * All who may connect. As in nats-server, users of the system account alone lock nobody out: clients without a login are in the global
     * account, as if there were no users. Any block {@code authorization} ends that, even one with only a timeout.
     */
    static List<User> users(Values values) {
        List<User> users = new ArrayList<>(AccountSettings.users(values).toList());
        List<String> accounts = values.get(AccountSettings.ACCOUNTS).names();
        boolean isForOperators = accounts.equals(List.of(values.get(AccountSettings.SYSTEM)))
                && values.find(Settings.AUTHORIZATION) == null
                && values.get(Settings.NO_AUTH_USER).isEmpty();
        if (isForOperators && !users.isEmpty()) {
            users.add(User.ANYBODY);
        }
        return users;
    }
}
