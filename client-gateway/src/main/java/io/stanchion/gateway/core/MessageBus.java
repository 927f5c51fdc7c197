package io.stanchion.gateway.core;

import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.AuthorizedRecipient;
import org.jspecify.annotations.Nullable;

/**
 * The NATS operations that the streaming service and a leader need. Implemented by the router of this node and by the connection to an
 * external NATS server; a process uses one of the two. Thread-safe.
 */
public interface MessageBus {
    /**
     * Subscribes; {@code queueGroup} is null for a plain subscription.
     *
     * @throws IllegalArgumentException if {@code pattern} is not a {@link Subject#isPattern() valid pattern}
     */
    SubscriptionHandle subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber);

    /**
     * Sends a message to the subscribers of its subject.
     *
     * @return false if it is known that there is no subscriber
     */
    boolean publish(Message message);

    /** Sends several messages to the subscribers of their subject. */
    void publish(MessagePage page);

    /**
     * The destination to which a message with this literal subject would be sent now. Compare two results by identity: if they differ, the
     * subscriber has moved, and messages in flight to the old destination may be lost.
     *
     * @param recipient the recipient of the message, or null. Subscribers that would not receive the message are ignored
     * @return null if a message would be lost
     */
    @Nullable
    Object destination(Subject subject, @Nullable AuthorizedRecipient recipient);

    /** Enforces the access rules of the streaming service for clients. An external NATS server applies only its own permissions. */
    void guardWith(StreamingAccessRules guard);

    /** Whether a null {@link #destination} proves that there is no subscriber on this node or on any connected node. */
    boolean isInterestKnown();

    /**
     * Whether a publisher that supports back-pressure may send another page to the destination.
     *
     * @param destination a result of {@link #destination}
     */
    boolean isWritable(Object destination);

    /** Like {@link #isWritable(Object)}, and also checks the queues that only messages with this subject pass. */
    default boolean isWritable(Subject subject, Object destination) {
        return isWritable(destination);
    }

    /** Whether messages can be sent now. While disconnected, a missing reply proves nothing about the responder. */
    boolean isConnected();

    /** The largest payload that can be sent, in bytes. */
    int payloadMaxBytes();

    /** The counters of the node, for the limits of services on this bus. */
    LimitCounters limitCounters();
}
