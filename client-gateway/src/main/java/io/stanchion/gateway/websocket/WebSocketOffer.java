package io.stanchion.gateway.websocket;

/**
 * What this node asks for when it dials a WebSocket. The other server may decline each.
 *
 * @param noMasking whether to omit frame masking, which only protects old proxies
 */
public record WebSocketOffer(boolean compression, boolean noMasking) {
    public static final WebSocketOffer NONE = new WebSocketOffer(false, false);
}
