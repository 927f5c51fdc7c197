/** Plain NATS: subject mappings, message tracing, service latency and WebSockets. */
@NullMarked
package io.stanchion.systemtests.core;

import org.jspecify.annotations.NullMarked;
