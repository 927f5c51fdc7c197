package io.stanchion.gateway.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Account;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A user that logs in with a name and a password, a token, or an NKey.
 *
 * @param name the user name; the public key for an NKey user; {@link #TOKEN} for the token
 * @param password null for an NKey user and a certificate-only user; empty for a user that logs in by name
 * @param nkey null for a user with a password
 * @param connectionTypes the permitted connection types; empty for all
 * @param account the name of the user's account
 * @param requiresProxy whether the user may connect only through a trusted proxy
 */
public record User(
        String name,
        @Nullable Password password,
        @Nullable Nkey nkey,
        Permissions permissions,
        Set<ConnectionType> connectionTypes,
        String account,
        boolean requiresProxy) {
    /** The name that monitoring and the log show instead of a token. */
    public static final String TOKEN = "[REDACTED]";

    /** The user of clients that need no login. In a list of users, it admits anonymous clients as well. */
    public static final User ANONYMOUS = new User("", null, null, Permissions.ALL, Set.of());

    private static final Password EMPTY_PASSWORD = Password.of("");

    /** The connection types that a configuration can name. This server supports all but the last. */
    public enum ConnectionType {
        STANDARD,
        WEBSOCKET,
        LEAFNODE,
        LEAFNODE_WS,
        MQTT,
        MQTT_WS,
        IN_PROCESS;

        public boolean isMqtt() {
            return this == MQTT || this == MQTT_WS;
        }

        /** The type of a client in monitoring and in events. */
        public String clientType() {
            return switch (this) {
                case MQTT, MQTT_WS -> "mqtt";
                case WEBSOCKET -> "websocket";
                default -> "nats";
            };
        }
    }

    /** A user that may connect directly. */
    public User(
            String name,
            @Nullable Password password,
            @Nullable Nkey nkey,
            Permissions permissions,
            Set<ConnectionType> connectionTypes,
            String account) {
        this(name, password, nkey, permissions, connectionTypes, account, false);
    }

    /** A user of the global account. */
    public User(
            String name,
            @Nullable Password password,
            @Nullable Nkey nkey,
            Permissions permissions,
            Set<ConnectionType> connectionTypes) {
        this(name, password, nkey, permissions, connectionTypes, Account.GLOBAL);
    }

    /** The same user in another account. */
    public User in(String otherAccount) {
        return new User(name, password, nkey, permissions, connectionTypes, otherAccount, requiresProxy);
    }

    /** Lets the user log in by name, unless it has a password or a key. */
    public User withLoginByName() {
        return password == null && hasName()
                ? new User(name, EMPTY_PASSWORD, null, permissions, connectionTypes, account, requiresProxy)
                : this;
    }

    public User requiringProxyIf(boolean isRequired) {
        return new User(name, password, nkey, permissions, connectionTypes, account, requiresProxy || isRequired);
    }

    public User withoutPassword() {
        return new User(name, null, nkey, permissions, connectionTypes, account, requiresProxy);
    }

    public User withConnectionTypes(Set<ConnectionType> types) {
        return new User(name, password, nkey, permissions, types, account, requiresProxy);
    }

    public boolean logsInByName() {
        return Objects.equals(password, EMPTY_PASSWORD);
    }

    User withPermissions(Permissions other) {
        return new User(name, password, nkey, other, connectionTypes, account, requiresProxy);
    }

    public static User withPassword(String name, Password password) {
        return new User(name, password, null, Permissions.ALL, Set.of());
    }

    public static User withToken(Password token) {
        return new User(TOKEN, token, null, Permissions.ALL, Set.of());
    }

    /** False for a key, a token and {@link #ANONYMOUS}, whose names are placeholders. */
    boolean hasName() {
        return nkey == null && !name.isEmpty() && !name.equals(TOKEN);
    }

    public boolean mayConnectBy(ConnectionType type) {
        return connectionTypes.isEmpty() || connectionTypes.contains(type);
    }

    /** Whether the credentials of this user also authenticate the other user. */
    boolean hasSameLogin(User other) {
        return Objects.equals(password, other.password) && Objects.equals(nkey, other.nkey);
    }
}
