package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.PublishOrderBarrier;

/**
 * Keeps publishes in order when another server moves its link to another node. Once a message from the new link is stored, the log refuses the
 * messages of that session that the former node still holds. Unlike a client, a link never waits for a stopping node.
 */
record LinkOrderGuard(Link link, long connectedNanos) implements PublishOrderBarrier {
    @Override
    public void submit(Runnable publish) {
        publish.run();
    }

    @Override
    public void onAnswered() {}

    /** The other server has abandoned this link. If a wrong clock only made it look so, that server reconnects and gets a newer link. */
    @Override
    public void onOvertaken() {
        link.close(CloseReason.STALE_CONNECTION);
    }
}
