package io.stanchion.gateway.link.network;

import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.leaf.LeafRemoteConfig;
import io.stanchion.gateway.link.leaf.RemoteCredentials;
import io.stanchion.gateway.link.route.RouteConfig;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.LinkCertificates.OfPort;
import io.stanchion.gateway.link.status.LinkCertificates.OfRemote;
import io.stanchion.gateway.link.supercluster.RemoteClusterConfig;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
    /** Whether the node accepts or dials any link. */
    public boolean isOn() {
        return leaf.isOn() || superCluster != null || routes != null;
    }

    /** The names of all PEM files. */
    public List<String> tlsFiles() {
        return Stream.concat(
                        tlsOfPorts().stream().map(port -> port.settings.files()),
                        tlsOfRemotes().stream().map(remote -> remote.files.files()))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Reads all certificates and credentials.
     *
     * @throws IOException with the setting that names an unusable file
     */
    public LinkCertificates readFiles() throws IOException {
        List<OfPort> ports = new ArrayList<>();
        for (PortTls port : tlsOfPorts()) {
            ports.add(new OfPort(port.protocol, port.block, ServerTls.load(port.settings, port.block)));
        }
        List<OfRemote> remotes = new ArrayList<>();
        for (RemoteTls remote : tlsOfRemotes()) {
            remote.files.newEngines();
            String file = remote.files.certificate().file();
            remote.files.readExpiry().ifPresent(expiry -> remotes.add(new OfRemote(remote.protocol, file, expiry)));
        }
        for (LeafRemoteConfig remote : leaf.remotes()) {
            RemoteCredentials.read(remote);
        }
        return new LinkCertificates(List.copyOf(ports), List.copyOf(remotes));
    }

    public Stream<TlsSettings> portTls() {
        return tlsOfPorts().stream().map(PortTls::settings);
    }

    private List<PortTls> tlsOfPorts() {
        TlsSettings ofSuperCluster = superCluster == null ? TlsSettings.OFF : superCluster.tls();
        return Stream.of(
                        new PortTls(
                                LinkProtocol.LEAF,
                                "leafnodes.tls",
                                leaf.listener().tls()),
                        new PortTls(LinkProtocol.SUPER_CLUSTER, "gateway.tls", ofSuperCluster),
                        new PortTls(LinkProtocol.ROUTE, "cluster.tls", routes == null ? TlsSettings.OFF : routes.tls()))
                .filter(port -> port.settings.isOn())
                .toList();
    }

    /** Of the hubs and clusters that have TLS files of their own. */
    private List<RemoteTls> tlsOfRemotes() {
        List<RemoteClusterConfig> clusters = superCluster == null ? List.of() : superCluster.remotes();
        return Stream.concat(
                        leaf.remotes().stream()
                                .flatMap(LeafRemoteConfig::tlsBlocks)
                                .map(tls -> new RemoteTls(LinkProtocol.LEAF, tls.files())),
                        clusters.stream()
                                .flatMap(remote -> Stream.ofNullable(remote.tls()))
                                .map(tls -> new RemoteTls(LinkProtocol.SUPER_CLUSTER, tls.files())))
                .toList();
    }

    private record PortTls(LinkProtocol protocol, String block, TlsSettings settings) {}

    private record RemoteTls(LinkProtocol protocol, OutboundTlsSettings files) {}
}
