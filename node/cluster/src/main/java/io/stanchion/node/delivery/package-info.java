/**
 * Delivery for NATS Streaming and JetStream. The leader sends messages, watches ack deadlines, proposes dead letters
 * and asks clients for heartbeats. Every node forwards acks and keeps prefetch buffers. Start with {@code LeaderTerm},
 * which exists only while this node leads.
 */
@NullMarked
package io.stanchion.node.delivery;

import org.jspecify.annotations.NullMarked;
