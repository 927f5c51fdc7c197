/**
 * Routes: links to other NATS servers of the same cluster, for all accounts. {@link io.stanchion.gateway.link.route.RouteLinkService} is the entry.
 * The nodes of one Raft group have no routes between them, because their mesh does the same.
 */
@NullMarked
package io.stanchion.gateway.link.route;

import org.jspecify.annotations.NullMarked;
