/** Random JetStream histories, with nats-server as the oracle. */
@NullMarked
package io.stanchion.systemtests.history;

import org.jspecify.annotations.NullMarked;
