package io.stanchion.gateway.core.router;

/** Another node of this cluster, as the router sees it. */
public interface Peer extends NextHop {
    String nodeId();
}
