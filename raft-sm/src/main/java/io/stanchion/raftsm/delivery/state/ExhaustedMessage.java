package io.stanchion.raftsm.delivery.state;

import org.jspecify.annotations.Nullable;

/**
 * A message that a consumer has not acknowledged, although it was delivered as often as allowed.
 *
 * @param subscription of the member that had it last
 * @param deliveries how often it was certainly sent
 * @param stream null for a consumer of NATS Streaming
 */
public record ExhaustedMessage(
        long consumer,
        String durableName,
        String queueGroup,
        long subscription,
        long channelId,
        String channel,
        long sequence,
        int deliveries,
        @Nullable OfStream stream) {
    /**
     * What the dead letter of a JetStream consumer needs besides.
     *
     * @param defaultSubject of a message that has none
     * @param target the subject of the letter
     * @param detail the text that followed {@code +TERM}; may be empty
     * @param problem why the last attempt has failed; empty unless this is a retry
     */
    public record OfStream(
            String account,
            String name,
            String defaultSubject,
            String target,
            boolean isTerminated,
            String detail,
            String problem) {}
}
