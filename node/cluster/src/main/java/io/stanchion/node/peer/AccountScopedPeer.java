package io.stanchion.node.peer;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Another node, as the router of one account sees it. All accounts share the link to that node. */
record AccountScopedPeer(OutboundMeshStream link, String account) implements Peer {
    @Override
    public String nodeId() {
        return link.nodeId();
    }

    @Override
    public @Nullable Path path() {
        return link.path(account);
    }

    @Override
    public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
        link.forward(account, message, queueGroups, origin);
    }

    @Override
    public void forward(MessagePage page) {
        link.forward(account, page);
    }

    /** A router compares peers for each message, and the generated methods are slow without C2. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccountScopedPeer peer
                && Objects.equals(link, peer.link)
                && account.equals(peer.account);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(link) + account.hashCode();
    }
}
