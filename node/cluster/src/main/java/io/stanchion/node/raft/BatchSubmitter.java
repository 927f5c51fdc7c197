package io.stanchion.node.raft;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.BatchReply;
import java.util.concurrent.CompletableFuture;

/** Submits batches to the leader. */
public interface BatchSubmitter {
    /**
     * Submits one batch; batches submitted by one thread reach the same leader in that order.
     *
     * @param batch a serialized Batch without a time
     * @return completes with an answer, never exceptionally; must not block longer than it takes to append
     */
    CompletableFuture<Answer> submit(ByteString batch);

    /** Whether a leader is known at present. Any thread. */
    boolean knowsLeader();

    /** The result of one attempt. */
    sealed interface Answer {
        /** The machine has applied the batch, now or in an earlier attempt. */
        record Applied(BatchReply reply) implements Answer {}

        /** The leader does not take these bytes into the log, and no other leader would. */
        record Rejected(String reason) implements Answer {}

        /** The result is unknown. Submit the batch again: the machine applies it only once. */
        record Unavailable(String reason) implements Answer {}
    }
}
