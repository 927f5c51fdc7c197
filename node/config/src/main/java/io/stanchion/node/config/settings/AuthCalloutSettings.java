package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.ConfiguredCallout;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.UserJwt;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.AuthorizationType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueTypes;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Auth callout: a service decides who may connect. In operator mode, the JWTs of accounts define the services. */
final class AuthCalloutSettings {
    static final Setting<Secret> DEFAULT_SENTINEL = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "default_sentinel",
            ValueTypes.SECRET,
            Secret.NONE,
            "bearer JWT of the clients that send no JWT");
    private static final Setting<List<String>> SERVER_TAGS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "server_tags",
            new StringListType("a tag, or a list of them"),
            List.of(),
            "tags of this node in auth callout requests");
    static final List<Setting<?>> ALL = List.of(DEFAULT_SENTINEL, SERVER_TAGS);

    private static final String PATH = "authorization.auth_callout";

    private AuthCalloutSettings() {}

    /** The block {@code auth_callout}; null if there is none. */
    static @Nullable CalloutService service(SettingValues values) {
        Authorization authorization = values.find(SettingDefinitions.AUTHORIZATION);
        return authorization == null ? null : authorization.callout();
    }

    static List<String> serverTags(SettingValues values) {
        return values.get(SERVER_TAGS).stream()
                .map(tag -> tag.strip().toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    /** Adds the service, if there is one. Every port for clients needs this, also a port with users of its own. */
    static Authenticator applyTo(Authenticator port, SettingValues values) {
        CalloutService service = service(values);
        if (service == null) {
            return port;
        }
        Set<String> accounts =
                new HashSet<>(values.get(AccountSettings.ACCOUNTS).names());
        accounts.add(Account.GLOBAL);
        accounts.add(values.get(AccountSettings.SYSTEM));
        long timeoutMillis =
                values.get(SettingDefinitions.AUTHORIZATION).timeout().toMillis();
        return port.withCallout(new ConfiguredCallout(
                service,
                Set.copyOf(accounts),
                serverTags(values),
                timeoutMillis,
                values.get(SettingDefinitions.AUTHORIZATION).requiresProxy()));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        CalloutService service = service(values);
        if (service != null) {
            checkService(service, values, errors);
        } else if (values.isSet(SERVER_TAGS)) {
            errors.warn(
                    values.locationOf(SERVER_TAGS),
                    "server_tags: no effect here: every node stores every stream, whatever tags its placement has; only auth callout services see the tags");
        }
        for (Setting<?> setting : SettingDefinitions.ALL) {
            if (setting.section() != Section.TOP
                    && setting.type() instanceof AuthorizationType
                    && values.find(setting) instanceof Authorization ofPort
                    && ofPort.callout() != null) {
                errors.add(
                        values.locationOf(setting),
                        setting.path() + ".auth_callout",
                        "applies to all ports; move it to the top-level block authorization");
            }
        }
        String sentinel = values.get(DEFAULT_SENTINEL).value();
        String problem = sentinel.isEmpty() ? "" : problemOfSentinel(sentinel, values);
        if (!problem.isEmpty()) {
            errors.add(values.locationOf(DEFAULT_SENTINEL), DEFAULT_SENTINEL.name(), problem);
        }
    }

    private static void checkService(CalloutService service, SettingValues values, ConfigErrors errors) {
        SourceLocation location = values.locationOf(SettingDefinitions.AUTHORIZATION);
        if (OperatorSettings.areOn(values)) {
            errors.add(
                    location,
                    PATH,
                    "cannot be combined with an operator; define the service in the JWT of an account, with nsc edit authcallout");
            return;
        }
        Stream.concat(Stream.of(service.account()), service.allowedAccounts().stream())
                .filter(name -> !AccountSettings.exists(name, values))
                .forEach(name -> errors.add(
                        location, PATH, "there is no account " + name + "; add it to accounts, or correct the name"));
        if (AccountSettings.users(values)
                .noneMatch(user -> service.authUsers().contains(user.name())
                        && user.account().equals(service.account()))) {
            errors.warn(
                    location,
                    PATH + ": none of auth_users is a user of the account " + service.account()
                            + ", so the service cannot get requests at the client port; add its user there");
        }
    }

    private static String problemOfSentinel(String sentinel, SettingValues values) {
        if (!OperatorSettings.areOn(values)) {
            return "needs an operator, whose accounts issue the JWTs; remove it, or add operator";
        }
        try {
            return UserJwt.decode(sentinel).mayBeBearer()
                    ? ""
                    : "must be a bearer token; issue it with nsc add user --bearer";
        } catch (JwtException e) {
            return "must be the JWT of a user, but it " + e.getMessage();
        }
    }
}
