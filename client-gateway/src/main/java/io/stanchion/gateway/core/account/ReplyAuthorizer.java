package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/** A requester needs no permission for its reply subject. This class keeps a reply from doing what the requester could not do by publishing. */
public final class ReplyAuthorizer {
    private static final Subject JETSTREAM = Subject.of("$JS.");
    private static final Subject INBOXES = Subject.of(InboxPrefix.DEFAULT);
    private static final Subject IMPORT_REPLIES = Subject.of(ImportReplyRouter.PREFIX);

    private ReplyAuthorizer() {}

    /**
     * Returns the only user who may receive the replies to a request, or null if they are plain messages.
     *
     * @param requester null for the cluster itself
     */
    public static @Nullable AuthorizedRecipient exclusiveRecipient(
            Router account, @Nullable PublishingClient requester, Subject reply) {
        if (requester == null || requester.permissions().areAll()) {
            return null;
        }
        Login login = requester.login();
        if (login.equals(Login.FOREIGN) && reply.startsWith(IMPORT_REPLIES)) {
            return null; // the previous import of a chain has checked the original reply subject
        }
        boolean isPermitted = mayPublish(requester, reply);
        if (isPermitted && !needsFurtherPermissions(account, reply)) {
            return null;
        }
        if (login.isRestricted() || isPermitted || reply.startsWith(INBOXES)) {
            return AuthorizedRecipient.ofJetStream(login, true);
        }
        // A link to a hub has deny lists, but no user of its own.
        // Outside the inboxes, a reply to a denied subject only goes back to that hub.
        String remote =
                requester instanceof LinkAsSender link ? link.subscriberLogin().user() : "";
        return AuthorizedRecipient.ofJetStream(new Login(remote, true), true);
    }

    /** The {@link Permissions} of a client of another node are unknown here. */
    private static boolean mayPublish(PublishingClient requester, Subject reply) {
        return requester instanceof PublishingClient.Remote
                ? !requester.login().isRestricted()
                : requester.permissions().publish().permits(reply) || requester.tryTakeResponsePermit(reply);
    }

    /** JetStream and the streaming service check more than the subject of a request, and a reply carries no permissions. */
    private static boolean needsFurtherPermissions(Router account, Subject subject) {
        return subject.startsWith(JETSTREAM) || account.streaming().isRequest(subject);
    }
}
