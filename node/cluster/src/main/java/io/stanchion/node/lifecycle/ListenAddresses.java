package io.stanchion.node.lifecycle;

import io.stanchion.gateway.link.wire.LinkProtocol;
import java.util.List;

/**
 * The addresses on which a node accepts clients and monitoring requests.
 *
 * @param clients {@code host:port} of the client port, for each address of this machine
 * @param monitors the same for the monitoring port
 * @param webSockets the same for the WebSocket port
 */
public record ListenAddresses(
        List<String> clients,
        List<String> monitors,
        boolean areMonitorsSecure,
        List<String> webSockets,
        boolean areWebSocketsSecure,
        List<LinkPort> links) {

    /** A port for other NATS servers. */
    public record LinkPort(LinkProtocol protocol, List<String> addresses, boolean isSecure) {}
}
