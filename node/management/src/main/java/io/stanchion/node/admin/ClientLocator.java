package io.stanchion.node.admin;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.node.delivery.AccountBuses;
import org.jspecify.annotations.Nullable;

/**
 * Finds out where clients are connected.
 *
 * @param nodeId the ID of this node
 */
public record ClientLocator(String nodeId, AccountBuses clients) {
    /** Placeholder for an external NATS server, which does not report its subscribers. */
    static final String UNKNOWN = "?";

    /**
     * The node at which a client subscribes to this inbox; empty if it does not.
     *
     * @param clientId with its account
     */
    String nodeOf(String clientId, String inbox) {
        if (!(clients.to(clientId).bus() instanceof Router router)) {
            return UNKNOWN;
        }
        String node = inbox.isEmpty() ? null : router.nodeOf(Subject.of(inbox), null, nodeId);
        return node == null ? "" : node;
    }

    /** Whether messages wait because the client does not read them fast enough. */
    boolean readsSlowly(String clientId, String inbox) {
        MessageBus bus = clients.to(clientId).bus();
        @Nullable Object destination = inbox.isEmpty() ? null : bus.destination(Subject.of(inbox), null);
        return destination != null && !bus.isWritable(destination);
    }
}
