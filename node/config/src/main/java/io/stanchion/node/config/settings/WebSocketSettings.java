package io.stanchion.node.config.settings;

import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import io.stanchion.gateway.websocket.WebOrigin;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.AuthorizationType;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The block {@code websocket}: the port for clients that connect with WebSockets. Without a port, the rest has no effect. */
final class WebSocketSettings {
    private static final List<Setting<?>> TABLE = new ArrayList<>();

    static final Setting<HostPort> LISTEN =
            add("listen", ValueTypes.HOST_PORT, null, "address and port for WebSockets");
    static final Setting<String> HOST = add("host net", ValueTypes.TEXT, "0.0.0.0", "address for WebSockets");
    static final Setting<Integer> PORT =
            add("port", ValueTypes.PORT, 0, "port for WebSockets, -1 for any free one, off if not given");
    static final Setting<String> ADVERTISE =
            add("advertise", ValueTypes.TEXT, "", "host[:port] that these clients are told");
    static final Setting<TlsSettings> TLS =
            add("tls", new TlsType(TlsType.Port.OTHER), TlsSettings.OFF, "certificate for this port");
    static final Setting<Boolean> NO_TLS = add("no_tls", ValueTypes.BOOL, false, "this port has no TLS");
    static final Setting<Boolean> SAME_ORIGIN =
            add("same_origin", ValueTypes.BOOL, false, "web pages may connect to their own site only");
    static final Setting<List<WebOrigin>> ORIGINS = add(
            "allowed_origins allowed_origin allow_origins allow_origin origins origin",
            new OriginsType(),
            List.of(),
            "sites whose web pages may connect; all if not given");
    static final Setting<Boolean> COMPRESSION =
            add("compression compress", ValueTypes.BOOL, false, "compress for clients that ask for it");
    static final Setting<Duration> HANDSHAKE_TIMEOUT = add(
            "handshake_timeout",
            ValueTypes.duration(Duration.ofMillis(1)),
            Duration.ofMillis(HandshakeSettings.DEFAULTS.timeoutMillis()),
            "for the HTTP request of a client");
    static final Setting<Duration> PING_INTERVAL = add(
            "ping_interval",
            ValueTypes.duration(Duration.ZERO),
            Duration.ZERO,
            "between two pings; 0 for that of all clients");
    static final Setting<Authorization> AUTHORIZATION = add(
            "authorization authentication",
            new AuthorizationType(),
            null,
            "who may connect here, in place of the others");
    static final Setting<String> NO_AUTH_USER =
            add("no_auth_user", ValueTypes.TEXT, "", "user that clients without a login become here");
    static final Setting<String> USER_COOKIE =
            add("user_cookie username_cookie", ValueTypes.TEXT, "", "cookie with the user's name");
    static final Setting<String> PASSWORD_COOKIE =
            add("pass_cookie password_cookie", ValueTypes.TEXT, "", "cookie with the password");
    static final Setting<String> TOKEN_COOKIE = add("token_cookie", ValueTypes.TEXT, "", "cookie with the token");
    static final Setting<String> JWT_COOKIE =
            add("jwt_cookie", ValueTypes.TEXT, "", "cookie with the JWT of a user who needs no signature");
    static final Setting<Map<String, String>> HEADERS =
            add("headers", new HeadersType(), Map.of(), "to add to the HTTP response");

    static final List<Setting<?>> ALL = List.copyOf(TABLE);

    private WebSocketSettings() {}

    private static <T> Setting<T> add(String names, ValueType<T> type, @Nullable T preset, String about) {
        boolean isBound = names.startsWith("listen") || names.startsWith("host") || names.equals("port");
        Setting<T> setting = Setting.of(
                Section.WEBSOCKET, isBound ? ReloadScope.RESTART : ReloadScope.WEBSOCKET, names, type, preset, about);
        TABLE.add(setting);
        return setting;
    }

    static boolean areOn(SettingValues values) {
        return values.get(PORT) != 0;
    }

    static WebSocketConfig build(SettingValues values) {
        return new WebSocketConfig(
                values.get(HOST),
                values.get(PORT),
                values.get(ADVERTISE),
                values.get(TLS),
                authenticator(values, AUTHORIZATION, NO_AUTH_USER),
                new HandshakeSettings(
                        values.get(SAME_ORIGIN),
                        values.get(ORIGINS),
                        values.get(COMPRESSION),
                        values.get(HANDSHAKE_TIMEOUT).toMillis(),
                        new HandshakeSettings.Cookies(
                                values.get(USER_COOKIE),
                                values.get(PASSWORD_COOKIE),
                                values.get(TOKEN_COOKIE),
                                values.get(JWT_COOKIE)),
                        values.get(HEADERS)),
                values.get(PING_INTERVAL).toMillis());
    }

    /** The logins of this port, or of the one for MQTT, which sets its own connection type. Null to use the server-wide authenticator. */
    static @Nullable Authenticator authenticator(
            SettingValues values, Setting<Authorization> block, Setting<String> guest) {
        Authorization own = values.find(block);
        String noAuthUser = values.get(guest);
        if (OperatorSettings.areOn(values) || (own == null && noAuthUser.isEmpty())) {
            return null; // with an operator, a block "authorization" can only have a timeout
        }
        Authorization common = values.find(SettingDefinitions.AUTHORIZATION);
        boolean requiresProxy = common != null && common.requiresProxy();
        List<User> ownUsers = own == null
                ? List.of()
                : LoginSettings.withLoginsByName(
                        own.users().stream().map(user -> user.requiringProxyIf(requiresProxy)), values);
        boolean hasUsers = !ownUsers.isEmpty();
        Authorization timed = own == null ? common : own;
        Authenticator port = new Authenticator(
                hasUsers ? ownUsers : LoginSettings.users(values),
                hasUsers || !noAuthUser.isEmpty() ? noAuthUser : values.get(SettingDefinitions.NO_AUTH_USER),
                timed == null ? Authenticator.TIMEOUT_MILLIS : timed.timeout().toMillis(),
                ConnectionType.WEBSOCKET);
        return AuthCalloutSettings.applyTo(port, values).withProxies(values.get(SettingDefinitions.PROXIES));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            return;
        }
        boolean hasTls = values.get(TLS).isOn();
        if (!hasTls && !values.get(NO_TLS)) {
            errors.add(
                    values.locationOf(PORT),
                    "websocket",
                    "needs a certificate, because passwords could be read in transit; add tls { cert_file: ..., key_file:"
                            + " ... }. If a proxy in front of this server has TLS, write no_tls: true");
        } else if (hasTls && values.get(NO_TLS)) {
            errors.warn(
                    values.locationOf(NO_TLS), "websocket.no_tls: no effect here: there is a block tls, which is used");
        }
        if (!values.get(JWT_COOKIE).isEmpty() && !OperatorSettings.areOn(values)) {
            errors.add(
                    values.locationOf(JWT_COOKIE),
                    "websocket.jwt_cookie",
                    "needs an operator, whose accounts issue the JWTs; remove it, or add operator");
        }
        boolean isOpenToPages = !values.get(SAME_ORIGIN) && values.get(ORIGINS).isEmpty();
        Stream.of(USER_COOKIE, PASSWORD_COOKIE, TOKEN_COOKIE, JWT_COOKIE)
                .filter(cookie -> isOpenToPages && !values.get(cookie).isEmpty())
                .findFirst()
                .ifPresent(cookie -> errors.warn(
                        values.locationOf(cookie),
                        "websocket." + cookie.name()
                                + ": browsers send cookies with the requests of all web pages, so any page can connect as its"
                                + " visitor; set same_origin or allowed_origins"));
        if (!values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            errors.warn(
                    values.locationOf(PORT),
                    "websocket: no effect here: clients connect to the server in nats_server_url; set it up there");
        }
    }
}
