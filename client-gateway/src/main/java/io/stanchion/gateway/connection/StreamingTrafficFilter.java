package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;

/**
 * Decides which streaming traffic one connection receives. The names of inboxes are public, so the login decides. Immutable: publishers on
 * any thread call it.
 *
 * @param router the router of the client's account
 */
public record StreamingTrafficFilter(Login login, Permissions permissions, Router router) {
    private static final List<Subject> ALL_INBOXES =
            List.of(Subject.of("_INBOX.*"), Subject.of("_INBOX.*.*"), Subject.of("_STAN.acks.*"));

    /** Whether a subscription to this pattern may receive the message. Messages other than streaming traffic are always allowed. */
    public boolean allows(Message message, Subject pattern) {
        AuthorizedRecipient recipient = message.recipient();
        if (recipient == null) {
            return !login.isRestricted() || !isTrafficOfOthers(message);
        }
        if (!login.isRestricted()) {
            return recipient.includes(login) || isMonitoring(pattern, message.subject());
        }
        return recipient.includes(login)
                && (!recipient.isOfDelivery() || router.streaming().allowsDelivery(permissions, recipient));
    }

    /** Whether this user accepts any plain message of that sender in its inboxes. JetStream sends on behalf of its recipient. */
    boolean trustsSenderOf(Message message) {
        PublishingClient sender = message.sender();
        if (sender != null) {
            return login.sharesInboxesWith(sender.login());
        }
        AuthorizedRecipient requester = message.recipient();
        return login.sharesInboxesWith(requester == null ? Login.ANONYMOUS : requester.login());
    }

    /** Whether this user has streaming inboxes with this prefix, on any connection. Channel permissions say so before the first session. */
    boolean usesForStreaming(String inboxPrefix) {
        return (permissions.channels() != null && inboxPrefix.equals(InboxPrefix.DEFAULT))
                || router.streaming().hasSession(login, inboxPrefix);
    }

    /** A delivery without a recipient is for a session that was opened before the cluster had users. */
    private boolean isTrafficOfOthers(Message message) {
        return message.term() != null || router.streaming().isRequest(message.subject());
    }

    /** A subscription to the inboxes of all clients is not the inbox of a client. */
    private static boolean isMonitoring(Subject pattern, Subject inbox) {
        return inbox.byteAt(0) == '_' && coversAllInboxes(pattern);
    }

    static boolean coversAllInboxes(Subject pattern) {
        return ALL_INBOXES.stream().anyMatch(pattern::covers);
    }
}
