/** Links to other NATS servers: what leaf nodes, super-clusters and routes have in common. */
@NullMarked
package io.stanchion.gateway.link;

import org.jspecify.annotations.NullMarked;
