package io.stanchion.raftsm.store;

import io.stanchion.proto.jetstream.StreamConfig;

/**
 * A stream, as a replica knows it.
 *
 * @param id of its channel; never used for another stream
 */
public record StreamDescriptor(String account, long id, StreamConfig config) {}
