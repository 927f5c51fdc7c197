package io.stanchion.gateway.net;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where clients reach one or more nodes: {@code host:port}.
 *
 * @param nats for plain NATS connections
 * @param webSocket for WebSockets
 */
public record ClientAddresses(List<String> nats, List<String> webSocket) {
    /** For a node that clients should not connect to. */
    public static final ClientAddresses NONE = new ClientAddresses(List.of(), List.of());

    public ClientAddresses {
        nats = List.copyOf(nats);
        webSocket = List.copyOf(webSocket);
    }

    /** These addresses, followed by the others. */
    public ClientAddresses and(ClientAddresses others) {
        return new ClientAddresses(
                Stream.concat(nats.stream(), others.nats.stream()).toList(),
                Stream.concat(webSocket.stream(), others.webSocket.stream()).toList());
    }

    /** The addresses that a server with this configuration would advertise, except for ports that are chosen at the start. */
    public static ClientAddresses of(GatewayConfig config) throws IOException {
        WebSocketConfig web = config.webSocket();
        return new ClientAddresses(
                config.port() > 0 ? ClientUrls.of(config, config.port()) : List.of(),
                web.port() > 0 ? ClientUrls.of(web.host(), web.advertise(), web.port()) : List.of());
    }
}
