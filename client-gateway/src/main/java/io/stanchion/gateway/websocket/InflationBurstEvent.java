package io.stanchion.gateway.websocket;

/** A socket event: a small compressed input has inflated to a large one, so reading should pause briefly. */
public enum InflationBurstEvent {
    INSTANCE
}
