package io.stanchion.gateway.connection.status;

/**
 * One subscription of a client, for monitoring.
 *
 * @param account the account of the client
 * @param queueGroup empty if there is none
 * @param max number of messages after which the subscription ends; 0 for no limit
 */
public record ClientSubscriptionStatus(
        long connectionId, String account, String subject, String queueGroup, String sid, long messages, long max) {}
