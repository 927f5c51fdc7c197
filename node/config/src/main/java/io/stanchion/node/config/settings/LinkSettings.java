package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.network.LinksConfig;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The three blocks for links, and the rules that concern several of them or other settings. */
final class LinkSettings {
    private static final List<LinkPortSettings> PORTS =
            List.of(LeafSettings.PORT, SuperClusterSettings.PORT, RouteSettings.PORT);

    static final List<Setting<?>> ALL =
            PORTS.stream().flatMap(block -> block.all().stream()).toList();

    /** Names are fields of protocol lines, which blanks separate. */
    private static final Pattern NAME = Pattern.compile("[^\\s\\p{Cntrl}]{0,256}");

    private LinkSettings() {}

    /** Whether this node accepts or dials any link. */
    static boolean areOn(SettingValues values) {
        return !blocksInUse(values).isEmpty();
    }

    static List<Section> blocksInUse(SettingValues values) {
        List<Section> blocks = new ArrayList<>();
        if (LeafSettings.areOn(values)) {
            blocks.add(Section.LEAFNODES);
        }
        if (SuperClusterSettings.areOn(values)) {
            blocks.add(Section.GATEWAY);
        }
        if (RouteSettings.areOn(values)) {
            blocks.add(Section.ROUTES);
        }
        return blocks;
    }

    static LinksConfig build(SettingValues values) {
        return new LinksConfig(
                LeafSettings.build(values), SuperClusterSettings.build(values), RouteSettings.build(values));
    }

    /** The name by which other servers know this cluster; empty if the configuration has none. */
    static String clusterName(SettingValues values) {
        String ofRoutes = RouteSettings.areOn(values) || JetStreamClusterSettings.areOn(values)
                ? values.get(RouteSettings.NAME)
                : "";
        return ofRoutes.isEmpty() ? values.get(SuperClusterSettings.NAME) : ofRoutes;
    }

    /** Whether the name of this server must differ from those of servers in other configurations. */
    static boolean needUniqueName(SettingValues values) {
        return SuperClusterSettings.areOn(values) || RouteSettings.areOn(values);
    }

    /** Whether clients of other servers can reach such an account without one of the users for clients. */
    static boolean carryAccount(Predicate<String> account, SettingValues values) {
        return SuperClusterSettings.areOn(values)
                || RouteSettings.areOn(values)
                || LeafSettings.accounts(values).anyMatch(account);
    }

    /** The settings of the ports, each with the words that complete "the port for". */
    static Map<Setting<Integer>, String> ports() {
        Map<Setting<Integer>, String> ports = new LinkedHashMap<>();
        PORTS.forEach(block -> ports.put(block.port, block.purpose));
        return ports;
    }

    static void check(SettingValues values, ConfigErrors errors) {
        values.check(() -> LeafSettings.check(values, errors));
        values.check(() -> SuperClusterSettings.check(values, errors));
        values.check(() -> RouteSettings.check(values, errors));
        values.check(() -> checkNames(values, errors));
        values.check(() -> checkAccountNames(values, errors));
        values.check(() -> checkExternal(values, errors));
        values.check(() -> checkLogin(
                SuperClusterSettings.PORT,
                SuperClusterSettings.AUTHORIZATION,
                SuperClusterSettings.TLS,
                values,
                errors));
        values.check(
                () -> checkLogin(RouteSettings.PORT, RouteSettings.AUTHORIZATION, RouteSettings.TLS, values, errors));
    }

    private static void checkNames(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            return;
        }
        for (Setting<String> name :
                List.of(SettingDefinitions.SERVER_NAME, SuperClusterSettings.NAME, RouteSettings.NAME)) {
            if (!NAME.matcher(values.get(name)).matches()) {
                errors.add(
                        values.locationOf(name),
                        name.path(),
                        "other servers refuse this name; choose one without blanks, of at most 256 characters");
            }
        }
        String ofGateway = values.get(SuperClusterSettings.NAME);
        if (!ofGateway.isEmpty() && !ofGateway.equals(clusterName(values))) {
            errors.add(
                    values.locationOf(RouteSettings.NAME),
                    "cluster.name",
                    "differs from gateway.name, and both name this cluster; make them equal");
        }
    }

    /** Routes and gateways name the account in each line. After a blank, the other server would read the rest as the subject, in another account. */
    private static void checkAccountNames(SettingValues values, ConfigErrors errors) {
        if (!SuperClusterSettings.areOn(values) && !RouteSettings.areOn(values)) {
            return;
        }
        for (String name : values.get(AccountSettings.ACCOUNTS).names()) {
            if (name.isEmpty() || !NAME.matcher(name).matches()) {
                errors.add(
                        values.locationOf(AccountSettings.ACCOUNTS),
                        "accounts",
                        "routes and gateways cannot carry the account \"" + name
                                + "\"; choose a name without blanks, of at most 256 characters");
            }
        }
    }

    private static void checkExternal(SettingValues values, ConfigErrors errors) {
        if (values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            return;
        }
        for (Section block : blocksInUse(values)) {
            errors.add(
                    values.locationOf(ExternalNatsSettings.NATS_SERVER),
                    block.path(),
                    "needs the NATS server of this node, but nats_server_url names an external one; remove one of the two");
        }
    }

    /** Any public authority issues certificates to anybody, so TLS is a login only with an authority or keys of one's own. */
    private static void checkLogin(
            LinkPortSettings block,
            Setting<ServerLogin> login,
            Setting<TlsSettings> tlsSetting,
            SettingValues values,
            ConfigErrors errors) {
        ServerLogin.check(login, tlsSetting, values, errors);
        TlsSettings tls = values.get(tlsSetting);
        boolean hasLogin = !values.get(login).user().isEmpty()
                || tls.peerNames().areChecked()
                || !tls.authorityFile().isEmpty()
                || !tls.pinnedKeys().isEmpty();
        if (block.isOpen(values)
                && !hasLogin
                && (AdminAuthSettings.haveLogins(values) || LeafSettings.haveLogins(values))) {
            errors.add(
                    values.locationOf(block.port),
                    block.block(),
                    "the configuration has logins, but anybody could use all accounts at this port; add authorization {"
                            + " user: ..., password: ... }, or tls with a ca_file, to this block on all servers");
        }
    }
}
