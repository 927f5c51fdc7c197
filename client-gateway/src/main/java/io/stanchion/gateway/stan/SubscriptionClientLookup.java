package io.stanchion.gateway.stan;

import org.jspecify.annotations.Nullable;

/** Finds the client of a subscription for log lines. May wait for the replica, so it is used for traces only. */
@FunctionalInterface
public interface SubscriptionClientLookup {
    /** Null if there is none. */
    @Nullable
    Name byAckInbox(String ackInbox);

    record Name(String clientId, String channel, long id) {}
}
