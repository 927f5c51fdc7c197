package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.wire.LinkJson;
import java.util.List;

/** This cluster, as other clusters see it: its current settings, and the addresses of its nodes. Thread-safe. */
final class LocalCluster {
    private final LinkContext context;
    private final int port;
    private volatile LoadedSuperClusterConfig config;

    /** @param port the bound port */
    LocalCluster(LinkContext context, LoadedSuperClusterConfig config, int port) {
        this.context = context;
        this.config = config;
        this.port = port;
    }

    LoadedSuperClusterConfig config() {
        return config;
    }

    void reconfigure(LoadedSuperClusterConfig changed) {
        config = changed;
    }

    /** Of all nodes that accept links. */
    List<String> addresses() {
        return List.copyOf(context.facts().ofAll(NodeMetadata.Topic.GATEWAY_URL));
    }

    /** {@code gateway_nrp} stands for replies with a prefix, and {@code gateway_iom} for interest-only mode. */
    LinkJson newInfo(List<String> addresses) {
        LoadedSuperClusterConfig present = config;
        boolean hasTls = present.tls() != null;
        return context.newInfo()
                .put("host", present.config().host())
                .put("port", port)
                .putIfSet("auth_required", present.authenticator().hasUsers())
                .putIfSet("tls_required", hasTls)
                .putIfSet("tls_verify", hasTls)
                .put("gateway", present.name())
                .putIfSet("gateway_urls", addresses)
                .put("gateway_nrp", true)
                .put("gateway_iom", true);
    }
}
