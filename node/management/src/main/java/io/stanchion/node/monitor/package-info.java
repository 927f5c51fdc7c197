/**
 * The monitoring port: health, the pages of nats-server and nats-streaming-server, metrics for Prometheus, the admin
 * API and the web console. Start with {@code MonitorServer}. The pages read from the node through {@code NodeView}.
 */
@NullMarked
package io.stanchion.node.monitor;

import org.jspecify.annotations.NullMarked;
