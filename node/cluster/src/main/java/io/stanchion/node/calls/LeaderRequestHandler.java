package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.raftsm.store.WaitingReader;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a leader does with the requests of gateways. Thread-safe. */
public interface LeaderRequestHandler {
    /** Takes acks, a pull, or an answer to flow control. Does not block. Returns false if this node does not lead. */
    boolean onConsumerRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply);

    /** Runs the task when the prefetch buffers have given up what was deleted from a stream. Does not block. Returns false if this node does not lead. */
    boolean afterRecalls(String account, String stream, Runnable task);

    /**
     * Begins a query, after leadership has been confirmed. Does not block. Returns false if this node does not lead.
     *
     * @param isAwaited thread-safe. Once it is false, the query needs no reply
     * @param onReply for a query that is answered from memory
     * @param readLater otherwise; it causes a call of {@link #readIfCached} or {@link #read}
     */
    boolean onQuery(
            String account, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply, Runnable readLater);

    /** As {@link #read}, but it does not block, and takes only microseconds. Returns null if the query cannot be answered that way. */
    @Nullable
    QueryReply readIfCached(String account, Query query);

    /**
     * Answers a query. May block. A long query polls the condition, and throws a {@link java.util.concurrent.CancellationException} when it holds.
     *
     * @param fetching how long the query waits for offloaded messages
     */
    QueryReply read(String account, Query query, BooleanSupplier isInterrupted, WaitingReader.Policy fetching);
}
