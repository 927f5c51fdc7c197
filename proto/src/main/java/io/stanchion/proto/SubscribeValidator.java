package io.stanchion.proto;

import io.stanchion.proto.command.Refusal;

/**
 * Validates the parts of a subscription request that do not depend on the cluster's state. The gateway checks them to
 * refuse at once, and the state machine checks them again, because only the state machine knows the settings in force.
 */
public final class SubscribeValidator {
    private static final int START_POSITION_MAX = 4;

    private SubscribeValidator() {}

    /**
     * Returns the first error, or {@code NONE}. The checks have the order of nats-streaming-server, on which clients
     * may rely.
     *
     * @param ackWaitSecs below 0: milliseconds
     * @param ackWaitMillis whether the settings allow milliseconds
     * @param startPosition raw pb.StartPosition
     */
    public static Refusal.Code firstError(
            String clientId, int ackWaitSecs, boolean ackWaitMillis, int maxInFlight, int startPosition) {
        if (clientId.isEmpty()) {
            return Refusal.Code.CLIENT_ID_MISSING;
        }
        if (ackWaitSecs == 0 || (ackWaitSecs < 0 && !ackWaitMillis)) {
            return Refusal.Code.INVALID_ACK_WAIT;
        }
        if (maxInFlight <= 0) {
            return Refusal.Code.INVALID_MAX_IN_FLIGHT;
        }
        boolean isPosition = startPosition >= 0 && startPosition <= START_POSITION_MAX;
        return isPosition ? Refusal.Code.NONE : Refusal.Code.INVALID_START_POSITION;
    }
}
