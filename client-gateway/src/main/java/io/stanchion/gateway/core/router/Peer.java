package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.trace.MessageTrace;
import java.util.List;

/** Another node of this cluster, as the router sees it. */
public interface Peer extends NextHop {
    String nodeId();

    @Override
    default void forward(Message message, List<Subject> queueGroups, IngressOrigin origin, MessageTrace trace) {
        trace.forwardToNode(nodeId(), message, copy -> forward(copy, queueGroups, origin));
    }
}
