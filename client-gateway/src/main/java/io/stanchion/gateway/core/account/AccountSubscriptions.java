package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Where clients, streams and sources subscribe in one account. A subscription is in the router of that account, and in the router of each account
 * from which a matching stream is imported. Only a subscriber that other accounts must never reach uses the {@link Router} directly. Thread-safe.
 */
public final class AccountSubscriptions {
    private final Router router;

    /** The subscriptions without a connection. A connection renews its own, in the time and the memory of its user. */
    private final Set<Subscription> internal = ConcurrentHashMap.newKeySet();

    /** The routers of the accounts that have imported a service of this account, by name. */
    private final Map<String, Router> importers = new ConcurrentHashMap<>();

    private volatile List<ImportedStream> streams = List.of();

    public AccountSubscriptions(Router router) {
        this.router = router;
    }

    public Router router() {
        return router;
    }

    /** Makes a plain subscription. */
    public Subscription subscribe(Subject pattern, SubscriptionScope scope, Subscriber subscriber) {
        return subscribe(pattern, null, scope, subscriber);
    }

    /** Messages may arrive before this method returns. */
    public Subscription subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
        Subscription subscription = new Subscription(pattern, queueGroup, scope, subscriber);
        if (subscriber.receiver() == null) {
            internal.add(subscription); // first, so that no concurrent change of the imports is missed
        }
        subscription.renewImports();
        return subscription;
    }

    /** False if this would be one queue group too many for an imported stream that the pattern covers. */
    public boolean hasRoomInImports(Subject pattern, Subject queueGroup) {
        return streams.stream()
                .allMatch(stream -> stream.hasRoomFor(queueGroup) || stream.exportedPattern(pattern) == null);
    }

    /** The patterns that a subscription to this pattern has in other accounts. */
    public List<Subject> importedPatterns(Subject pattern) {
        List<Subject> patterns = new ArrayList<>();
        for (ImportedStream stream : streams) {
            Subject exported = stream.exportedPattern(pattern);
            if (exported != null) {
                patterns.add(exported);
            }
        }
        return patterns;
    }

    /**
     * Where the client of a request listens, if the request has passed a service import; otherwise null. A linked server that has applied the import
     * names the inbox in a header. Its subscription can arrive after the request, or never, because the accounts of a leaf node are not ours.
     */
    public @Nullable RequesterInbox inboxOf(Message request) {
        if (request.sender() instanceof ImportedService.Requester requester) {
            return requester.inbox();
        }
        RequesterInbox named = request.sender() instanceof LinkAsSender ? RequestInfoHeader.inboxIn(request) : null;
        if (named == null) {
            return null;
        }
        Router importer = importers.get(named.account());
        return importer == null
                ? null
                : new RequesterInbox(
                        named.account(), named.subject(), importer.destination(named.subject(), null) != null);
    }

    void addImporter(Account importer) {
        importers.put(importer.name(), importer.router());
    }

    List<ImportedStream> streams() {
        return streams;
    }

    /** @param changed has the same object as before for an import that has not changed */
    void setStreams(List<ImportedStream> changed) {
        streams = changed;
        internal.forEach(Subscription::renewImports);
    }

    /** One subscription, with its parts in the exporting accounts. Its lock is taken before those of the routers. */
    public final class Subscription implements SubscriptionHandle {
        private final Subject pattern;
        private final @Nullable Subject queueGroup;
        private final SubscriptionScope scope;
        private final Subscriber subscriber;
        private final SubscriptionHandle own;

        /** Null when closed. */
        private @Nullable Map<ImportedStream, SubscriptionHandle> imported = Map.of();

        private Subscription(
                Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
            this.pattern = pattern;
            this.queueGroup = queueGroup;
            this.scope = scope;
            this.subscriber = subscriber;
            this.own = router.subscribe(pattern, queueGroup, scope, subscriber);
        }

        /** Follows the current imports of the account. An import that has not changed neither loses nor repeats a message. */
        public synchronized void renewImports() {
            Map<ImportedStream, SubscriptionHandle> before = imported;
            if (before == null || (before.isEmpty() && streams.isEmpty())) {
                return;
            }
            Map<ImportedStream, SubscriptionHandle> after = new HashMap<>();
            for (ImportedStream stream : streams) {
                SubscriptionHandle part = before.containsKey(stream)
                        ? before.get(stream)
                        : stream.subscribe(pattern, queueGroup, scope, subscriber);
                if (part != null) {
                    after.put(stream, part);
                }
            }
            before.forEach((stream, part) -> {
                if (!after.containsKey(stream)) {
                    part.close();
                }
            });
            imported = Map.copyOf(after);
        }

        @Override
        public synchronized void close() {
            if (imported != null) {
                internal.remove(this);
                own.close();
                imported.values().forEach(SubscriptionHandle::close);
                imported = null;
            }
        }
    }
}
