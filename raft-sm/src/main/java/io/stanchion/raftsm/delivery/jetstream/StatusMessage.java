package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.GoDuration;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.PullRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A message that has only a header block. Clients compare the codes and texts.
 *
 * @param line the code and its text
 * @param headers complete lines
 * @param reply empty except in a flow control request
 */
public record StatusMessage(String line, String headers, String reply) {
    static final StatusMessage NO_MESSAGES = new StatusMessage("404 No Messages");
    static final StatusMessage REQUESTS_PENDING = new StatusMessage("408 Requests Pending");
    static final StatusMessage TIMEOUT = new StatusMessage("408 Request Timeout");
    static final StatusMessage PUSH_BASED = new StatusMessage("409 Consumer is push based");
    static final StatusMessage RESUMED = new StatusMessage("409 Leadership Change");
    static final StatusMessage OF_ANOTHER_USER = new StatusMessage("409 Durable Belongs To Another User");
    static final StatusMessage SHUTDOWN = new StatusMessage("409 Server Shutdown");
    static final StatusMessage DELETED = new StatusMessage("409 Consumer Deleted");
    static final StatusMessage TOO_MANY_WAITING = new StatusMessage("409 Exceeded MaxWaiting");
    static final StatusMessage TOO_LARGE = new StatusMessage("409 Message Size Exceeds MaxBytes");
    static final StatusMessage PIN_MISMATCH = new StatusMessage("423 Nats-Pin-Id mismatch");
    static final StatusMessage PIN_REVOKED = new StatusMessage("423 Nats-Wrong-Pin-Id");
    static final StatusMessage BATCH_COMPLETED = new StatusMessage("409 Batch Completed");

    private StatusMessage(String line) {
        this(line, "", "");
    }

    static StatusMessage heartbeat(long consumerSequence, long streamSequence) {
        return new StatusMessage("100 Idle Heartbeat")
                .with("Nats-Last-Consumer", consumerSequence)
                .with("Nats-Last-Stream", streamSequence);
    }

    static StatusMessage badRequest(String reason) {
        return new StatusMessage("400 Bad Request - " + reason);
    }

    static StatusMessage flowControl(String reply) {
        return new StatusMessage("100 FlowControl Request", "", reply);
    }

    /** Why a consumer with this configuration refuses a pull; null if it does not. */
    static @Nullable StatusMessage ofExceededLimit(PullRequest pull, ConsumerConfig config) {
        if (config.getMaxBatch() > 0 && pull.getBatch() > config.getMaxBatch()) {
            return new StatusMessage("409 Exceeded MaxRequestBatch of " + config.getMaxBatch());
        } else if (config.getMaxExpiresNanos() > 0 && pull.getExpiresNanos() > config.getMaxExpiresNanos()) {
            return new StatusMessage(
                    "409 Exceeded MaxRequestExpires of " + GoDuration.print(config.getMaxExpiresNanos()));
        } else if (config.getMaxBytes() > 0 && pull.getMaxBytes() > config.getMaxBytes()) {
            return new StatusMessage("409 Exceeded MaxRequestMaxBytes of " + config.getMaxBytes());
        }
        return null;
    }

    StatusMessage with(String name, Object value) {
        return new StatusMessage(line, headers + name + ": " + value + "\r\n", reply);
    }

    public byte[] toHeaderBlock() {
        return ("NATS/1.0 " + line + "\r\n" + headers + "\r\n").getBytes(StandardCharsets.UTF_8);
    }
}
