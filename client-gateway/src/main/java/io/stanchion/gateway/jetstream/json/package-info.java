/** The JSON of the JetStream API, and its translation to and from protobuf. Thread-safe. */
@NullMarked
package io.stanchion.gateway.jetstream.json;

import org.jspecify.annotations.NullMarked;
