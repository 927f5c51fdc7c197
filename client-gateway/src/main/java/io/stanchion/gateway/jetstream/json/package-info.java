/** The JSON of the JetStream API, and its translation to and from protobuf. Thread-safe. */
package io.stanchion.gateway.jetstream.json;
