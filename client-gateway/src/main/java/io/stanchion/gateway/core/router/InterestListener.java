package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/** Receives the changes of the interest of this node's clients and leaf nodes, to announce them to the other nodes. */
@FunctionalInterface
public interface InterestListener {
    /**
     * Called in order, on the thread that changed the interest; must not block.
     *
     * @param count members of the queue group, or plain subscribers of the pattern, with this login and origin on this node; 0 withdraws
     */
    void onInterest(Subject pattern, @Nullable Subject queueGroup, Login login, IngressOrigin origin, int count);
}
