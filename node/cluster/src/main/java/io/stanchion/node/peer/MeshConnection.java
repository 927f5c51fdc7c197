package io.stanchion.node.peer;

import io.stanchion.gateway.core.router.NextHop;

/** The two streams between this node and a peer. No frame is lost between two moments at which the connections are equal. */
public record MeshConnection(NextHop.Path outgoing, Object incoming) {}
