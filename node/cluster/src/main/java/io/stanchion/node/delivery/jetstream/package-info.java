/** The leader's side of JetStream consumers: it gives them turns, reads their messages, and sends pages and statuses. */
@NullMarked
package io.stanchion.node.delivery.jetstream;

import org.jspecify.annotations.NullMarked;
