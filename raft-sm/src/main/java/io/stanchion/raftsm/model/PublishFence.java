package io.stanchion.raftsm.model;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the messages of a session in order when its client reconnects. Once a message from the new connection is stored, messages from older
 * connections are refused. They may still wait at a node that was cut off, or in a socket.
 *
 * @param connectedNanos when the newest connection with a stored message was accepted; 0 if there is none
 * @param instance the program that has published it. Some libraries name only their client ID in a publish, so a program whose session was
 *     replaced can still publish. It must not lock out its successor.
 * @param sinceNanos when its first message was stored, on the log's clock
 */
public record PublishFence(long connectedNanos, int instance, long sinceNanos) {
    /**
     * A fence expires, because a clock that was ahead makes later connections look old. By then gateways have refused
     * the publishes that waited, and client libraries have timed them out.
     */
    public static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** @param publisherConnectedNanos 0 if it is not known; such a message is never refused */
    public boolean refuses(long publisherConnectedNanos, int publisherInstance, long nowNanos) {
        return publisherConnectedNanos != 0
                && publisherConnectedNanos < connectedNanos
                && publisherInstance == instance
                && nowNanos - sinceNanos < TTL_NANOS;
    }
}
