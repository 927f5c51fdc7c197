/** Chooses the serving node for the links to hubs and route peers, and keeps the leader on a node that has those links. */
@NullMarked
package io.stanchion.node.cluster.link;

import org.jspecify.annotations.NullMarked;
