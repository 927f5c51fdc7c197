package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.trace.MessageTrace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sending side of a link in one account. The router calls it on the thread of any publisher; no method may block. */
public interface LinkPeer {
    /** Whether the link's permissions and limits allow this message. If not, a queue group tries another member. */
    boolean accepts(Message message);

    /**
     * Sends one copy of an accepted message. The other server serves its plain subscribers, and one member of each named group. The
     * message is borrowed, see {@link Message}.
     *
     * @param spokeCluster the cluster of the leaf node that has sent the message; empty if there is none
     */
    void send(Message message, List<Subject> queueGroups, String spokeCluster);

    /** The same for a traced message. By default, the trace ends here. */
    default void send(Message message, List<Subject> queueGroups, String spokeCluster, MessageTrace trace) {
        trace.endAt(message, copy -> {
            send(copy, queueGroups, spokeCluster);
            return true;
        });
    }

    /** False while the backlog of the link is so large that publishers should apply back-pressure. */
    boolean isWritable();

    /** See {@link NextHop.Path#hasRoomForResponses}. */
    boolean hasRoomForResponses();

    /** Of several other clusters with members of a queue group, the cluster with the lowest value gets the message. */
    long roundTripNanos();

    /** The connection of the link; null if it has none of its own. */
    default @Nullable SubscriptionOwner receiver() {
        return null;
    }
}
