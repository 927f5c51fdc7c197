package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.MappingClaims;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.gateway.security.jwt.UserJwt;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.OperatorsType;
import io.stanchion.node.config.security.ResolverPreloadType;
import io.stanchion.node.config.security.ResolverTlsType;
import io.stanchion.node.config.security.ResolverType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operator mode: clients log in with JWTs, and the accounts are those that an operator has issued. */
final class OperatorSettings {
    static final Setting<List<OperatorJwt>> OPERATORS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "operator operators root roots root_operator root_operators",
            new OperatorsType(),
            List.of(),
            "JWT of the operator whose accounts may connect, or a file with it");
    static final Setting<List<String>> TRUSTED_KEYS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "trusted_keys trusted",
            new StringListType("the public key of an operator, or a list of them"),
            List.of(),
            "keys that may issue accounts, instead of operator");
    static final Setting<ResolverConfig> RESOLVER = Setting.of(
            Section.TOP,
            "resolver account_resolver accounts_resolver",
            new ResolverType(),
            null,
            "where the JWTs of accounts are");
    static final Setting<OutboundTlsSettings> RESOLVER_TLS =
            Setting.of(Section.TOP, "resolver_tls", new ResolverTlsType(), null, "TLS to the account server");
    static final Setting<List<AccountJwt>> PRELOAD = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "resolver_preload",
            new ResolverPreloadType(),
            List.of(),
            "accounts with their JWTs");
    static final Setting<List<String>> PINNED = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "resolver_pinned_accounts",
            new StringListType("the public key of an account, or a list of them"),
            List.of(),
            "the only accounts that may connect; all if not given");

    static final List<Setting<?>> ALL = List.of(OPERATORS, TRUSTED_KEYS, RESOLVER, RESOLVER_TLS, PRELOAD, PINNED);

    private OperatorSettings() {}

    static boolean areOn(SettingValues values) {
        return !values.get(OPERATORS).isEmpty() || !values.get(TRUSTED_KEYS).isEmpty();
    }

    /** With a single operator, its JWT names the system account and the account server, unless the configuration does. */
    static void settle(SettingValues values) {
        List<OperatorJwt> operators = values.get(OPERATORS);
        if (operators.size() == 1 && !operators.get(0).systemAccount().isEmpty() && !namesSystemAccount(values)) {
            values.put(AccountSettings.SYSTEM, operators.get(0).systemAccount(), values.locationOf(OPERATORS));
        }
        if (operators.size() == 1 && !values.isSet(RESOLVER)) {
            AccountServerConfig.parse(operators.get(0).accountServer().replaceFirst("/*$", "/accounts/"))
                    .ifPresent(server -> values.put(RESOLVER, ResolverConfig.of(server), values.locationOf(OPERATORS)));
        }
    }

    /** {@link ResolverConfig#MEMORY} without an operator. */
    static ResolverConfig resolver(SettingValues values) {
        ResolverConfig resolver = areOn(values) ? values.find(RESOLVER) : null;
        if (resolver == null) {
            return ResolverConfig.MEMORY;
        }
        AccountServerConfig server = resolver.server();
        OutboundTlsSettings tls = values.find(RESOLVER_TLS);
        return server == null || tls == null ? resolver : ResolverConfig.of(server.with(tls));
    }

    /** The default name does not refer to an account in operator mode. */
    private static boolean namesSystemAccount(SettingValues values) {
        return !values.get(AccountSettings.SYSTEM).equals(Account.SYSTEM);
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            for (Setting<?> setting : List.of(RESOLVER, RESOLVER_TLS, PRELOAD, PINNED)) {
                if (values.isSet(setting)) {
                    errors.warn(values.locationOf(setting), setting.name() + ": no effect here: there is no operator");
                }
            }
            return;
        }
        if (!values.get(TRUSTED_KEYS).isEmpty()) {
            checkTrustedKeys(values, errors);
        } else if (values.find(RESOLVER) == null) {
            errors.add(
                    values.locationOf(OPERATORS),
                    OPERATORS.name(),
                    "needs an account resolver; add resolver: MEMORY with the accounts in resolver_preload, resolver {"
                            + " type: full, dir: \"jwt\" }, or resolver: URL(...) with the address of an account server");
        }
        checkAccountServer(values, errors);
        checkConflicts(values, errors);
        Stream.of(WebSocketSettings.AUTHORIZATION, MqttSettings.AUTHORIZATION)
                .filter(values::isSet)
                .forEach(
                        block -> errors.warn(
                                values.locationOf(block),
                                block.path()
                                        + ": no effect here: with an operator, all ports have the timeout of the top-level authorization"));
        checkSystemAccount(values, errors);
        values.get(OPERATORS).forEach(operator -> checkVersion(operator, values, errors));
        checkPreload(values, errors);
        checkKeys(PINNED, values.get(PINNED), values, errors);
        checkStreaming(values, errors);
    }

    private static void checkTrustedKeys(SettingValues values, ConfigErrors errors) {
        SourceLocation location = values.locationOf(TRUSTED_KEYS);
        if (!values.get(OPERATORS).isEmpty()) {
            errors.add(location, TRUSTED_KEYS.name(), "cannot be combined with operator; remove one of the two");
        } else if (values.get(TRUSTED_KEYS).stream().anyMatch(key -> Nkey.parse(Role.OPERATOR, key) == null)) {
            errors.add(
                    location,
                    TRUSTED_KEYS.name(),
                    "is not the public key of an operator, which begins with O and has 56 characters");
        } else if (values.find(RESOLVER) == null && values.get(PRELOAD).isEmpty()) {
            errors.warn(location, "trusted_keys: no client can connect, because no account is known; add a resolver");
        }
    }

    private static void checkAccountServer(SettingValues values, ConfigErrors errors) {
        AccountServerConfig server = resolver(values).server();
        if (server == null || !server.isSecure()) {
            if (values.isSet(RESOLVER_TLS)) {
                errors.warn(
                        values.locationOf(RESOLVER_TLS), "resolver_tls: no effect here: the resolver is no https URL");
            }
        } else if (server.tls().skipsVerification()) {
            errors.warn(
                    values.locationOf(RESOLVER_TLS),
                    "resolver_tls.insecure: the certificate of the account server is not verified");
        }
    }

    private static void checkStreaming(SettingValues values, ConfigErrors errors) {
        checkKeys(AccountSettings.MORE_STREAMING, values.get(AccountSettings.MORE_STREAMING), values, errors);
        String account = AccountSettings.streaming(values);
        if (!account.equals(Account.GLOBAL)) {
            checkKeys(AccountSettings.STREAMING, List.of(account), values, errors);
        } else if (values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            errors.warn(
                    values.locationOf(values.isSet(OPERATORS) ? OPERATORS : TRUSTED_KEYS),
                    "no client can use streaming, because no account is named for it; write streaming { account: ... } with the"
                            + " public key of the account");
        }
    }

    /** In operator mode, only the accounts define users. */
    private static void checkConflicts(SettingValues values, ConfigErrors errors) {
        Authorization common = values.find(SettingDefinitions.AUTHORIZATION);
        Authorization web = values.find(WebSocketSettings.AUTHORIZATION);
        boolean hasUsers = common != null && !common.users().isEmpty();
        boolean hasWebUsers = web != null && !web.users().isEmpty();
        refuse(
                AccountSettings.ACCOUNTS,
                !values.get(AccountSettings.ACCOUNTS).names().isEmpty(),
                values,
                errors);
        refuse(SettingDefinitions.AUTHORIZATION, hasUsers, values, errors);
        refuse(WebSocketSettings.AUTHORIZATION, hasWebUsers, values, errors);
        Authorization mqtt = values.find(MqttSettings.AUTHORIZATION);
        refuse(MqttSettings.AUTHORIZATION, mqtt != null && !mqtt.users().isEmpty(), values, errors);
        refuse(MqttSettings.NO_AUTH_USER, !values.get(MqttSettings.NO_AUTH_USER).isEmpty(), values, errors);
        refuse(
                SettingDefinitions.NO_AUTH_USER,
                !values.get(SettingDefinitions.NO_AUTH_USER).isEmpty(),
                values,
                errors);
        refuse(
                WebSocketSettings.NO_AUTH_USER,
                !values.get(WebSocketSettings.NO_AUTH_USER).isEmpty(),
                values,
                errors);
    }

    private static void refuse(Setting<?> setting, boolean isGiven, SettingValues values, ConfigErrors errors) {
        if (isGiven) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "cannot be combined with an operator, whose accounts issue all users; remove one of the two");
        }
    }

    private static void checkSystemAccount(SettingValues values, ConfigErrors errors) {
        ResolverConfig resolver = values.find(RESOLVER);
        String name = values.get(AccountSettings.SYSTEM);
        List<String> ofOperators = values.get(OPERATORS).stream()
                .map(OperatorJwt::systemAccount)
                .filter(key -> !key.isEmpty())
                .toList();
        if (namesSystemAccount(values) && !ofOperators.isEmpty() && !ofOperators.contains(name)) {
            errors.add(
                    values.locationOf(AccountSettings.SYSTEM),
                    AccountSettings.SYSTEM.name(),
                    "is another account than in the JWT of the operator; remove it, or correct it");
        } else if (namesSystemAccount(values)) {
            checkKeys(AccountSettings.SYSTEM, List.of(name), values, errors);
        } else if (resolver != null && resolver.hasDirectory()) {
            errors.add(
                    values.locationOf(RESOLVER),
                    RESOLVER.name(),
                    "needs a system account, through which accounts are changed; add system_account");
        }
    }

    private static void checkVersion(OperatorJwt operator, SettingValues values, ConfigErrors errors) {
        String own = ApiLevel.NATS_VERSION;
        String wanted = operator.serverVersion();
        if (wanted.isEmpty()) {
            return;
        }
        boolean isVersion = wanted.matches("\\d{1,6}(\\.\\d{1,6}){2}");
        if (!isVersion || Arrays.compare(parts(wanted), parts(own)) > 0) {
            errors.add(
                    values.locationOf(OPERATORS),
                    OPERATORS.name(),
                    "wants nats-server " + wanted + " or later, and this server is like " + own
                            + "; change assert_server_version in the JWT of the operator");
        }
    }

    private static int[] parts(String version) {
        return Stream.of(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    }

    private static void checkPreload(SettingValues values, ConfigErrors errors) {
        TrustedOperators trustedOperators = trustedOperators(values);
        for (AccountJwt account : values.get(PRELOAD)) {
            try {
                trustedOperators.read(account.token(), Instant.now());
                for (String refusal : MappingClaims.of(account).refusals()) {
                    errors.warn(
                            values.locationOf(PRELOAD),
                            "the account " + account.head().subject() + " cannot map " + refusal);
                }
            } catch (JwtException e) {
                errors.warn(
                        values.locationOf(PRELOAD),
                        "no client can connect to the account " + account.head().subject() + ": its JWT "
                                + e.getMessage());
            }
        }
    }

    private static void checkKeys(Setting<?> setting, List<String> keys, SettingValues values, ConfigErrors errors) {
        if (keys.stream().anyMatch(key -> Nkey.parse(Role.ACCOUNT, key) == null)) {
            errors.add(
                    values.locationOf(setting),
                    setting.path(),
                    "is not the public key of an account, which begins with A and has 56 characters");
        }
    }

    private static TrustedOperators trustedOperators(SettingValues values) {
        String system = values.get(AccountSettings.SYSTEM);
        Set<String> pinned = Set.copyOf(values.get(PINNED));
        return values.get(OPERATORS).isEmpty()
                ? new TrustedOperators(Set.copyOf(values.get(TRUSTED_KEYS)), Set.of(), system, pinned)
                : TrustedOperators.of(values.get(OPERATORS), system, pinned);
    }

    /** The accounts in the configuration are known from the start. */
    static Authenticator authenticator(SettingValues values, long timeoutMillis) {
        TrustedOperators trustedOperators = trustedOperators(values);
        AccountJwtCache accounts = new AccountJwtCache();
        for (AccountJwt account : values.get(PRELOAD)) {
            accounts.put(account);
        }
        return Authenticator.withJwtVerifier(
                new JwtAuthenticator(
                        trustedOperators,
                        accounts,
                        Clock.systemUTC(),
                        values.get(AuthCalloutSettings.DEFAULT_SENTINEL).value(),
                        AuthCalloutSettings.serverTags(values)),
                timeoutMillis);
    }

    /**
     * The account whose clients have streaming, if no setting names it. With a credentials file, nats-streaming-server logs in to its own NATS
     * server, so it is the account of that user. Otherwise it is the only account in the configuration, if no others can be added.
     */
    static String streaming(SettingValues values) {
        String ofCredentials = accountOf(values.get(ExternalNatsSettings.CREDENTIALS));
        if (ofCredentials != null) {
            return ofCredentials;
        }
        List<String> clients = values.get(PRELOAD).stream()
                .map(account -> account.head().subject())
                .filter(key -> !key.equals(values.get(AccountSettings.SYSTEM)))
                .toList();
        boolean isOnly = clients.size() == 1 && ResolverConfig.MEMORY.equals(values.find(RESOLVER));
        return isOnly ? clients.get(0) : Account.GLOBAL;
    }

    /** The account of the user in a credentials file; null if there is none. */
    private static @Nullable String accountOf(String credentialsFile) {
        if (credentialsFile.isEmpty()) {
            return null;
        }
        try {
            String token = Jwt.inText(Files.readString(Path.of(credentialsFile)));
            return token == null ? null : UserJwt.decode(token).account();
        } catch (IOException | JwtException | IllegalArgumentException e) {
            return null;
        }
    }
}
