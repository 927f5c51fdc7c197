package io.stanchion.gateway.core;

import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/** Receives messages: a client's subscription, the streaming service, or a pending request. */
@FunctionalInterface
public interface Subscriber {
    /**
     * Called on the publisher's thread; must not block. The message is borrowed: see {@link Message}.
     *
     * @return false if this subscriber cannot take the message (closed, exhausted, its own echo): a queue group tries its next member
     */
    boolean deliver(Message message);

    /** Delivers several messages at once, and returns whether all were taken. A subscriber that handles a whole page faster overrides this method. */
    default boolean deliver(MessagePage page) {
        return page.offerEach(this::deliver);
    }

    /** Whether plain messages may arrive as a page. A subscriber that passes messages on must get them one by one. */
    default boolean takesPlainPages() {
        return false;
    }

    /** The user who has subscribed. The streaming service sends a message only to subscribers that share the inboxes of its recipient. */
    default Login login() {
        return Login.ANONYMOUS;
    }

    /** False if this stream ignores what JetStream sends to a subject that matches its pattern. */
    default boolean storesDeliveriesTo(Subject subject) {
        return true;
    }

    /** False while the backlog of this subscriber is so large that publishers should apply back-pressure. */
    default boolean isWritable() {
        return true;
    }

    /** A delivery has thrown an exception. A client's connection ends, so that the client knows of the gap; a service only loses that request. */
    default void onFault() {}

    /** The connection that has subscribed; null for a service or a pending request. */
    default @Nullable SubscriptionOwner receiver() {
        return null;
    }
}
