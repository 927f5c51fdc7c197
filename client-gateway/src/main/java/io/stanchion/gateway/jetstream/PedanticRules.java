package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamSettings;

/**
 * Refuses a request with {@code pedantic} if the server would adjust its configuration, with the texts of nats-server. Tools such as
 * Terraform set that flag, because they would take an adjusted value for a change to undo. Plain defaults are no adjustment.
 */
final class PedanticRules {
    /** What a request for a stream has besides the configuration. */
    record StreamFields(boolean pedantic) {}

    private PedanticRules() {}

    /** Does nothing unless the request is pedantic. */
    static void checkStream(byte[] request, JetStreamSettings settings) throws ApiException {
        StreamFields fields = ApiJson.read(request, StreamFields.class);
        if (!fields.pedantic) {
            return;
        }
        StreamConfigJson config = ApiJson.read(request, StreamConfigJson.class);
        checkLimit("max_msgs", config.maxMsgs());
        checkLimit("max_msgs_per_subject", config.maxMsgsPerSubject());
        checkLimit("max_bytes", config.maxBytes());
        checkLimit("max_msg_size", config.maxMsgSize());
        checkLimit("max_consumers", config.maxConsumers());
        if (config.duplicateWindow() == 0
                && config.mirror() == null
                && config.sources().isEmpty()) {
            refuseIf(
                    shortensWindow(settings.getMaxDuplicateWindowNanos()),
                    "duplicate window limits are higher than current limits");
            refuseIf(shortensWindow(config.maxAge()), "duplicate window cannot be bigger than max age");
        }
        if (config.subjectDeleteMarkerTtl() > 0) {
            requireEnabled(config.allowMsgTtl(), "subject delete marker", "message TTLs");
            requireEnabled(config.allowRollupHdrs(), "subject delete marker", "roll-ups");
        }
        if (config.allowMsgSchedules()) {
            requireEnabled(config.allowRollupHdrs(), "message scheduling", "roll-ups");
        }
        StreamConfigJson.RepublishJson republish = config.republish();
        refuseIf(republish != null && republish.src().isEmpty(), "republish source can not be empty");
        refuseIf(
                StreamConfigValidator.republishesTransformed(StreamConfigJson.read(request)),
                "implicit republish based on subject transform");
    }

    private static boolean shortensWindow(long limitNanos) {
        return limitNanos > 0 && limitNanos < StreamConfigValidator.DUPLICATE_WINDOW_NANOS;
    }

    private static void requireEnabled(boolean isEnabled, String feature, String needed) throws ApiException {
        ApiException.refuseIf(
                !isEnabled, JetStreamError.INVALID_CONFIG, feature + " cannot be set if " + needed + " are disabled");
    }

    /** The state machine checks what depends on the stream. */
    static void checkConsumer(ConsumerConfigJson config, JetStreamSettings settings) throws ApiException {
        checkLimit("max_deliver", config.maxDeliver());
        checkNotNegative("max_waiting", config.maxWaiting());
        checkLimit("max_ack_pending", config.maxAckPending());
        checkNotNegative("max_batch", config.maxBatch());
        checkNotNegative("max_expires", config.maxExpires());
        checkNotNegative("max_bytes", config.maxBytes());
        checkNotNegative("idle_heartbeat", config.idleHeartbeat());
        checkNotNegative("inactive_threshold", config.inactiveThreshold());
        checkNotNegative("priority_timeout", config.priorityTimeout());
        if (config.ackPolicy().equals("flow_control")
                && !config.deliverSubject().isEmpty()) {
            ApiException.refuseIf(!config.flowControl(), JetStreamError.FLOW_ACKS_REQUIRE_FLOW_CONTROL);
            ApiException.refuseIf(
                    config.idleHeartbeat() != OriginApi.HEARTBEAT_NANOS,
                    JetStreamError.INVALID_CONFIG,
                    "flow control ack policy heartbeat needs to be 1s");
        }
        long ackWait = config.ackWait() == 0 ? ConsumerConfigValidator.ACK_WAIT_NANOS : config.ackWait();
        refuseIf(
                !config.backoff().isEmpty() && config.backoff().get(0) != ackWait,
                "first backoff value has to equal batch AckWait");
        refuseIf(
                config.deliverSubject().isEmpty() && config.maxBatch() == 0 && settings.getMaxRequestBatch() > 0,
                "max_request_batch must be set if it's JetStream limits are set");
    }

    private static void checkLimit(String field, long value) throws ApiException {
        refuseIf(value < -1, field + " must be set to -1");
    }

    private static void checkNotNegative(String field, long value) throws ApiException {
        refuseIf(value < 0, field + " must not be negative");
    }

    private static void refuseIf(boolean condition, String reason) throws ApiException {
        ApiException.refuseIf(condition, JetStreamError.PEDANTIC, reason);
    }
}
