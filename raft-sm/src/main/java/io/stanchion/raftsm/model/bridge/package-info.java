/** Shows the channels and durables of NATS Streaming to JetStream, and parts of streams to NATS Streaming. */
@NullMarked
package io.stanchion.raftsm.model.bridge;

import org.jspecify.annotations.NullMarked;
