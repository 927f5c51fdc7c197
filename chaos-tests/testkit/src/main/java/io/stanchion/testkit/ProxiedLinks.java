package io.stanchion.testkit;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The link settings of a real server and of three nodes, with a proxy in each link. Each node has its own URL for the server. No side advertises
 * an address that leads around a proxy. Thread-safe.
 */
public final class ProxiedLinks implements AutoCloseable {
    public static final int NODES = 3;

    private final LinkKind kind;
    private final String options;
    private final int serverPort = LoopbackPorts.free(1);
    private final int firstNodePort = LoopbackPorts.free(NODES);

    /** Advertised where a side must advertise an address, and no proxy fits. */
    private final int closedPort = LoopbackPorts.free(1);

    private final List<TcpProxy> toServer = new ArrayList<>();
    private final List<TcpProxy> toNodes = new ArrayList<>();

    public ProxiedLinks(LinkKind kind) throws IOException {
        this(kind, "");
    }

    /** @param options further settings of the link, for both sides */
    public ProxiedLinks(LinkKind kind, String options) throws IOException {
        this.kind = kind;
        this.options = options;
        for (int index = 0; index < NODES; index++) {
            toServer.add(TcpProxy.to(serverPort));
            toNodes.add(TcpProxy.to(firstNodePort + index));
        }
    }

    public String ofServer() {
        String nodes = urls(toNodes.stream().map(TcpProxy::port).toList());
        return kind.ofServer(listener(serverPort, closedPort), nodes, options);
    }

    public String ofNode(int index) {
        int advertised = kind == LinkKind.SUPER_CLUSTER ? toNodes.get(index).port() : closedPort;
        // A hub of version 2.9 tells its own address in spite of no_advertise.
        String server = urls(List.of(toServer.get(index).port()))
                + (kind == LinkKind.SPOKE ? ", ignore_discovered_servers: true" : "");
        return kind.ofNode(listener(firstNodePort + index, advertised), server, options);
    }

    private String listener(int port, int advertised) {
        boolean isLeaf = kind == LinkKind.HUB || kind == LinkKind.SPOKE;
        return listen(port) + (isLeaf ? ", no_advertise: true" : ", advertise: \"127.0.0.1:" + advertised + "\"");
    }

    /** The proxy through which the requests of the real server's clients reach a node. */
    public TcpProxy ofRequestsTo(int index) {
        return (kind.hasServingNode() ? toServer : toNodes).get(index);
    }

    /** Ends the links of one node, and refuses new ones. */
    public void cut(int index) {
        toServer.get(index).cut();
        toNodes.get(index).cut();
    }

    public void cutAll() {
        for (int index = 0; index < NODES; index++) {
            cut(index);
        }
    }

    /** Holds back all bytes on the links of one node. */
    public void stall(int index) {
        toServer.get(index).stall();
        toNodes.get(index).stall();
    }

    public void healAll() {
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
