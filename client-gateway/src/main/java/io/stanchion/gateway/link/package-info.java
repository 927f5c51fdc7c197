/**
 * Links to other NATS servers: what leaf nodes, super-clusters and routes have in common ({@code Link}), and which
 * links reach the services of this node ({@code LinkServingCoordinator}).
 */
@NullMarked
package io.stanchion.gateway.link;

import org.jspecify.annotations.NullMarked;
