package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import org.jspecify.annotations.Nullable;

/** Receives the changes of the summed interest that this node announces on one link. */
@FunctionalInterface
public interface LinkInterestListener {
    /**
     * Called in order, on the thread that changed the interest, with the router's lock held. It must only enqueue: it may neither block
     * nor call the router.
     *
     * @param spokeCluster empty, unless the link has asked for one sum for each spoke cluster
     * @param weight the number of members of a queue group, or 1 for plain subscriptions; 0 withdraws. For another cluster at most 1.
     */
    void onInterest(Subject pattern, @Nullable Subject queueGroup, String spokeCluster, int weight);
}
