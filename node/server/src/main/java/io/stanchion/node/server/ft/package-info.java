/** Fault tolerance on a shared store: the wait of a standby for the lock, and the probe for a second active server. */
@NullMarked
package io.stanchion.node.server.ft;

import org.jspecify.annotations.NullMarked;
