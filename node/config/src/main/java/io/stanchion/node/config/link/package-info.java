/** The settings of links to other NATS servers: the blocks {@code leafnodes} and {@code gateway}, and {@code cluster} with routes. */
@NullMarked
package io.stanchion.node.config.link;

import org.jspecify.annotations.NullMarked;
