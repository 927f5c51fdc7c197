package io.stanchion.node.monitor;

/** A number of messages and their size, as nats-server reports them. */
public record Traffic(long msgs, long bytes) {}
