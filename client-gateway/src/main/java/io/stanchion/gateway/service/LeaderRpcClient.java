package io.stanchion.gateway.service;

import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The path to the leader for requests that do not go through the log. Thread-safe; no call blocks.
 *
 * <p>The leader receives the requests of one thread in order, and after the subscriptions that the thread has made before. Without a leader,
 * a request waits for some seconds. Queries and acks are sent again to the next leader; a pull is not. A query has no timeout while a leader
 * works on it.
 */
public interface LeaderRpcClient {
    /** The reply if no leader has responded in time. It is created on this node, and only its identity differs from a failure on the leader. */
    LeaderReply TIMED_OUT =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.UNAVAILABLE).build();

    @SuppressWarnings("ReferenceEquality") // see TIMED_OUT
    static boolean isTimeout(LeaderReply reply) {
        return reply == TIMED_OUT;
    }

    /**
     * @param isAwaited whether the caller still waits. It is polled on any thread while the leader works long on a query, and must not block
     * @param onReply called once, on any thread, possibly before this method returns; must not block
     */
    void call(LeaderRequest request, BooleanSupplier isAwaited, Consumer<LeaderReply> onReply);

    /** For a request that is no query, or whose caller always waits. */
    default void call(LeaderRequest request, Consumer<LeaderReply> onReply) {
        call(request, () -> true, onReply);
    }
}
