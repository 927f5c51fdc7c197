package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.node.config.PeerSecurity;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.Secret;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings that decide who may connect to the node-to-node ports. */
final class PeerSecuritySettings {
    static final String SECRET_VARIABLE = "STANCHION_CLUSTER_SECRET";
    static final int SECRET_LENGTH_MIN = 16;
    private static final int RANDOM_BYTES = 24;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.\\d+\\.\\d+\\.\\d+|::1|0*(:0*)*:0*1");
    private static final List<Setting<String>> FILES =
            List.of(ClusterSettings.PEER_CERT_FILE, ClusterSettings.PEER_KEY_FILE, ClusterSettings.PEER_CA_FILE);

    private PeerSecuritySettings() {}

    /** Takes the secret from the environment if a cluster node has neither a secret nor certificates. A secret has no flag. */
    static void adoptEnvironment(SettingValues values, Function<String, @Nullable String> environment) {
        String secret = environment.apply(SECRET_VARIABLE);
        if (secret != null && values.get(ClusterSettings.CLUSTERED) && !isSecured(values)) {
            values.put(ClusterSettings.PEER_SECRET, new Secret(secret), SourceLocation.unknown(SECRET_VARIABLE));
        }
    }

    static boolean isSecured(SettingValues values) {
        return !values.get(ClusterSettings.PEER_SECRET).isEmpty()
                || FILES.stream().anyMatch(file -> !values.get(file).isEmpty());
    }

    static PeerSecurity build(SettingValues values) {
        if (!values.get(ClusterSettings.CLUSTERED)) {
            return PeerSecurity.NONE;
        }
        String clusterId = values.get(SettingDefinitions.CLUSTER_ID);
        return values.get(ClusterSettings.PEER_CERT_FILE).isEmpty()
                ? new PeerSecurity(clusterId, values.get(ClusterSettings.PEER_SECRET), null)
                : new PeerSecurity(
                        clusterId,
                        values.get(ClusterSettings.PEER_SECRET),
                        new TlsIdentity.Files(
                                named(ClusterSettings.PEER_CERT_FILE, values),
                                named(ClusterSettings.PEER_KEY_FILE, values),
                                named(ClusterSettings.PEER_CA_FILE, values),
                                RouteCredentials.peerNames(values)));
    }

    /** Whether the cluster ID and either the secret or all certificates were read. */
    static boolean areComplete(SettingValues values) {
        AtomicBoolean areComplete = new AtomicBoolean();
        values.check(() -> areComplete.set(build(values).isOn()
                && values.isSet(SettingDefinitions.CLUSTER_ID)
                && (values.isSet(ClusterSettings.PEER_SECRET) || FILES.stream().allMatch(values::isSet))));
        return areComplete.get();
    }

    private static Named named(Setting<String> setting, SettingValues values) {
        String key = JetStreamClusterSettings.areOn(values) ? "cluster.tls." + setting.name() : setting.path();
        return new Named(key, values.get(setting));
    }

    static void checkFiles(SettingValues values, ConfigErrors errors) {
        List<Setting<String>> given =
                FILES.stream().filter(file -> !values.get(file).isEmpty()).toList();
        if (given.isEmpty()) {
            return;
        }
        for (Setting<String> file : FILES) {
            if (!given.contains(file)) {
                errors.add(
                        values.locationOf(given.get(0)),
                        file.path(),
                        "is missing; set all three: the certificate of this node, its key, and the authority of the cluster");
            }
        }
        if (!values.get(ClusterSettings.PEER_SECRET).isEmpty() && !JetStreamClusterSettings.areOn(values)) {
            errors.add(
                    values.locationOf(ClusterSettings.PEER_SECRET),
                    ClusterSettings.PEER_SECRET.path(),
                    "has no effect beside certificates; remove one of the two");
        }
    }

    static void checkSecret(SettingValues values, ConfigErrors errors) {
        Secret secret = values.get(ClusterSettings.PEER_SECRET);
        if (!secret.isEmpty() && secret.value().length() < SECRET_LENGTH_MIN) {
            errors.add(
                    values.locationOf(ClusterSettings.PEER_SECRET),
                    ClusterSettings.PEER_SECRET.path(),
                    "can be guessed, because it has less than " + SECRET_LENGTH_MIN
                            + " characters; take a random one, the same on all nodes: " + suggestion());
        }
    }

    /**
     * The node-to-node ports give access to all data. They may be unauthenticated only on loopback, and only if nothing else needs a login.
     */
    static void checkPresence(String listenHost, SettingValues values, ConfigErrors errors) {
        if (isSecured(values)) {
            return;
        }
        if (!isLoopback(listenHost)) {
            reportMissing(
                    listenHost
                            + " can be reached from other machines: anybody could join this cluster or remove its members",
                    values,
                    errors);
        } else if (values.get(ClusterSettings.PEERS).members().size() > 1 && AdminAuthSettings.haveLogins(values)) {
            reportMissing(
                    "the configuration has logins: any user of this machine could bypass them at the peer port",
                    values,
                    errors);
        }
    }

    /** A node without {@code peers} trusts the nodes that it discovers, so they must authenticate even on loopback. */
    static void checkPresenceWithoutPeers(SettingValues values, ConfigErrors errors) {
        if (!isSecured(values)) {
            errors.add(
                    values.locationOf(ClusterSettings.CLUSTERED),
                    ClusterSettings.PEER_SECRET.path(),
                    "is missing, and without peers anybody could join this cluster. Add this line to the block cluster"
                            + " of all nodes: " + suggestion() + " (or put that text into the environment variable "
                            + SECRET_VARIABLE + ", or add a block tls with certificates)");
        }
    }

    private static void reportMissing(String danger, SettingValues values, ConfigErrors errors) {
        errors.add(
                values.locationOf(ClusterSettings.PEERS),
                ClusterSettings.PEER_SECRET.path(),
                "is missing, and " + danger + ". Add this line to the block cluster of all nodes: " + suggestion()
                        + " (or a block tls with certificates)");
    }

    private static String suggestion() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return "secret: \"" + Base64.getUrlEncoder().encodeToString(random) + '"';
    }

    /** Host names are not resolved, because their addresses may change. */
    static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }
}
