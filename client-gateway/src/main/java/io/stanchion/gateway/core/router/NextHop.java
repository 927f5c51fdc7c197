package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.trace.MessageTrace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Another node or a link, as the router sees it. Implementations keep the order of calls made by one thread. */
public interface NextHop {
    /**
     * The connection that a message would use now. Each connection is a distinct object, because messages queued for a connection are lost
     * when it breaks. A peer's subscriptions may be known a moment before the peer can be reached.
     *
     * @return null if the message would be lost
     */
    @Nullable
    Path path();

    /** One connection; a reconnect creates a new path. */
    interface Path {
        /** False while the backlog of the connection is so large that publishers should apply back-pressure. */
        default boolean isWritable() {
            return true;
        }

        /** False while queries should wait whose responses would use this connection. True after its end. */
        default boolean hasRoomForResponses() {
            return true;
        }
    }

    /** See {@link LinkPeer#accepts}. */
    default boolean accepts(Message message) {
        return true;
    }

    /** See {@link LinkPeer#roundTripNanos}. */
    default long roundTripNanos() {
        return 0;
    }

    /**
     * Sends one copy of a message. The other side serves its matching plain subscribers, and one member of each group that is named.
     * Must not block; the message is borrowed, see {@link Message}.
     */
    void forward(Message message, List<Subject> queueGroups, IngressOrigin origin);

    /** The same for a traced message, see {@link MessageTrace#forward}. */
    void forward(Message message, List<Subject> queueGroups, IngressOrigin origin, MessageTrace trace);

    /** Sends messages to the matching plain subscribers of the other side. */
    void forward(MessagePage page);

    /** The same, and returns whether this hop {@link #accepts} all of the messages. */
    default boolean tryForward(MessagePage page) {
        forward(page);
        return true;
    }
}
