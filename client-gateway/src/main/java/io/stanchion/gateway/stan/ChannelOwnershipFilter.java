package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import java.util.List;

/** Selects the requests that are meant for one streaming service. Several partitions with one cluster ID receive the same subjects. Thread-safe. */
public interface ChannelOwnershipFilter {
    /**
     * Subscribes to the publishes and acks of the own channels. The caller closes the results.
     *
     * @param connects opens the sessions that the owner learns of in another way than from their clients
     */
    List<SubscriptionHandle> subscribe(Subscriber publishes, Subscriber acks, Subscriber connects);

    /** Whether another partition may own the channel. Requests for it get no response, because the client takes the first response. */
    boolean isForeign(String channel);

    /**
     * Sends a refusal that other partitions may not share. It is delayed, so that a partition that accepts the request answers first.
     *
     * @param keptBytes the size of the request, which the refusal keeps in memory
     */
    void refuseAfterOthers(int keptBytes, Runnable refusal);

    /** Adapts a new ack inbox, so that {@link #subscribe} receives its acks. The last token stays the same. */
    String ackInbox(String plainInbox, String channel);
}
