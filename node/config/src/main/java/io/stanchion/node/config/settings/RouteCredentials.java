package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.tls.PeerNames;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.Secret;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Secures the node-to-node ports with the login and the certificates that the routes of a JetStream cluster have. */
final class RouteCredentials {
    /** The key of the nodes is derived from this text, so it must never change. With it, any login has the length of a secret. */
    private static final String SECRET_PREFIX = "login of the routes ";

    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<String> LOOPBACK_NAMES = Set.of(LOOPBACK, "localhost");
    private static final String REMEDY = "set the environment variable " + PeerSecuritySettings.SECRET_VARIABLE
            + " to the same random text of at least " + PeerSecuritySettings.SECRET_LENGTH_MIN
            + " characters on all nodes";

    /** The block {@code tls}, if its certificates identify the nodes. Has no key and no flag. */
    private static final Setting<TlsSettings> ADOPTED_TLS =
            Setting.of(Setting.Section.ROUTES, "", RouteSettings.TLS.type(), TlsSettings.OFF, "");

    private final SettingValues values;
    private final SettingValues ofBlock;
    private final ConfigErrors errors;
    private final NatsClusterBlock addresses;
    private final SourceLocation location;

    private record Login(String user, Secret password) {
        boolean satisfies(ServerLogin required) {
            return required.password().isEmpty()
                    || (required.user().equals(user)
                            && Password.of(required.password().value()).matches(password.value()));
        }

        boolean isLong() {
            return password.value().length() >= PeerSecuritySettings.SECRET_LENGTH_MIN;
        }
    }

    /** @param ofBlock the values of the top-level block {@code cluster} */
    RouteCredentials(SettingValues values, SettingValues ofBlock, ConfigErrors errors) {
        this.values = values;
        this.ofBlock = ofBlock;
        this.errors = errors;
        this.addresses = new NatsClusterBlock(values, new ConfigErrors()); // reported with the other checks
        this.location = values.locationOf(ClusterSettings.CLUSTERED);
    }

    /** As in nats-server, a peer needs all that the block asks for. What cannot be checked is refused. */
    void adopt() {
        List<Login> logins = logins();
        ServerLogin required = ofBlock.get(RouteSettings.AUTHORIZATION);
        TlsSettings tls = ofBlock.get(RouteSettings.TLS)
                .withPeers(
                        required.user(),
                        addresses.seeds().stream().map(HostPort::host).toList());
        ServerLogin.check(RouteSettings.AUTHORIZATION, RouteSettings.TLS, ofBlock, errors);
        if (PeerSecuritySettings.isSecured(values)) {
            adoptCertificates(tls); // an explicit secret replaces only the login
        } else if (addresses.urls().stream().anyMatch(RouteCredentials::hasUnreadableLogin)) {
            refuse("a URL has a login, but not the form nats://user:password@host:port");
        } else if (logins.size() > 1 || !logins.stream().allMatch(login -> login.satisfies(required))) {
            refuse("the routes and authorization have different logins, but the nodes need one common secret");
        } else if (tls.isOn() && !identifiesNodes(tls)) {
            refuse("tls identifies the nodes only with a ca_file and without pinned_certs");
        } else if (logins.isEmpty() && !required.password().isEmpty()) {
            refuse("authorization has only the hash of a password, and the routes have no password");
        } else if (logins.isEmpty() && !tls.isOn()) {
            requireLoopback();
        } else {
            logins.forEach(this::adoptLogin);
            adoptCertificates(tls);
        }
    }

    static PeerNames peerNames(SettingValues values) {
        return values.get(ADOPTED_TLS).peerNames();
    }

    /** An invalid address has its own error. */
    private static boolean hasUnreadableLogin(String url) {
        return url.contains("@")
                && NatsClusterBlock.parse(url) != null
                && LinkUrl.parse(url, NatsClusterBlock.DEFAULT_PORT)
                        .filter(read -> !read.password().isEmpty())
                        .isEmpty();
    }

    private static boolean identifiesNodes(TlsSettings tls) {
        return tls.isOn() && !tls.authorityFile().isEmpty() && tls.pinnedKeys().isEmpty();
    }

    /** Omits a bcrypt hash, whose salt may differ between the nodes. The URLs have its password. */
    private List<Login> logins() {
        ServerLogin required = ofBlock.get(RouteSettings.AUTHORIZATION);
        boolean isPlain = !required.password().isEmpty()
                && !Password.of(required.password().value()).isHash();
        Stream<Login> ofUrls = addresses.urls().stream()
                .flatMap(url -> LinkUrl.parse(url, NatsClusterBlock.DEFAULT_PORT).stream())
                .filter(url -> !url.password().isEmpty())
                .map(url -> new Login(url.user(), new Secret(url.password())));
        return Stream.concat(
                        isPlain ? Stream.of(new Login(required.user(), required.password())) : Stream.empty(), ofUrls)
                .distinct()
                .toList();
    }

    private void adoptLogin(Login login) {
        String secret = SECRET_PREFIX + login.user() + ":" + login.password().value();
        values.put(ClusterSettings.PEER_SECRET, new Secret(secret), location);
        if (!login.isLong()) {
            warn("cluster: the password of the routes is short, and anybody who reaches this port can test guesses"
                    + " offline; " + REMEDY);
        }
    }

    private void adoptCertificates(TlsSettings tls) {
        if (!identifiesNodes(tls)) {
            if (tls.isOn()) {
                warn(
                        "cluster.tls: no effect here: it needs a ca_file and no pinned_certs; the secret alone admits a node");
            }
            return;
        }
        if (!tls.curves().isEmpty()) {
            warn("cluster.tls: curve_preferences: no effect here: the nodes use TLS 1.3 with the curves of Java");
        }
        values.put(ADOPTED_TLS, tls, location);
        TlsSettings.Files own = tls.certificates().get(0);
        values.put(ClusterSettings.PEER_CERT_FILE, own.certificate(), location);
        values.put(ClusterSettings.PEER_KEY_FILE, own.key(), location);
        values.put(ClusterSettings.PEER_CA_FILE, tls.authorityFile(), location);
    }

    /** Files for one machine usually name only a port. If all routes lead to 127.0.0.1, the node needs no other address. */
    private void requireLoopback() {
        String host = new DiscoveryConfigBuilder(values, NodeConfigBuilder.directory(values)).listenHost();
        List<String> others = Stream.concat(addresses.seeds().stream(), Stream.of(addresses.advertise()))
                .map(HostPort::host)
                .filter(other -> !other.isEmpty())
                .toList();
        boolean mayNarrow = DiscoveryConfigBuilder.isWildcard(host) && LOOPBACK_NAMES.containsAll(others);
        boolean isLocal =
                PeerSecuritySettings.isLoopback(host) && others.stream().allMatch(PeerSecuritySettings::isLoopback);
        if (!mayNarrow && !isLocal) {
            refuse("the routes have neither authorization nor tls, so anybody could join this cluster");
            return;
        }
        if (AdminAuthSettings.haveLogins(values)) {
            warn(
                    "cluster: the routes have neither authorization nor tls, so any user of this machine can bypass the logins; "
                            + REMEDY);
        }
        if (mayNarrow) {
            values.put(ClusterSettings.CLUSTER_LISTEN, LOOPBACK, location);
        }
    }

    private void warn(String message) {
        errors.warn(location, message);
    }

    private void refuse(String problem) {
        errors.add(location, "cluster", problem + "; " + REMEDY);
    }
}
