package io.stanchion.node.it;

import static io.stanchion.node.it.LinkedCluster.listen;
import static io.stanchion.node.it.LinkedCluster.urls;

import io.stanchion.node.it.LinkedCluster.Kind;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The link settings of a real server and of three nodes, with a proxy in each link. Each node has its own URL for the server. */
final class ProxiedLinks implements AutoCloseable {
    static final int NODES = 3;

    private final Kind kind;
    private final int serverPort = LoopbackPorts.free(1);

    /** Route peers advertise it, so that no server finds a way around a proxy. */
    private final int closedPort = LoopbackPorts.free(1);

    private final List<Integer> nodePorts = LinkedCluster.freePorts(NODES);
    private final List<TcpProxy> toServer = new ArrayList<>();
    private final List<TcpProxy> toNodes = new ArrayList<>();

    ProxiedLinks(Kind kind) throws IOException {
        this.kind = kind;
        for (int port : nodePorts) {
            toServer.add(TcpProxy.to(serverPort));
            toNodes.add(TcpProxy.to(port));
        }
    }

    String ofServer() {
        String nodes = urls(toNodes.stream().map(TcpProxy::port).toList());
        return switch (kind) {
            case HUB -> "leafnodes { remotes: [{ urls: %s }] }%n".formatted(nodes);
            case SPOKE -> "leafnodes { %s }%n".formatted(listen(serverPort));
            case SUPER_CLUSTER ->
                "gateway { name: far, %s, %s, gateways: [{ name: near, urls: %s }] }%n"
                        .formatted(listen(serverPort), advertise(toServer.get(0).port()), nodes);
            case ROUTE -> "cluster { name: near, %s, %s }%n".formatted(listen(serverPort), advertise(closedPort));
        };
    }

    String ofNode(int index) {
        String server = urls(List.of(toServer.get(index).port()));
        String listen = listen(nodePorts.get(index));
        return switch (kind) {
            case HUB -> "leafnodes { %s, no_advertise: true }%n".formatted(listen);
            case SPOKE -> "leafnodes { remotes: [{ urls: %s, ignore_discovered_servers: true }] }%n".formatted(server);
            case SUPER_CLUSTER ->
                "gateway { name: near, %s, %s, gateways: [{ name: far, urls: %s }] }%n"
                        .formatted(listen, advertise(toNodes.get(index).port()), server);
            case ROUTE ->
                "cluster { name: near, nats_routes: true, %s, %s, routes: %s }%n"
                        .formatted(listen, advertise(closedPort), server);
        };
    }

    private static String advertise(int port) {
        return "advertise: \"127.0.0.1:" + port + "\"";
    }

    /** The proxy through which the requests of the real server's clients reach a node. */
    TcpProxy ofRequestsTo(int index) {
        return (kind.hasServingNode() ? toServer : toNodes).get(index);
    }

    /** Ends the links of one node. */
    void cut(int index) {
        toServer.get(index).cut();
        toNodes.get(index).cut();
    }

    void cutAll() {
        for (int index = 0; index < NODES; index++) {
            cut(index);
        }
    }

    void healAll() {
        toServer.forEach(TcpProxy::heal);
        toNodes.forEach(TcpProxy::heal);
    }

    @Override
    public void close() throws IOException {
        for (int index = 0; index < NODES; index++) {
            toServer.get(index).close();
            toNodes.get(index).close();
        }
    }
}
