package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.net.ClientAddresses;
import java.util.Set;

/**
 * Writes the INFO and CONNECT of this node. Other servers take the missing fields for pools and compression as a wish for one plain
 * connection.
 *
 * @param port the bound port for routes
 */
record RouteHandshake(LinkContext context, LoadedRouteConfig settings, int port, boolean isLameDuck) {

    RouteHandshake with(LoadedRouteConfig changed) {
        return new RouteHandshake(context, changed, port, isLameDuck);
    }

    RouteHandshake asLameDuck() {
        return new RouteHandshake(context, settings, port, true);
    }

    /** On a route, {@code name} is the ID of the server. */
    LinkJson connect(LinkUrl url) {
        return RouteInfo.withCluster(new LinkJson(), context.presentName())
                .put("verbose", false)
                .put("pedantic", false)
                .put("echo", true)
                .putCredentials(url.credentials())
                .put("tls_required", settings.tls() != null)
                .put("name", context.serverId())
                .put("headers", true)
                .put("lnoc", true)
                .put("lnocu", true);
    }

    LinkJson info(ClusterName name) {
        RouteConfig config = settings.config();
        ClientAddresses clients = config.noAdvertise() || isLameDuck
                ? ClientAddresses.NONE
                : context.server().addresses();
        return withAddress(RouteInfo.withCluster(context.newInfo(), name))
                .put(RouteInfo.CLUSTER_IDENTITY, context.clusterIdentity())
                .put("lnoc", true)
                .put("lnocu", true)
                .putIfSet("auth_required", !config.user().isEmpty())
                .putIfSet("tls_required", settings.tls() != null)
                .putIfSet("tls_verify", settings.tls() != null)
                .putIfSet("ldm", isLameDuck)
                .putIfSet("connect_urls", clients.nats())
                .putIfSet("ws_connect_urls", clients.webSocket())
                .putIfSet("leafnode_urls", own(Topic.LEAF_URL).stream().limit(1).toList())
                .putIfSet(
                        "gateway_url",
                        own(Topic.GATEWAY_URL).stream().findFirst().orElse(""))
                .putRules("import", config.imports())
                .putRules("export", config.exports());
    }

    /** Without {@code ip}, the peer gossips the address from which it sees this node. */
    private LinkJson withAddress(LinkJson info) {
        return LinkUrl.parse(settings.config().advertise(), port)
                .map(url ->
                        info.put("host", url.host()).put("port", url.port()).put("ip", RouteInfo.urlOf(url.address())))
                .orElseGet(() -> info.put("host", settings.config().host()).put("port", port));
    }

    private Set<String> own(Topic topic) {
        return context.facts().own().getOrDefault(topic, Set.of());
    }
}
