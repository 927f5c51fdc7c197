package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks each delivery to a restricted user against the current permissions of its connection. So a reload, a changed JWT and a reconnect
 * with fewer permissions all have the same effect, on whichever node they happen. Thread-safe.
 */
final class DeliveryAuthorizer implements StreamingAccessRules {
    private final List<Subject> requests;
    private final Subject acks;
    private final StanAuthorizer authorizer;
    private final StanCloseHandler closes;
    private final SessionView sessions;
    private final String account;
    private final @Nullable Subject exclusiveSubject;

    /** Ack inboxes of the subscriptions whose close is not applied yet. */
    private final Set<String> closing = ConcurrentHashMap.newKeySet();

    DeliveryAuthorizer(
            StanSubjects subjects,
            ChannelOwnershipFilter owner,
            StanAuthorizer authorizer,
            StanCloseHandler closes,
            SessionView sessions) {
        this.requests = Stream.of(
                        subjects.publishes() + ".>",
                        subjects.ackInbox(">"), // those of a partition contain the channel
                        subjects.subscribes(),
                        subjects.subscriptionCloses(),
                        subjects.unsubscribes(),
                        subjects.closes(),
                        subjects.pings(),
                        subjects.connects())
                .map(Subject::of)
                .toList();
        this.acks = Subject.of(subjects.ackInbox(">"));
        this.authorizer = authorizer;
        this.closes = closes;
        this.sessions = sessions;
        this.account = subjects.account();
        this.exclusiveSubject = owner instanceof AllChannelsFilter ? Subject.of(subjects.connects()) : null;
    }

    @Override
    public List<Subject> requests() {
        return requests;
    }

    @Override
    public boolean isRequest(Subject subject) {
        for (Subject pattern : requests) {
            if (pattern.matches(subject)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isAck(Subject subject) {
        return acks.matches(subject);
    }

    @Override
    public @Nullable Subject exclusiveSubject() {
        return exclusiveSubject;
    }

    @Override
    public boolean hasSession(Login login, String inboxPrefix) {
        return sessions.hasInboxes(new QualifiedName(account, login.user()), inboxPrefix);
    }

    @Override
    public boolean mayPublish(Permissions user, String channel) {
        return authorizer.mayPublish(user, channel);
    }

    @Override
    public boolean mayUseAll(Permissions user, Subject channels) {
        return authorizer.mayUseAll(user, channels);
    }

    @Override
    public boolean maySubscribe(Permissions user, String channel, String queueGroup) {
        return authorizer.maySubscribe(user, channel, queueGroup);
    }

    @Override
    public boolean allowsDelivery(Permissions permissions, AuthorizedRecipient recipient) {
        String channel = QualifiedName.of(recipient.channel()).name();
        String ackInbox = recipient.ackInbox();
        if (authorizer.maySubscribe(permissions, channel, recipient.queueGroup())
                && StanAuthorizer.mayUse(permissions, StanSubjects.clientOf(ackInbox))) {
            return true;
        }
        if (closing.add(ackInbox)) {
            closes.revoke(recipient.login(), channel, ackInbox, () -> closing.remove(ackInbox));
        }
        return false;
    }
}
