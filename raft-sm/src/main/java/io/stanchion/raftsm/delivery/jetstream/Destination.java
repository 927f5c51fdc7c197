package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AuthorizedRecipient;

/**
 * Where messages and statuses go: the reply subject of a pull, or the deliver subject of a push consumer.
 *
 * @param queueGroup whose members must listen; empty if any subscriber will do
 * @param connection see {@code PullRequest.connection}; 0 for a deliver subject
 */
public record Destination(
        String account, ByteString subject, String queueGroup, AuthorizedRecipient recipient, int connection) {
    /** Whether messages can be sent to a destination at this moment. */
    public enum Reach {
        ABSENT,
        CONGESTED,
        READY
    }
}
