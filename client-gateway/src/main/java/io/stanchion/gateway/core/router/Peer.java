package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.forwarding.NextHop;

/** Another node of this cluster, as the router sees it. */
public interface Peer extends NextHop {
    String nodeId();
}
