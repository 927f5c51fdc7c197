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
public record Status(String line, String headers, String reply) {
    static final Status NO_MESSAGES = new Status("404 No Messages");
    static final Status REQUESTS_PENDING = new Status("408 Requests Pending");
    static final Status TIMEOUT = new Status("408 Request Timeout");
    static final Status PUSH_BASED = new Status("409 Consumer is push based");
    static final Status RESUMED = new Status("409 Leadership Change");
    static final Status OF_ANOTHER_USER = new Status("409 Durable Belongs To Another User");
    static final Status SHUTDOWN = new Status("409 Server Shutdown");
    static final Status DELETED = new Status("409 Consumer Deleted");
    static final Status TOO_MANY_WAITING = new Status("409 Exceeded MaxWaiting");
    static final Status TOO_LARGE = new Status("409 Message Size Exceeds MaxBytes");
    static final Status BATCH_COMPLETED = new Status("409 Batch Completed");

    private Status(String line) {
        this(line, "", "");
    }

    static Status heartbeat(long consumerSequence, long streamSequence) {
        return new Status("100 Idle Heartbeat")
                .with("Nats-Last-Consumer", consumerSequence)
                .with("Nats-Last-Stream", streamSequence);
    }

    static Status flowControl(String reply) {
        return new Status("100 FlowControl Request", "", reply);
    }

    /** Why a consumer with this configuration refuses a pull; null if it does not. */
    static @Nullable Status ofExceededLimit(PullRequest pull, ConsumerConfig config) {
        if (config.getMaxBatch() > 0 && pull.getBatch() > config.getMaxBatch()) {
            return new Status("409 Exceeded MaxRequestBatch of " + config.getMaxBatch());
        } else if (config.getMaxExpiresNanos() > 0 && pull.getExpiresNanos() > config.getMaxExpiresNanos()) {
            return new Status("409 Exceeded MaxRequestExpires of " + GoDuration.print(config.getMaxExpiresNanos()));
        } else if (config.getMaxBytes() > 0 && pull.getMaxBytes() > config.getMaxBytes()) {
            return new Status("409 Exceeded MaxRequestMaxBytes of " + config.getMaxBytes());
        }
        return null;
    }

    Status with(String name, Object value) {
        return new Status(line, headers + name + ": " + value + "\r\n", reply);
    }

    public byte[] toHeaderBlock() {
        return ("NATS/1.0 " + line + "\r\n" + headers + "\r\n").getBytes(StandardCharsets.UTF_8);
    }
}
