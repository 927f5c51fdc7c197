package io.stanchion.testkit;

import java.util.List;
import java.util.stream.Collectors;

/** What a cluster is to the {@link ReferenceServer} that it is linked to, and the smallest settings for that. */
public enum LinkKind {
    HUB("/leafz"),
    SPOKE("/leafz"),
    SUPER_CLUSTER("/gatewayz"),
    ROUTE("/routez");

    /** The monitoring page that lists the link, on both sides. */
    public final String page;

    LinkKind(String page) {
        this.page = page;
    }

    /** Whether the real server can send a request to all nodes, so that they choose a serving node. Otherwise it sends to one. */
    public boolean hasServingNode() {
        return this == SPOKE || this == ROUTE;
    }

    /** The settings of the real server. */
    public String ofServer(int port, List<Integer> nodePorts) {
        return ofServer(listen(port), urls(nodePorts), "");
    }

    /**
     * @param listener the settings of the link's port, if this side has one
     * @param options further settings in the same block
     */
    String ofServer(String listener, String nodeUrls, String options) {
        return switch (this) {
            case HUB -> block("leafnodes", "remotes: [{ urls: " + nodeUrls + " }]", options);
            case SPOKE -> block("leafnodes", listener, options);
            case SUPER_CLUSTER ->
                block("gateway", "name: far", listener, "gateways: [{ name: near, urls: " + nodeUrls + " }]", options);
            case ROUTE -> block("cluster", "name: near", listener, options);
        };
    }

    /** The settings of one node. */
    public String ofNode(int port, int serverPort) {
        return ofNode(listen(port), urls(List.of(serverPort)), "");
    }

    String ofNode(String listener, String serverUrls, String options) {
        return switch (this) {
            case HUB -> block("leafnodes", listener, options);
            case SPOKE -> block("leafnodes", "remotes: [{ urls: " + serverUrls + " }]", options);
            case SUPER_CLUSTER ->
                block(
                        "gateway",
                        "name: near",
                        listener,
                        "gateways: [{ name: far, urls: " + serverUrls + " }]",
                        options);
            case ROUTE ->
                block("cluster", "name: near", "nats_routes: true", listener, "routes: " + serverUrls, options);
        };
    }

    private static String block(String name, String... lines) {
        return name + " {\n" + String.join("\n", lines) + "\n}\n";
    }

    public static String listen(int port) {
        return "listen: \"127.0.0.1:" + port + "\"";
    }

    public static String urls(List<Integer> ports) {
        return ports.stream()
                .map(port -> "\"nats://127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
