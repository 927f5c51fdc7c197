package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.SubscriptionScope;

/** Whether the services of this node take requests from one link. Services are the subscriptions without {@link SubscriptionScope#CLUSTER}. */
public enum LinkServingMode {
    /** Neither announced nor served. */
    OFF,
    /** Announced, but not served: the link may still carry requests that were sent to another node as well. */
    ANNOUNCED,
    /** Announced and served. */
    SERVED
}
