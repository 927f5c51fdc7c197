package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.concurrent.TimeUnit;

/** Validates the fields of a stream for TTLs and schedules, and turns on what they depend on, with the texts of nats-server. */
final class StreamTimerRules {
    private StreamTimerRules() {}

    static void complete(StreamConfig.Builder config) throws ApiException {
        long markerTtl = config.getSubjectDeleteMarkerTtlNanos();
        invalidIf(markerTtl < 0, "subject delete marker TTL must not be negative");
        if (markerTtl > 0) {
            invalidIf(markerTtl < TimeUnit.SECONDS.toNanos(1), "subject delete marker TTL must be at least 1 second");
            invalidIf(config.hasMirror(), "subject delete markers forbidden on mirrors");
            config.setAllowMsgTtl(true).setAllowRollup(true).setDenyPurge(false);
        }
        if (config.getAllowMsgSchedules()) {
            invalidIf(
                    config.getDiscard() == StreamConfig.Discard.NEW && !config.getSealed(),
                    "message scheduling cannot use discard new");
            refuseIf(config.hasMirror(), JetStreamError.MIRROR_WITH_SCHEDULES);
            refuseIf(config.getSourcesCount() > 0, JetStreamError.SOURCE_WITH_SCHEDULES);
            config.setAllowRollup(true).setDenyPurge(false);
        }
    }

    private static void invalidIf(boolean condition, String reason) throws ApiException {
        refuseIf(condition, JetStreamError.INVALID_CONFIG, reason);
    }
}
