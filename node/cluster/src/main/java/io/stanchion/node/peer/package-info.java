/**
 * gRPC between the nodes: the server of the peer port, the mesh for interest and routed messages, single requests, and
 * the transfer of checkpoints and backups. This package makes no decisions. Start with {@code PeerServer} and
 * {@code PeerMesh}.
 */
@NullMarked
package io.stanchion.node.peer;

import org.jspecify.annotations.NullMarked;
