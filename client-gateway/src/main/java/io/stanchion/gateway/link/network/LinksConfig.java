package io.stanchion.gateway.link.network;

import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.leaf.LeafRemote;
import io.stanchion.gateway.link.leaf.RemoteCredentials;
import io.stanchion.gateway.link.route.RouteConfig;
import io.stanchion.gateway.link.supercluster.RemoteClusterConfig;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.security.tls.ClientTlsFiles;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of all links of a node.
 *
 * @param superCluster null without gateways
 * @param routes null without routes
 */
public record LinksConfig(
        LeafConfig leaf,
        @Nullable SuperClusterConfig superCluster,
        @Nullable RouteConfig routes) {
    public static final LinksConfig OFF = new LinksConfig(LeafConfig.OFF, null, null);

    /** Whether the node accepts or dials any link. */
    public boolean isOn() {
        return hasPort() || !leaf.remotes().isEmpty();
    }

    public boolean hasPort() {
        return leaf.listener().isOn() || superCluster != null || routes != null;
    }

    /** The TLS settings of the ports that have TLS, by the path of their block. */
    public Map<String, TlsSettings> tlsOfPorts() {
        Map<String, TlsSettings> ports = new TreeMap<>();
        ports.put("leafnodes.tls", leaf.listener().tls());
        ports.put("gateway.tls", superCluster == null ? TlsSettings.OFF : superCluster.tls());
        ports.put("cluster.tls", routes == null ? TlsSettings.OFF : routes.tls());
        ports.values().removeIf(tls -> !tls.isOn());
        return ports;
    }

    /** The TLS files of the remote hubs and clusters that have some of their own. */
    public List<ClientTlsFiles> tlsOfRemotes() {
        List<RemoteClusterConfig> clusters = superCluster == null ? List.of() : superCluster.remotes();
        return Stream.concat(
                        leaf.remotes().stream()
                                .flatMap(remote -> Stream.ofNullable(remote.tls()))
                                .map(LeafRemote.Tls::files),
                        clusters.stream()
                                .flatMap(remote -> Stream.ofNullable(remote.tls()))
                                .map(RemoteClusterConfig.Tls::files))
                .toList();
    }

    /** The names of all PEM files. */
    public List<String> tlsFiles() {
        return Stream.concat(
                        tlsOfPorts().values().stream().map(TlsSettings::files),
                        tlsOfRemotes().stream().map(ClientTlsFiles::files))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Reads all certificates and credentials.
     *
     * @throws IOException with the setting that names an unusable file
     */
    public void checkFiles() throws IOException {
        for (Map.Entry<String, TlsSettings> port : tlsOfPorts().entrySet()) {
            ServerTls.load(port.getValue(), port.getKey());
        }
        for (ClientTlsFiles remote : tlsOfRemotes()) {
            remote.newContext();
        }
        for (LeafRemote remote : leaf.remotes()) {
            RemoteCredentials.read(remote);
        }
    }
}
