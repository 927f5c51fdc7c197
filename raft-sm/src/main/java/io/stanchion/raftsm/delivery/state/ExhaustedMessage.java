package io.stanchion.raftsm.delivery.state;

/**
 * A message that a consumer has not acknowledged, although it was delivered as often as allowed.
 *
 * @param subscription of the member that had it last
 * @param deliveries how often it was certainly sent
 */
public record ExhaustedMessage(
        long consumer,
        String durableName,
        String queueGroup,
        long subscription,
        long channelId,
        String channel,
        long sequence,
        int deliveries) {}
