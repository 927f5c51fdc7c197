package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The latest announcement of the subscriptions of one user to one pattern on another node. Thread-safe. */
final class RemoteInterest {
    private final Peer peer;
    private final @Nullable Subject queueGroup;
    private final Login login;
    private final int count;

    /** Written while holding this. */
    private volatile @Nullable AnnouncedPath destination;

    /**
     * @param queueGroup null for plain subscriptions
     * @param count 0 if the last subscription has ended
     */
    RemoteInterest(Peer peer, @Nullable Subject queueGroup, Login login, int count) {
        this.peer = peer;
        this.queueGroup = queueGroup;
        this.login = login;
        this.count = count;
    }

    Peer peer() {
        return peer;
    }

    @Nullable
    Subject queueGroup() {
        return queueGroup;
    }

    Login login() {
        return login;
    }

    int count() {
        return count;
    }

    /** The same object until the connection to the peer is replaced; null while there is none. */
    synchronized @Nullable AnnouncedPath destination() {
        destination = AnnouncedPath.to(peer, destination);
        return destination;
    }

    /** To be called before this announcement is in use. If a subscription has only ended, the remaining ones have missed nothing. */
    synchronized void succeed(RemoteInterest former) {
        destination = count < former.count ? former.destination : null;
    }

    boolean differsOnlyInCount(RemoteInterest other) {
        return Objects.equals(queueGroup, other.queueGroup) && peer.equals(other.peer) && login.equals(other.login);
    }

    /** @param recipient null for a message that every subscriber receives */
    boolean receivesFor(@Nullable AuthorizedRecipient recipient) {
        return recipient == null || recipient.includes(login);
    }
}
