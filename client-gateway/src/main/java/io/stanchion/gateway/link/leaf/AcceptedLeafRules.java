package io.stanchion.gateway.link.leaf;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.connection.ClientAuthorizer;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of a spoke's user, which bound all clients behind the spoke. Owned by the link's event loop.
 *
 * <p>A spoke filters by the lists in our INFO. They cannot express channel permissions or permitted replies, so they are wider than the
 * permissions, and this class drops the difference.
 */
final class AcceptedLeafRules implements LeafRules {
    private static final Subject INBOXES = Subject.of("_INBOX.>");
    private static final Subject PUBLISH_ACKS = Subject.of("_STAN.acks.>");

    /** A spoke of version 2.9 or 2.10 checks an answer through a gateway with its prefix. */
    private static final Subject ROUTED_REPLIES = Subject.of("_GR_.>");

    private final ClientAuthorizer authorizer;
    private final Login login;
    private final Permissions permissions;
    private final boolean isRestricted;
    private final boolean hasStreamingOverLinks;

    /** Whether the spoke may answer to inboxes of this cluster whose names it must not learn. */
    private final boolean hidesOwnInboxes;

    private final SubjectRules receivable;
    private final List<Subject> deniedBySpoke;
    private final List<Subject> streamingRequests;
    private final Executor loop;
    private final AdvertisedPermissions advertised;
    private volatile boolean hasAnnouncedWiderPattern;

    /**
     * @param identity see {@link Login#user}
     * @param deniedBySpoke the spoke's {@code deny_imports}
     * @param loop the link's event loop
     */
    AcceptedLeafRules(
            Account account, String identity, Permissions permissions, List<Subject> deniedBySpoke, Executor loop) {
        this.authorizer = new ClientAuthorizer(account, System::nanoTime);
        authorizer.change(account, identity, permissions);
        this.login = authorizer.login();
        this.permissions = permissions;
        this.isRestricted = !permissions.areAll();
        this.hasStreamingOverLinks = account.router().offersStreamingToLinks()
                && !account.router().streaming().requests().isEmpty();
        this.hidesOwnInboxes =
                hasStreamingOverLinks && mayAnswer() && !permissions.publish().permitsAllOf(INBOXES);
        this.receivable = LeafSubjectPermissions.withoutGroups(permissions.subscribe());
        this.deniedBySpoke = deniedBySpoke;
        this.streamingRequests = streamingRequestsOf(account, permissions);
        this.loop = loop;
        this.advertised = new AdvertisedPermissions(
                isRestricted ? LeafSubjectPermissions.widened(permissions.publish(), addedExports()) : SubjectRules.ALL,
                LeafSubjectPermissions.widened(
                        permissions.subscribe(),
                        permissions.channels() == null ? List.of() : List.of(INBOXES, PUBLISH_ACKS)));
    }

    /** The requests that need no permission for their subject. */
    private static List<Subject> streamingRequestsOf(Account account, Permissions permissions) {
        return permissions.channels() == null
                ? List.of()
                : account.router().streaming().requests();
    }

    /** See {@link ClientAuthorizer#chargeTo}. */
    void chargeTo(ClientMemoryQuota.@Nullable Owner owner) {
        authorizer.chargeTo(owner);
    }

    /** Whether a login with these values would get the same rules. */
    boolean areFor(Account account, String identity, Permissions present) {
        return account.equals(authorizer.account())
                && identity.equals(login.user())
                && present.equals(permissions)
                && streamingRequests.equals(streamingRequestsOf(account, present));
    }

    private List<Subject> addedExports() {
        List<Subject> added = new ArrayList<>(streamingRequests);
        added.add(ROUTED_REPLIES);
        if (mayAnswer()) {
            added.add(INBOXES);
        }
        return added;
    }

    /** Whether the user may publish to inboxes that its list of subjects does not name. */
    private boolean mayAnswer() {
        return permissions.channels() != null || permissions.responsesMax() != 0;
    }

    AdvertisedPermissions advertised() {
        return advertised;
    }

    /** What a restricted spoke is told in place of the inboxes whose names it must not learn. */
    List<Subject> inboxWildcards() {
        return (hidesOwnInboxes ? Stream.of(INBOXES, PUBLISH_ACKS) : Stream.of(PUBLISH_ACKS))
                .filter(inboxes ->
                        isRestricted && LeafSubjectPermissions.permitsInterest(advertised.exports(), inboxes, null))
                .toList();
    }

    @Override
    public Login subscriberLogin() {
        return login();
    }

    @Override
    public Login login() {
        return login;
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public boolean announces(Subject pattern, @Nullable Subject group) {
        if (!isRestricted) {
            return true;
        }
        // Libraries use no queue groups for inboxes, and a queue gets only messages that name it.
        if (group == null && (INBOXES.covers(pattern) || PUBLISH_ACKS.covers(pattern))) {
            return INBOXES.covers(pattern) && announcesInbox(pattern);
        }
        boolean isAnnounced = LeafSubjectPermissions.permitsInterest(permissions.publish(), pattern, null)
                || LeafSubjectPermissions.anyOverlaps(streamingRequests, pattern);
        if (isAnnounced && !hasAnnouncedWiderPattern && advertised.exceedsExports(pattern)) {
            hasAnnouncedWiderPattern = true;
        }
        return isAnnounced;
    }

    /** At the spoke, a push consumer waits for exactly its deliver subject, and a pull ends with the interest in its inbox. */
    private boolean announcesInbox(Subject pattern) {
        return hidesOwnInboxes
                ? pattern.isLiteral() && permissions.publish().permits(pattern)
                : LeafSubjectPermissions.permitsInterest(advertised.exports(), pattern, null);
    }

    /** Only this cluster keeps a spoke from forging messages to a streaming inbox. Behind another link, the secret name is the only protection. */
    @Override
    public boolean hidesOtherLinks(Subject pattern) {
        return isRestricted && hasStreamingOverLinks && INBOXES.covers(pattern);
    }

    boolean hidesPermittedInboxes() {
        return hidesOtherLinks(INBOXES) && LeafSubjectPermissions.permitsInterest(advertised.exports(), INBOXES, null);
    }

    /** Whether this node has announced a wildcard that also matches subjects outside the spoke's list. */
    boolean hasAnnouncedWiderPattern() {
        return hasAnnouncedWiderPattern;
    }

    /** See {@link LeafSubjectPermissions#permittedParts}. A routed reply never goes to a spoke, so interest in one does not count. */
    List<Subject> permittedParts(Subject pattern, @Nullable Subject group) {
        if (LoopMarker.isMarker(pattern)) {
            return List.of(pattern);
        }
        if (RoutedReplyPrefix.isReserved(pattern) || LeafSubjectPermissions.anyCovers(deniedBySpoke, pattern)) {
            return List.of();
        }
        boolean isStreamingInbox =
                authorizer.isForStreamingOnly(pattern, group) && authorizer.maySubscribe(pattern, group);
        return isStreamingInbox
                ? List.of(pattern)
                : LeafSubjectPermissions.permittedParts(permissions.subscribe(), pattern, group);
    }

    @Override
    public boolean sends(Message message) {
        Subject subject = RoutedReplyPrefix.strip(message.subject());
        if (LeafSubjectPermissions.anyCovers(deniedBySpoke, subject)
                || !authorizer.privacy().allows(message, subject)) {
            return false;
        }
        return !isRestricted || isStreaming(message) || receivable.permits(subject);
    }

    private boolean isStreaming(Message message) {
        return message.isForStreamingUser() && permissions.channels() != null;
    }

    /** Any thread: permits the answer to a message that is sent to the spoke. The task is queued on the event loop before the message is. */
    void onSending(Message message) {
        Subject reply = message.reply();
        if (reply != null && (isStreaming(message) || permissions.responsesMax() != 0)) {
            Message request = new Message(
                    message.subject(),
                    RoutedReplyPrefix.strip(reply),
                    0,
                    Unpooled.EMPTY_BUFFER,
                    null,
                    null,
                    message.recipient());
            loop.execute(() -> authorizer.onDelivered(request));
        }
    }

    @Override
    public boolean takesMessage(SubjectMatch match) {
        return !isRestricted || authorizer.mayPublish(match);
    }
}
