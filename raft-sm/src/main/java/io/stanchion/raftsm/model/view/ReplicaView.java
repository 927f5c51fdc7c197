package io.stanchion.raftsm.model.view;

import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica, for monitoring. Thread-safe. Each result shows one moment, except long lists, whose parts were read one after the
 * other.
 */
public interface ReplicaView {
    MachineTotals totals();

    /** Does not wait for apply. */
    ImportPhase importPhase();

    /** The serving nodes of links. Does not wait for apply. */
    List<LinkAssignment> linkAssignments();

    /** See {@link io.stanchion.raftsm.model.LogOrigin#foundedNanos}. The same on all replicas; 0 until the first entry is applied. */
    long foundedNanos();

    /** The settings in force. They come from the leader, and may differ from this node's configuration. */
    ReplicatedSettings settings();

    /** @param holdersMax how many of the users that hold most to list */
    MemoryStatus memory(int holdersMax);

    /** The limits that administrators have set for channel patterns. */
    PatternLimits patternLimits();

    /**
     * One page of the channels, ordered by name.
     *
     * @param offset the number of channels to skip, 0 or more
     * @param limit the maximum number of channels to return
     */
    ListPage<ChannelStatus> channels(int offset, int limit);

    /** Returns null if there is no channel with this qualified name. */
    @Nullable
    ChannelStatus channel(String name);

    /** The subscriptions of all channels, those offline included, the oldest first. */
    List<SubscriptionStatus> subscriptions();

    /** All of a channel, those offline included, the oldest first; empty if there is no such channel. */
    List<SubscriptionStatus> subscriptionsOn(String channel);

    /** Returns null if there is no such subscription. An offline durable is found too. */
    @Nullable
    SubscriptionStatus subscription(long id);

    @Nullable
    SubscriptionStatus subscriptionByAckInbox(String ackInbox);

    /** Whether the log shows that the consumer of this subscription expects no ack for the message. False if there is no such subscription. */
    boolean isSettled(long subscription, long sequence);

    /** One page of the sessions, ordered by client ID. The parameters are as in {@link #channels}. */
    ListPage<SessionStatus> sessions(int offset, int limit);

    /** Returns null if no session has this qualified client ID. */
    @Nullable
    SessionStatus session(String clientId);

    /** All of a session, the oldest first; empty if there is no such session. */
    List<SubscriptionStatus> subscriptionsOf(String clientId);
}
