package io.stanchion.gateway.service;

import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.function.Consumer;

/**
 * The path to the leader for requests that do not go through the log. Thread-safe; no call blocks.
 *
 * <p>The leader receives the requests of one thread in order, and after the subscriptions that the thread has made before. Without a leader,
 * a request waits for some seconds. Queries and acks are sent again to the next leader; a pull is not.
 */
public interface LeaderRpcClient {
    /** @param onReply called once, on any thread, possibly before this method returns; must not block */
    void call(LeaderRequest request, Consumer<LeaderReply> onReply);
}
