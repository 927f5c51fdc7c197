package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.Account;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Route;
import io.stanchion.gateway.core.Router;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.security.Pass;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one client may do, and the account in which it may do that (protocol specification 6.2). Owned by the connection's event loop.
 *
 * <p>Two things are allowed to every client, because streaming clients need them and permissions name only channels:
 * <ul>
 *   <li>Requests to a service of this node. The service itself decides by what is in them.
 *   <li>Inboxes with a name of the client's own, but only for what the cluster sends, and one answer to each such message.
 * </ul>
 * A permission that denies these subjects by name has precedence.
 */
final class ClientRights {
    /** As in nats-server. Each connection has its own, and a client that may publish nothing can fill them too. */
    private static final int DECISIONS_MAX = 128;

    /** Clients choose subjects, and could fill the memory with long ones. Inboxes have less than 100 characters. */
    private static final int REMEMBERED_LENGTH_MAX = 512;

    private static final int OPEN_ANSWERS_MAX = 10_000;
    private static final long CLUSTER_ANSWER_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private final LongSupplier nanoTime;
    private final Map<Subject, Boolean> mayPublish = newBoundedMap(DECISIONS_MAX);
    private final Map<Subject, OpenAnswer> openAnswers = newBoundedMap(OPEN_ANSWERS_MAX);
    private Permissions permissions = Permissions.NONE;
    private Pass.Limits limits = Pass.Limits.NONE;
    private Account account;

    /** A message that the client may answer. */
    private static final class OpenAnswer {
        /** Negative for any number. */
        private int left;

        private final long untilNanos;
        private final boolean endless;

        OpenAnswer(int left, long untilNanos, boolean endless) {
            this.left = left;
            this.untilNanos = untilNanos;
            this.endless = endless;
        }
    }

    /** @param account of the client until it has logged in */
    ClientRights(Account account, LongSupplier nanoTime) {
        this.account = account;
        this.nanoTime = nanoTime;
    }

    private static <K, V> Map<K, V> newBoundedMap(int sizeMax) {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > sizeMax;
            }
        };
    }

    void limit(Pass.Limits changed) {
        limits = changed;
    }

    /** Those of the client alone. The limits of all clients apply as well. */
    Pass.Limits limits() {
        return limits;
    }

    void change(Account changedAccount, Permissions changed) {
        account = changedAccount;
        permissions = changed;
        mayPublish.clear();
        openAnswers.clear();
    }

    /** Changes only while the client has no subscriptions. */
    Account account() {
        return account;
    }

    /** Finds the subscribers of what the client publishes. */
    Router router() {
        return account.router();
    }

    Permissions permissions() {
        return permissions;
    }

    boolean mayPublish(Route route) {
        if (permissions.areAll()) {
            return true;
        }
        Subject subject = route.subject();
        boolean isService = route.reachesService() && !permissions.publish().denyByName(subject);
        return isService || isPermitted(subject) || takeAnswer(subject);
    }

    private boolean isPermitted(Subject subject) {
        return subject.length() > REMEMBERED_LENGTH_MAX
                ? permissions.publish().admit(subject)
                : mayPublish.computeIfAbsent(subject, s -> permissions.publish().admit(s));
    }

    private boolean takeAnswer(Subject subject) {
        OpenAnswer answer = openAnswers.get(subject);
        if (answer == null) {
            return false;
        }
        boolean isInTime = answer.endless || nanoTime.getAsLong() - answer.untilNanos < 0;
        if (!isInTime || --answer.left == 0) {
            openAnswers.remove(subject);
        }
        return isInTime;
    }

    /** Called when the client is sent a message, which it may be allowed to answer. */
    void onDelivered(Message message) {
        Subject reply = message.reply();
        if (reply == null || permissions.areAll() || permissions.publish().admit(reply)) {
            return;
        }
        boolean isOfCluster = message.sender() == null;
        int answersMax = isOfCluster ? 1 : permissions.responsesMax();
        long millis = isOfCluster ? CLUSTER_ANSWER_MILLIS : permissions.responseMillis();
        boolean isShort = reply.length() <= REMEMBERED_LENGTH_MAX;
        if (answersMax != 0 && isShort && !permissions.publish().denyByName(reply)) {
            long untilNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
            openAnswers.put(reply, new OpenAnswer(answersMax, untilNanos, millis < 0));
        }
    }

    boolean maySubscribe(Subject pattern, @Nullable Subject group) {
        return permissions.subscribe().admit(pattern, group) || (group == null && permissions.admitInbox(pattern));
    }

    /** Whether the client may subscribe to that only for what the cluster sends. */
    boolean isForClusterOnly(Subject pattern, @Nullable Subject group) {
        return !permissions.subscribe().admit(pattern, group);
    }

    /**
     * Which messages of a permitted subscription the client may see; null for all. A subscription with wildcards may cover subjects that are
     * denied, and what the streaming service and other clients send to each other.
     */
    @Nullable
    Predicate<Message> filter(Subject pattern, @Nullable Subject group) {
        if (isForClusterOnly(pattern, group)) {
            return message -> message.sender() == null;
        }
        Predicate<Message> notPrivate = permissions.areAll() ? null : StreamingPrivacy.filter(pattern, router());
        SubjectRules rules = permissions.subscribe();
        if (rules.deny().isEmpty() || pattern.isLiteral()) {
            return notPrivate;
        }
        Predicate<Message> notDenied = message -> !rules.denies(message.subject(), group);
        return notPrivate == null ? notDenied : notDenied.and(notPrivate);
    }
}
