package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.row.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event that this node must learn about its own replica, on followers too. The replicated state does not depend on it. */
public sealed interface ReplicaEvent {
    /** The machine was read from its database. */
    record Opened() implements ReplicaEvent {}

    /** The replicated settings have changed. */
    record Configured() implements ReplicaEvent {}

    /**
     * A stream was created, updated or deleted.
     *
     * @param config null if it was deleted
     */
    record StreamChanged(
            String account, String name, long id, @Nullable StreamConfig config) implements ReplicaEvent {}

    /** These streams may have something to copy from their mirror, their sources or their schedules. */
    record CopiesDue(String account, List<Long> streamIds) implements ReplicaEvent {}

    /** A consumer was created, deleted, paused or resumed. An effect would be lost before a term has begun, and after it has ended. */
    record AdvisoryDue(String account, Advisory advisory) implements ReplicaEvent {}

    /** A stream whose configuration has {@code republish} has stored these messages. */
    record MessagesToRepublish(String account, long streamId, StreamConfig config, List<Message> messages)
            implements ReplicaEvent {
        /**
         * @param previous the sequence of the message before it with the same subject; 0 if there is none
         * @param run its record with the length; a slice of the log entry
         */
        public record Message(long sequence, long timeNanos, long previous, ByteString run) {}
    }

    /**
     * This replica has applied the entry at which all replicas are compared.
     *
     * @param round log index of that entry
     * @param members the members whose majority decides
     * @param changes value of {@link DigestComparison#changes} at that entry
     */
    record DigestTaken(long round, List<String> members, Digest digest, long changes) implements ReplicaEvent {
        public DigestTaken {
            members = List.copyOf(members);
        }
    }

    /** The digest that a replica, possibly this one, has reported for that entry. */
    record DigestReported(long round, String nodeId, Digest digest) implements ReplicaEvent {}
}
