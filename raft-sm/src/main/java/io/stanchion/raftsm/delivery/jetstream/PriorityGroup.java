package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.PriorityPolicy;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The priority policy of a pull consumer: which of its waiting requests may get the next message. As in nats-server, all group names of a
 * consumer share one pin, and a new leader begins without a pin. Owned by the leader's thread.
 */
final class PriorityGroup {
    /** The rank of a request that must not get the message. */
    static final int STANDBY = Integer.MAX_VALUE;

    private static final int PRIORITY_MAX = 9;
    private static final int PIN_ID_LENGTH = 22;

    private final ConsumerAdvisories advisories;
    private final Load load;
    private final long term;
    private ConsumerConfig config;

    /** Empty while no client is pinned. */
    private String pinId = "";

    private String pinnedGroup = "";
    private long pinnedNanos;
    private long renewedNanos;

    /** What the thresholds of the policy overflow are compared with. */
    interface Load {
        /** The next message and the undelivered ones after it; {@code Long.MAX_VALUE} until they are counted. */
        long backlog();

        long unacknowledged();
    }

    PriorityGroup(ConsumerConfig config, ConsumerAdvisories advisories, Load load, long term) {
        this.config = config;
        this.advisories = advisories;
        this.load = load;
        this.term = term;
    }

    /** Why a consumer with this configuration refuses the priority fields of a request; null if it does not. */
    static @Nullable StatusMessage refusalOf(PullRequest pull, ConsumerConfig config) {
        PriorityPolicy policy = config.getPriorityPolicy();
        if ((pull.getMinPending() != 0 || pull.getMinAckPending() != 0) && policy != PriorityPolicy.PRIORITY_OVERFLOW) {
            return StatusMessage.badRequest("Not a Overflow Priority consumer");
        } else if (!pull.getPinId().isEmpty() && policy != PriorityPolicy.PRIORITY_PINNED_CLIENT) {
            return StatusMessage.badRequest("Not a Pinned Client Priority consumer");
        } else if (pull.getPriority() < 0 || pull.getPriority() > PRIORITY_MAX) {
            return StatusMessage.badRequest("Priority must be between 0 and " + PRIORITY_MAX);
        } else if (policy == PriorityPolicy.PRIORITY_NONE
                || pull.getPlain()
                || config.getPriorityGroupsList().contains(pull.getGroup())) {
            return null;
        }
        return StatusMessage.badRequest(
                pull.getGroup().isEmpty() ? "Priority Group missing" : "Invalid Priority Group");
    }

    void configure(ConsumerConfig changed) {
        config = changed;
        if (!pinId.isEmpty() && !(isPinning() && config.getPriorityGroupsList().contains(pinnedGroup))) {
            unpin(pinnedGroup, "admin");
        }
    }

    private boolean isPinning() {
        return config.getPriorityPolicy() == PriorityPolicy.PRIORITY_PINNED_CLIENT;
    }

    long backlog() {
        return load.backlog();
    }

    /**
     * The request with the lowest rank gets the next message.
     *
     * @param heldPin the pin that the request has named or received; empty for none
     */
    int rank(PullRequest pull, String heldPin, long backlog) {
        return switch (config.getPriorityPolicy()) {
            case PRIORITY_OVERFLOW ->
                (pull.getMinPending() <= 0 && pull.getMinAckPending() <= 0)
                                || overflows(pull.getMinPending(), pull.getMinAckPending(), backlog)
                        ? 0
                        : STANDBY;
            case PRIORITY_PINNED_CLIENT -> heldPin.equals(pinId) ? 0 : STANDBY;
            case PRIORITY_PRIORITIZED -> pull.getPlain() ? PRIORITY_MAX + 1 : (int) pull.getPriority();
            default -> 0;
        };
    }

    /** Whether one of the thresholds is set and reached. */
    boolean overflows(long minPending, long minAckPending, long backlog) {
        return config.getPriorityPolicy() == PriorityPolicy.PRIORITY_OVERFLOW
                && ((minPending > 0 && backlog >= minPending)
                        || (minAckPending > 0 && load.unacknowledged() >= minAckPending));
    }

    // The pin

    boolean isRevoked(String heldPin) {
        return !heldPin.isEmpty() && !heldPin.equals(pinId);
    }

    /** A request of the pinned client renews the pin. Returns false if the request names another pin than the present one. */
    boolean tryAdmit(PullRequest pull, long nowNanos) {
        renewedNanos = pull.getPinId().equals(pinId) ? nowNanos : renewedNanos;
        return pinId.isEmpty() || !isRevoked(pull.getPinId());
    }

    /** This request gets a message, which pins its client if the policy needs a pin. Returns the pin; empty for none. */
    String pin(PullRequest pull, long nowNanos) {
        if (pinId.isEmpty() && isPinning() && !pull.getGroup().isEmpty()) {
            // The ID must be unique, but is no secret: the information about the consumer shows it.
            pinnedNanos = Math.max(nowNanos, pinnedNanos + 1);
            String digits = HexFormat.of().toHexDigits(term) + HexFormat.of().toHexDigits(pinnedNanos);
            pinId = digits.substring(digits.length() - PIN_ID_LENGTH);
            pinnedGroup = pull.getGroup();
            renewedNanos = nowNanos;
            advisories.onPinned(pinnedGroup, pinId);
        }
        return pinId;
    }

    void unpin(String group, String reason) {
        pinId = "";
        advisories.onUnpinned(group, reason);
    }

    long pinExpiresNanos() {
        return pinId.isEmpty()
                ? Long.MAX_VALUE
                : renewedNanos + JetStreamMemberState.duration(config.getPriorityTimeoutNanos());
    }

    void expirePin(long nowNanos) {
        if (nowNanos >= pinExpiresNanos()) {
            unpin(pinnedGroup, "timeout");
        }
    }

    void takePinOf(PriorityGroup former) {
        pinId = former.pinId;
        pinnedGroup = former.pinnedGroup;
        pinnedNanos = former.pinnedNanos;
        renewedNanos = former.renewedNanos;
    }

    void addTo(ConsumerInfo.Builder info) {
        info.setPinId(pinId).setPinnedNanos(pinId.isEmpty() ? 0 : pinnedNanos);
    }
}
