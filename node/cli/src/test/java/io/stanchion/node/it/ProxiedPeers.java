package io.stanchion.node.it;

import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Proxies at the addresses under which the nodes know each other. The nodes listen behind them, on another loopback address. */
final class ProxiedPeers implements AutoCloseable {
    private static final String BEHIND = "127.0.0.2";

    /** A setting that the cluster must have. */
    static final String LISTEN = "listen: \"" + BEHIND + "\"";

    private final Map<TestNode, List<TcpProxy>> proxies = new HashMap<>();

    ProxiedPeers(TestCluster cluster) throws IOException {
        for (TestNode node : cluster.nodes()) {
            proxies.put(node, List.of(proxy(node.peerPort()), proxy(node.peerPort() + 1)));
        }
    }

    private static TcpProxy proxy(int port) throws IOException {
        return TcpProxy.between(port, new InetSocketAddress(BEHIND, port));
    }

    /** The node learns nothing from the log any more, and does not answer the leader. Its own proposals still arrive. */
    void cutOff(TestNode node) {
        proxies.get(node).forEach(TcpProxy::stall);
    }

    void healAll() {
        proxies.values().forEach(ofNode -> ofNode.forEach(TcpProxy::heal));
    }

    @Override
    public void close() throws IOException {
        for (List<TcpProxy> ofNode : proxies.values()) {
            for (TcpProxy proxy : ofNode) {
                proxy.close();
            }
        }
    }
}
