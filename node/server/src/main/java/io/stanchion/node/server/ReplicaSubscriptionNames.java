package io.stanchion.node.server;

import io.stanchion.gateway.stan.SubscriptionClientLookup;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the client of a subscription for log lines, in this node's replica. */
record ReplicaSubscriptionNames(Supplier<ReplicaView> replica) implements SubscriptionClientLookup {
    @Override
    public @Nullable Name byAckInbox(String ackInbox) {
        SubscriptionStatus found = replica.get().subscriptionByAckInbox(ackInbox);
        return found == null ? null : new Name(found.clientId(), found.channel(), found.id());
    }

    /** Empty if there is no such subscription. */
    String clientOf(long subscription) {
        SubscriptionStatus found = replica.get().subscription(subscription);
        return found == null ? "" : found.clientId();
    }
}
