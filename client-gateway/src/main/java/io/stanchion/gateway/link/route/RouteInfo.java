package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.net.ClientAddresses;
import java.util.List;
import java.util.Optional;

/**
 * What this node keeps of the first INFO of a route.
 *
 * @param address {@code host:port} of the server's port for routes; empty if it has named none
 * @param needsLogin whether that port asks for a password
 * @param hasMessageOrigins whether messages can name the spoke cluster from which they come ({@code lnoc})
 * @param hasInterestOrigins whether each spoke cluster has interest of its own ({@code lnocu}). nats-server 2.9 names an origin too, but
 *     keeps one count for all origins, so its origin is only that of the first subscriber.
 * @param gatewayUrl empty unless the server is part of a super-cluster
 */
record RouteInfo(
        String serverId,
        String serverName,
        String address,
        boolean needsLogin,
        boolean hasMessageOrigins,
        boolean hasInterestOrigins,
        ClientAddresses clients,
        List<String> leafUrls,
        String gatewayUrl) {
    /** The field in which a node names its Raft group. Other servers ignore it, and drop it from their gossip. */
    static final String CLUSTER_IDENTITY = "stanchion_cluster";

    /** The addresses of all servers must fit into the INFO for clients. */
    private static final int URLS_MAX = 16;

    private static final int NAME_LENGTH_MAX = 200;

    /** The longest host name, and a port. */
    private static final int ADDRESS_LENGTH_MAX = 260;

    /** @param remoteIp of the socket */
    static RouteInfo read(LinkJson info, String remoteIp) {
        String seen = (remoteIp.contains(":") ? "[" + remoteIp + "]" : remoteIp) + ":" + info.number("port");
        return new RouteInfo(
                info.text("server_id"),
                LinkIdentity.printable(info.text("server_name")),
                parse(info.has("ip") ? info.text("ip") : seen).orElse(""),
                info.flag("auth_required"),
                info.flag("lnoc"),
                info.flag("lnoc") && info.flag("lnocu"),
                info.flag("ldm") ? ClientAddresses.NONE : clientsIn(info),
                addresses(info.texts("leafnode_urls")),
                parse(info.text("gateway_url")).orElse(""));
    }

    private static ClientAddresses clientsIn(LinkJson info) {
        return new ClientAddresses(addresses(info.texts("connect_urls")), addresses(info.texts("ws_connect_urls")));
    }

    /** Whether the text can be the ID of a server or the name of a cluster. */
    static boolean isName(String text) {
        return !text.isEmpty()
                && text.length() <= NAME_LENGTH_MAX
                && text.chars().allMatch(c -> c > ' ');
    }

    /** Drops what is no address, and what exceeds the limit. */
    static List<String> addresses(List<String> urls) {
        return urls.stream().flatMap(url -> parse(url).stream()).limit(URLS_MAX).toList();
    }

    /** The {@code host:port} of a URL. */
    static Optional<String> parse(String url) {
        return url.length() > ADDRESS_LENGTH_MAX
                ? Optional.empty()
                : LinkUrl.parse(url, RouteConfig.DEFAULT_PORT).map(LinkUrl::address);
    }

    static LinkJson withCluster(LinkJson json, ClusterName name) {
        return json.put("cluster", name.text()).putIfSet("cluster_dynamic", name.isDynamic());
    }

    static ClusterName clusterIn(LinkJson json) {
        return new ClusterName(json.text("cluster"), json.flag("cluster_dynamic"));
    }

    static String urlOf(String address) {
        return "nats-route://" + address + "/";
    }

    /** Asks another server to dial this one. Host and port let it recognize a server that it has configured, and dials anyway. */
    LinkJson toGossip(ClusterName cluster) {
        LinkUrl url = LinkUrl.parse(address, RouteConfig.DEFAULT_PORT).orElseThrow();
        return withCluster(new LinkJson(), cluster)
                .put("server_id", serverId)
                .put("server_name", serverName)
                .put("host", url.host())
                .put("port", url.port())
                .put("ip", urlOf(address))
                .putIfSet("auth_required", needsLogin);
    }
}
