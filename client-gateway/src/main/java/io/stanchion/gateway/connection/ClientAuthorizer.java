package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the account of one client and enforces its permissions. Owned by the connection's event loop.
 *
 * <p>Subjects are permitted as in nats-server. A user with channel permissions may also use what the streaming protocol needs:
 *
 * <ul>
 *   <li>Requests to the streaming service. The service checks the channel and the client ID in them.
 *   <li>Inboxes, but only for what the service sends to this user, and one reply to each heartbeat.
 * </ul>
 */
public final class ClientAuthorizer {
    /** Size of the permission cache, as in nats-server. Each connection has its own cache, which denied publishes also fill. */
    private static final int DECISIONS_MAX = 128;

    /** Longer subjects are not cached, so that clients cannot fill the heap with them. Inboxes have fewer than 100 characters. */
    private static final int REMEMBERED_LENGTH_MAX = 512;

    private static final long HEARTBEAT_ANSWER_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /** Where the client libraries receive responses, heartbeats and deliveries. */
    private static final List<Subject> INBOXES = List.of(Subject.of("_INBOX."), Subject.of("_STAN.acks."));

    /** The ack inboxes of nats-streaming-server have two tokens, and permissions such as {@code _INBOX.*} rely on that. */
    private static final Subject ACK_INBOX = Subject.of("_INBOX.stan-ack");

    private final MemoryBoundedMap<Boolean> mayPublish = new MemoryBoundedMap<>(DECISIONS_MAX, decision -> 0);
    private final ResponsePermits responsePermits;
    private final ExpectedReplies requestedReplies = new ExpectedReplies();
    private final StreamingInboxPrefixes streamingPrefixes = new StreamingInboxPrefixes();
    private Permissions permissions = Permissions.NONE;
    private JwtPrincipal.Limits limits = JwtPrincipal.Limits.NONE;
    private Account account;

    /** Read by publishers on any thread. */
    private volatile StreamingTrafficFilter privacy;

    /** @param account the account of the client until it has logged in */
    public ClientAuthorizer(Account account, LongSupplier nanoTime) {
        this.account = account;
        this.responsePermits = new ResponsePermits(nanoTime);
        this.privacy = new StreamingTrafficFilter(Login.FOREIGN, permissions, account.router());
    }

    /**
     * Clears cached decisions and response permits, and sets the owner that is charged for new ones; null once the connection is closed.
     */
    public void chargeTo(ClientMemoryQuota.@Nullable Owner owner) {
        mayPublish.reset(owner == null ? null : new MemoryCharge(account.evictableMemory(), owner));
        responsePermits.reset(owner == null ? null : new MemoryCharge(account.evictableMemory(), owner));
        requestedReplies.chargeTo(owner == null ? null : new MemoryCharge(account.evictableMemory(), owner));
    }

    public void limit(JwtPrincipal.Limits changed) {
        limits = changed;
    }

    /** The limits of this client. The server-wide limits apply as well. */
    public JwtPrincipal.Limits limits() {
        return limits;
    }

    /** @param user see {@link Login#user} */
    public void change(Account changedAccount, String user, Permissions changed) {
        account = changedAccount;
        permissions = changed;
        privacy = new StreamingTrafficFilter(new Login(user, !changed.areAll()), changed, changedAccount.router());
        mayPublish.clear();
        responsePermits.clear();
    }

    /** Changes only while the client has no subscriptions. */
    public Account account() {
        return account;
    }

    /** Finds the subscribers of what the client publishes. */
    public Router router() {
        return account.router();
    }

    public Permissions permissions() {
        return permissions;
    }

    public Login login() {
        return privacy.login();
    }

    /** Any thread. */
    public StreamingTrafficFilter privacy() {
        return privacy;
    }

    /**
     * Applies the account's mappings to a subject that the client publishes. The caller checks the result with {@link #mayPublish}, and publishes
     * under it. A subject on the user's deny list is not mapped, so that the check refuses it.
     *
     * @return the same object if no mapping changes the subject; null if a mapping drops the message
     */
    public @Nullable Subject map(Subject published) {
        Subject mapped = router().map(published);
        return isSame(mapped, published) || permissions.publish().denies(published, null) ? published : mapped;
    }

    /** Called for every message, so it compares no bytes. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isSame(@Nullable Subject mapped, Subject published) {
        return mapped == published;
    }

    public boolean mayPublish(SubjectMatch match) {
        if (permissions.areAll()) {
            return true;
        }
        Subject subject = match.subject();
        if (!match.reachesService()) {
            return isPermitted(subject) || responsePermits.tryTake(subject);
        }
        return permissions.channels() != null
                || isPermitted(router().streaming().isAck(subject) ? ACK_INBOX : subject);
    }

    boolean tryTakeResponsePermit(Subject subject) {
        return responsePermits.tryTake(subject);
    }

    private boolean isPermitted(Subject subject) {
        Boolean isPermitted = mayPublish.get(subject);
        if (isPermitted == null) {
            isPermitted = MqttLinkSubjects.isPermitted(permissions.publish(), subject, null);
            if (subject.length() <= REMEMBERED_LENGTH_MAX) {
                mayPublish.put(subject, isPermitted);
            }
        }
        return isPermitted;
    }

    /** Called when a message is delivered to the client, which may permit the client to reply. */
    public void onDelivered(Message message) {
        Subject reply = message.reply();
        if (reply == null || permissions.areAll() || permissions.publish().permits(reply)) {
            return;
        }
        boolean isHeartbeat = message.isForStreamingUser() && permissions.channels() != null;
        int answersMax = isHeartbeat ? 1 : permissions.responsesMax();
        long millis = isHeartbeat ? HEARTBEAT_ANSWER_MILLIS : permissions.responseMillis();
        if (answersMax != 0 && reply.length() <= REMEMBERED_LENGTH_MAX) {
            responsePermits.allow(reply, answersMax, millis);
        }
    }

    /** Called when the client has named this inbox in a streaming request. */
    void onStreamingInbox(Subject inbox) {
        streamingPrefixes.add(inbox);
    }

    /** Called before a plain request of the client is routed. Without a login there are no other users. */
    void onPlainRequest(Subject reply) {
        if (login().isAuthenticated() && InboxPrefix.of(reply) != null) {
            requestedReplies.add(reply);
        }
    }

    /** Any thread. Records a reply, and returns false if the client has sent no plain request with this reply subject. */
    public boolean tryAnswer(Subject subject) {
        return requestedReplies.tryAnswer(subject);
    }

    /** Whether a library may have made this subscription for streaming. Libraries use no queue groups for inboxes. */
    boolean mayBeStreamingInbox(Subject pattern, @Nullable Subject group) {
        return login().isAuthenticated()
                && group == null
                && InboxPrefix.of(pattern) != null
                && !StreamingTrafficFilter.coversAllInboxes(pattern);
    }

    /** Any thread. Whether an inbox may receive a plain message that is no reply to a request of the client. */
    boolean acceptsUnrequested(Message message, Subject pattern) {
        StreamingTrafficFilter present = privacy;
        String prefix = present.trustsSenderOf(message) ? null : InboxPrefix.of(pattern);
        if (prefix == null) {
            return true;
        }
        // With a wildcard, an inbox receives only responses. They need no guard without a streaming request.
        boolean mayBeLateReply = !pattern.isLiteral() && requestedReplies.hasForgotten();
        boolean isAccepted =
                !streamingPrefixes.contains(prefix) && (mayBeLateReply || !present.usesForStreaming(prefix));
        if (!isAccepted && requestedReplies.hasForgotten()) {
            router().limitCounters()
                    .record(
                            Limit.FORGOTTEN_REQUESTS,
                            "dropped a message that may answer a forgotten request; use a connection without streaming account={} user={}",
                            account().name(),
                            login().user());
        }
        return isAccepted;
    }

    public boolean maySubscribe(Subject pattern, @Nullable Subject group) {
        return MqttLinkSubjects.isPermitted(permissions.subscribe(), pattern, group)
                || (group == null && isStreamingInbox(pattern));
    }

    private boolean isStreamingInbox(Subject pattern) {
        return permissions.channels() != null
                && INBOXES.stream().anyMatch(pattern::startsWith)
                && !StreamingTrafficFilter.coversAllInboxes(pattern);
    }

    /** Whether the client may subscribe to this pattern only to receive messages of the streaming service. */
    public boolean isForStreamingOnly(Subject pattern, @Nullable Subject group) {
        return !permissions.subscribe().permits(pattern, group);
    }

    /**
     * Which messages of a permitted subscription the client may see; null for all. A subscription with wildcards may cover subjects that are
     * denied.
     */
    public @Nullable Predicate<Message> filter(Subject pattern, @Nullable Subject group) {
        if (isForStreamingOnly(pattern, group)) {
            return Message::isForStreamingUser;
        }
        SubjectRules rules = permissions.subscribe();
        if (MqttLinkSubjects.contains(pattern) && !permissions.areAll()) {
            return message -> MqttLinkSubjects.isPermitted(rules, message.subject(), group);
        }
        return rules.deny().isEmpty() || pattern.isLiteral()
                ? null
                : message -> !rules.denies(message.subject(), group);
    }
}
