package io.stanchion.raftsm.delivery.state;

/** The maximum number of deliveries of a message that a consumer does not acknowledge. */
@FunctionalInterface
public interface DeliveryLimit {
    /** Every message is redelivered until it is acknowledged. */
    DeliveryLimit NONE = (channel, durableName, queueGroup) -> 0;

    /**
     * 0 is unlimited.
     *
     * @param durableName empty if the consumer is not durable
     * @param queueGroup empty for a plain subscription
     */
    int deliveriesMax(String channel, String durableName, String queueGroup);

    /** The target for the dead letters of a JetStream consumer whose metadata names none; empty if there is none. */
    default String deadLetterTarget(String account, String stream, String consumer) {
        return "";
    }
}
