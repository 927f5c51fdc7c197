package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.leaf.LeafRemoteConfig;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The block {@code leafnodes}: the port at which this node is a hub, and the hubs that it dials. */
final class LeafSettings {
    static final LinkPortSettings PORT = new LinkPortSettings(Section.LEAFNODES, "leaf nodes");

    /** Earlier servers do not send their version. */
    private static final Pattern MIN_VERSIONS = Pattern.compile("|v?(2\\.([89]|[1-9]\\d)|[3-9]\\.\\d{1,2})\\.\\d{1,4}");

    static final Setting<String> ADVERTISE = PORT.reloaded(
            "advertise leafnode_advertise",
            new AdvertiseType(),
            "",
            "host[:port] that leaf nodes are told",
            "leafnode_advertise");
    static final Setting<Boolean> NO_ADVERTISE =
            PORT.reloaded("no_advertise", ValueTypes.BOOL, false, "hide the other nodes from leaf nodes");
    static final Setting<TlsSettings> TLS =
            PORT.reloaded("tls", new TlsType(TlsType.Port.OTHER), TlsSettings.OFF, "certificate for this port");
    static final Setting<String> MIN_VERSION =
            PORT.reloaded("min_version minimum_version", ValueTypes.TEXT, "", "the oldest server that may connect");
    static final Setting<LeafConfig.Authorization> AUTHORIZATION = PORT.reloaded(
            "authorization",
            new LeafLoginsType(),
            LeafConfig.Authorization.NONE,
            "who may connect here, in place of the users of clients");
    static final Setting<List<LeafRemoteEntry>> REMOTES =
            PORT.reloaded("remotes", new LeafRemotesType(), List.of(), "the hubs to dial");
    static final Setting<Duration> RECONNECT = PORT.reloaded(
            "reconnect reconnect_delay reconnect_interval",
            ValueTypes.SECONDS,
            Duration.ofMillis(LeafConfig.RECONNECT_MILLIS),
            "between two attempts to reach a hub");
    static final Setting<Boolean> ISOLATE = PORT.fixed(
            "isolate_leafnode_interest isolate",
            ValueTypes.BOOL,
            false,
            "hide the subscriptions of leaf nodes from each other");
    static final Setting<Duration> DIAL_TIMEOUT = PORT.reloaded(
            "dial_timeout",
            ValueTypes.SECONDS,
            Duration.ofMillis(LeafRemoteConfig.DIAL_TIMEOUT_MILLIS),
            "for the TCP connection to a hub");

    private LeafSettings() {}

    static boolean areOn(SettingValues values) {
        return PORT.isOpen(values) || !enabled(values).isEmpty();
    }

    /**
     * To protect streaming clients behind links, a hub hides their inboxes from leaf nodes with permissions, whose push consumers need those names.
     * The file of a nats-server must not pay that price. Call this before any setting of streaming is derived from another setting.
     */
    static void hideUnaskedStreaming(SettingValues values, ProgramName program) {
        boolean mayHavePermissions = haveLogins(values)
                || OperatorSettings.areOn(values)
                || AccountSettings.users(values).findAny().isPresent();
        if (PORT.isOpen(values) && mayHavePermissions && JetStreamBlock.isWithoutStreaming(values, program)) {
            values.put(SettingDefinitions.SERVE_LINKS, false, values.locationOf(PORT.port));
        }
    }

    private static List<LeafRemoteEntry> enabled(SettingValues values) {
        return values.get(REMOTES).stream()
                .filter(remote -> !remote.isDisabled())
                .toList();
    }

    /** Whether the port has users or requires certificates of its own. */
    static boolean haveLogins(SettingValues values) {
        return PORT.isOpen(values)
                && (!values.get(AUTHORIZATION).users().isEmpty()
                        || values.get(TLS).requiresCertificate());
    }

    /** The accounts of the remotes, and of the users that only the port has. */
    static Stream<String> accounts(SettingValues values) {
        LeafConfig config = build(values);
        return Stream.concat(
                config.remotes().stream().map(LeafRemoteConfig::account),
                config.listener().authorization().users().stream().map(User::account));
    }

    static LeafConfig build(SettingValues values) {
        LinkTimeouts timeouts = PORT.timeouts(values, Duration.ZERO, Long.MAX_VALUE);
        return new LeafConfig(
                PORT.isOpen(values) ? listener(values) : LeafConfig.Listener.OFF,
                enabled(values).stream().map(remote -> remote.build(values)).toList(),
                values.get(RECONNECT).toMillis(),
                timeouts,
                values.get(ISOLATE));
    }

    private static LeafConfig.Listener listener(SettingValues values) {
        return new LeafConfig.Listener(
                values.get(PORT.host),
                values.get(PORT.port),
                values.get(ADVERTISE),
                values.get(NO_ADVERTISE),
                values.get(TLS),
                values.get(MIN_VERSION).replace("v", ""),
                logins(values));
    }

    private static LeafConfig.Authorization logins(SettingValues values) {
        LeafConfig.Authorization given = values.get(AUTHORIZATION);
        return values.get(TLS).mapsCertificates()
                ? given
                : new LeafConfig.Authorization(
                        given.users().stream().map(User::withLoginByName).toList(),
                        given.account(),
                        given.timeoutMillis());
    }

    static void check(SettingValues values, ConfigErrors errors) {
        values.check(() -> checkRemotes(values, errors));
        if (!PORT.isOpen(values)) {
            Stream.of(PORT.host, ADVERTISE, TLS, AUTHORIZATION, MIN_VERSION)
                    .filter(values::isSet)
                    .filter(setting ->
                            !setting.equals(TLS) || values.get(TLS).pinnedKeys().isEmpty())
                    .forEach(setting -> errors.warn(
                            values.locationOf(setting),
                            "leafnodes." + setting.name() + ": no effect here: it is for leaf nodes that connect to"
                                    + " this node; add port: " + LeafConfig.PORT
                                    + ". A remote has settings of its own"));
            return;
        }
        if (!MIN_VERSIONS.matcher(values.get(MIN_VERSION)).matches()) {
            errors.add(values.locationOf(MIN_VERSION), "leafnodes.min_version", "must be a version from \"2.8.0\" up");
        }
        values.check(() -> checkUsers(values, errors));
        boolean haveClientsUsers = OperatorSettings.areOn(values)
                || AuthCalloutSettings.service(values) != null
                || AccountSettings.users(values).findAny().isPresent();
        boolean needClientsCertificates = ServerTlsSettings.build(values).requiresCertificate();
        if (needClientsCertificates && !haveClientsUsers && !haveLogins(values)) {
            errors.add(
                    values.locationOf(PORT.port),
                    "leafnodes",
                    "clients need a certificate, but anybody could connect at this port; add authorization, or tls with"
                            + " verify: true");
        }
    }

    private static void checkUsers(SettingValues values, ConfigErrors errors) {
        LeafConfig.Authorization logins = logins(values);
        SourceLocation location = values.locationOf(AUTHORIZATION);
        String key = "leafnodes.authorization";
        if (OperatorSettings.areOn(values) && !logins.users().isEmpty()) {
            errors.add(location, key, "with an operator, leaf nodes log in with JWTs; remove the users");
            return;
        }
        LoginSettings.checkLogins(AUTHORIZATION, logins.users(), values, errors);
        Stream.concat(Stream.of(logins.account()), logins.users().stream().map(User::account))
                .filter(account -> !account.isEmpty())
                .distinct()
                .forEach(account -> checkAccount(account, AUTHORIZATION, values, errors));
    }

    private static void checkRemotes(SettingValues values, ConfigErrors errors) {
        SourceLocation location = values.locationOf(REMOTES);
        String key = "leafnodes.remotes";
        Set<String> names = new HashSet<>();
        for (LeafRemoteEntry remote : enabled(values)) {
            LeafRemoteConfig built = remote.build(values);
            checkAccount(built.account(), REMOTES, values, errors);
            if (remote.tls() == null && !values.get(TLS).pinnedKeys().isEmpty()) {
                errors.warn(
                        location,
                        key
                                + ": leafnodes.tls.pinned_certs has no effect on a remote without a block tls; add tls {} to it");
            }
            if (!names.add(built.account()
                    + built.urls().stream()
                            .map(LinkUrl::addressAndPath)
                            .sorted()
                            .toList())) {
                errors.add(location, key, "two remotes have the same account and addresses; remove one");
            }
        }
    }

    private static void checkAccount(String account, Setting<?> setting, SettingValues values, ConfigErrors errors) {
        String key = setting.path();
        if (OperatorSettings.areOn(values) && Nkey.parse(Nkey.Role.ACCOUNT, account) == null) {
            errors.add(
                    values.locationOf(setting), key, "with an operator, account must be the public key of an account");
        } else if (!OperatorSettings.areOn(values) && !AccountSettings.exists(account, values)) {
            errors.add(
                    values.locationOf(setting),
                    key,
                    "there is no account " + account + "; add it to accounts, or correct the name");
        }
    }
}
