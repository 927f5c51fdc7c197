/** Connects the JetStream services of a node to its replica and to the leader. */
@NullMarked
package io.stanchion.node.server.jetstream;

import org.jspecify.annotations.NullMarked;
