package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.supercluster.RemoteClusterConfig;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The list {@code gateway.gateways}. */
final class RemoteClustersType extends NestedType<List<RemoteClusterConfig>> {
    private static final UrlsType URLS = new UrlsType(SuperClusterConfig.DEFAULT_PORT);

    RemoteClustersType() {
        super("a list like [{ name: west, url: \"nats://host:7222\" }]");
    }

    @Override
    public List<RemoteClusterConfig> read(ConfigValue value, List<Fault> faults) {
        List<RemoteClusterConfig> clusters = new ArrayList<>();
        for (ConfigValue element : blocks(value, faults)) {
            BlockReader block = new BlockReader(element, faults);
            String name = block.takeTextOr("name", "");
            if (name.isEmpty()) {
                block.fault("name: is missing; add the name of the other cluster");
            } else if (clusters.stream().anyMatch(other -> other.name().equals(name))) {
                block.fault("the cluster " + name + " is listed twice; put all its addresses into one list urls");
            }
            List<LinkUrl> urls = URLS.takeFrom(block);
            RemoteTls tls = RemoteTls.takeFrom(block, "gateway.gateways", faults);
            if (tls != null && tls.ocspPeer().isOn()) {
                block.warn(
                        element,
                        "ocsp_peer: no effect here: the setting ocsp decides whether servers check each other");
            }
            block.finish();
            clusters.add(new RemoteClusterConfig(
                    name,
                    urls,
                    tls == null
                            ? null
                            : new RemoteClusterConfig.Tls(
                                    tls.files(), tls.timeout().toMillis())));
        }
        return List.copyOf(clusters);
    }

    @Override
    public String show(List<RemoteClusterConfig> value) {
        return value.isEmpty()
                ? ""
                : value.stream().map(RemoteClustersType::show).toList().toString();
    }

    private static String show(RemoteClusterConfig cluster) {
        RemoteClusterConfig.Tls tls = cluster.tls();
        RemoteTls shown = tls == null
                ? null
                : new RemoteTls(tls.files(), Duration.ofMillis(tls.timeoutMillis()), false, OcspPeerSettings.OFF);
        return new Shown()
                .text("name", cluster.name())
                .add("urls", URLS.show(cluster.urls()))
                .add("tls", RemoteTls.show(shown))
                .toString();
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
