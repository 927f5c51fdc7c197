/** What the gateway and the state machine must agree on when a channel of NATS Streaming is also a stream of JetStream. */
@NullMarked
package io.stanchion.proto.bridge;

import org.jspecify.annotations.NullMarked;
