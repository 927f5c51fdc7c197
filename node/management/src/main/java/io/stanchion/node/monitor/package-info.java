/**
 * The monitoring port: health, the pages of nats-server and nats-streaming-server, and metrics for Prometheus. It only reads from the node,
 * through {@link io.stanchion.node.monitor.NodeView}.
 */
@NullMarked
package io.stanchion.node.monitor;

import org.jspecify.annotations.NullMarked;
