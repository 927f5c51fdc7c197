/** Connects the links to other NATS servers to the life cycle of a node. */
@NullMarked
package io.stanchion.node.server.link;

import org.jspecify.annotations.NullMarked;
