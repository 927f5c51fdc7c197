package io.stanchion.node.delivery;

import io.stanchion.proto.peer.PrefetchFrame;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The gateways of all nodes. Each keeps the acks of its clients until the log has them, and may hold the next messages of its subscribers
 * in a {@link io.stanchion.raftsm.delivery.PrefetchBuffer}. Calls return at once.
 */
interface DeliveryGateways {
    /**
     * Requests the acks that may be uncommitted. They arrive through {@link LeaderTermLifecycle#onAcks}.
     *
     * @param term of the leader that asks
     * @return the node IDs of the gateways that will answer
     */
    Set<String> ask(long term);

    /** Like {@link #ask}. Each of the other gateways answers with this number when it has passed on all earlier deliveries. */
    Set<String> sendBarrier(long number);

    /** The node ID of the gateway where a subscriber listens; null if that gateway cannot prefetch for it. */
    @Nullable
    String prefetchNode(Prefetcher.Target target);

    /** Updates the prefetch buffer of a subscriber. */
    void sendPrefetch(String nodeId, PrefetchFrame frame);
}
