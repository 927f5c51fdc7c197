package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one user to one pattern on another node.
 *
 * @param queueGroup null for plain subscriptions
 * @param count 0 if the last subscription has ended
 */
record RemoteInterest(Peer peer, @Nullable Subject queueGroup, Login login, int count) {
    boolean isAt(Peer otherPeer, @Nullable Subject otherGroup) {
        return Objects.equals(queueGroup, otherGroup) && peer.equals(otherPeer);
    }

    boolean differsOnlyInCount(RemoteInterest other) {
        return isAt(other.peer, other.queueGroup) && login.equals(other.login);
    }

    /** @param recipient null for a message that every subscriber receives */
    boolean receivesFor(@Nullable AuthorizedRecipient recipient) {
        return recipient == null || recipient.includes(login);
    }
}
