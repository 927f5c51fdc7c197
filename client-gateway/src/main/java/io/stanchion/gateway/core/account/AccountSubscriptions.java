package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.limit.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Where clients, streams and sources subscribe in one account. A subscription is in the router of that account, and in the router of each account
 * from which a matching stream is imported. Only a subscriber that other accounts must never reach uses the {@link Router} directly. Thread-safe.
 */
public final class AccountSubscriptions {
    /** Subjects times imports can be millions. So the internal subscriptions of an account get one part in this many of the memory. */
    private static final int MEMORY_DIVISOR = 4;

    /** The subjects of streams get only this part, because they can {@link SharedImportSubscriptions share} subscriptions. */
    private static final int STREAMS_MEMORY_DIVISOR = 8;

    /** After this many pairs of a subscription and an import, a change of the imports continues in the account's own turns. */
    private static final int PAIRS_PER_TURN = 20_000;

    private static final Subject NO_SID = Subject.of("");

    private final Router router;
    private final ClientMemoryQuota memory;
    private final ClientMemoryQuota.Owner owner;

    /** What the internal subscriptions take in other accounts. */
    private final AtomicLong importedBytes = new AtomicLong();

    /** The subscriptions without a connection. A connection renews its own, in the time and the memory of its user. */
    private final Set<Subscription> internal = ConcurrentHashMap.newKeySet();

    /** The internal subscriptions that had no memory for an import. */
    private final Set<Subscription> incomplete = ConcurrentHashMap.newKeySet();

    /** The internal subscriptions that wait for their renewal. Its lock is a leaf, and also guards {@link #isRenewing}. */
    private final Set<Subscription> outdated = new LinkedHashSet<>();

    private boolean isRenewing;

    private final SharedImportSubscriptions shared;

    /** The routers of the accounts that have imported a service of this account, by name. */
    private final Map<String, Router> importers = new ConcurrentHashMap<>();

    private volatile List<ImportedStream> streams = List.of();

    /** The few of {@link #streams} that can bring copies of MQTT messages. Each imported MQTT delivery searches them. */
    private volatile List<ImportedStream> streamsOfMqttCopies = List.of();

    public AccountSubscriptions(String account, Router router, ClientMemoryQuota memory) {
        this.router = router;
        this.memory = memory;
        this.owner = ClientMemoryQuota.Owner.of(account, "", 0);
        this.shared = new SharedImportSubscriptions(account);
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

    List<ImportedStream> streamsOfMqttCopies() {
        return streamsOfMqttCopies;
    }

    /** @param changed has the same object as before for an import that has not changed */
    void setStreams(List<ImportedStream> changed) {
        streamsOfMqttCopies =
                changed.stream().filter(ImportedStream::canBringMqttCopies).toList();
        shared.setImports(changed);
        streams = changed;
        renew(internal);
    }

    /** One subscription shows whether memory has become free. */
    void retryImports() {
        incomplete.stream().findAny().ifPresent(first -> {
            first.renewImports();
            if (!incomplete.contains(first)) {
                renew(incomplete);
            }
        });
    }

    private void renew(Set<Subscription> subscriptions) {
        synchronized (outdated) {
            outdated.addAll(subscriptions);
            if (isRenewing) {
                return;
            }
            isRenewing = true;
        }
        renewOutdated();
    }

    private void renewOutdated() {
        for (int pairs = 0; pairs < PAIRS_PER_TURN; pairs += 1 + streams.size()) {
            Subscription next;
            synchronized (outdated) {
                isRenewing = !outdated.isEmpty();
                if (!isRenewing) {
                    return;
                }
                next = outdated.iterator().next();
                outdated.remove(next);
            }
            next.renewImports();
        }
        router.executeLater(this::renewOutdated);
    }

    /** One subscription, with its parts in the exporting accounts. Its lock is taken before those of the routers. */
    public final class Subscription implements SubscriptionHandle {
        private final Subject pattern;
        private final @Nullable Subject queueGroup;
        private final SubscriptionScope scope;
        private final Subscriber subscriber;
        private final SubscriptionHandle own;

        /** Null when closed. */
        private volatile @Nullable Map<ImportedStream, SubscriptionHandle> imported = Map.of();

        /** Null unless the {@link #shared} subscriptions serve all other imports. That is never reversed: a switch could lose or repeat a message. */
        private @Nullable SubscriptionHandle sharing;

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
            incomplete.remove(this);
            if (before == null || (before.isEmpty() && streams.isEmpty())) {
                return;
            }
            Map<ImportedStream, SubscriptionHandle> after = new HashMap<>();
            List<ImportedStream> present = streams;
            for (ImportedStream stream : present) {
                SubscriptionHandle part = before.containsKey(stream) ? before.get(stream) : subscribeTo(stream);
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
            if (canShare() && incomplete.remove(this)) {
                sharing = shared.join(pattern, stream -> lacksPartIn(stream) ? subscriber : null);
            }
            if (sharing != null) {
                present.stream()
                        .filter(stream -> lacksPartIn(stream) && stream.exportedPattern(pattern) != null)
                        .forEach(shared::cover);
            }
        }

        /** Not every import that matches the copies of MQTT messages may bring them. */
        private boolean canShare() {
            return scope == SubscriptionScope.STREAM && queueGroup == null && !MqttLinkSubjects.contains(pattern);
        }

        private boolean lacksPartIn(ImportedStream stream) {
            Map<ImportedStream, SubscriptionHandle> parts = imported;
            return parts != null && !parts.containsKey(stream);
        }

        private @Nullable SubscriptionHandle subscribeTo(ImportedStream stream) {
            if (subscriber.receiver() != null) {
                return stream.subscribe(pattern, queueGroup, scope, subscriber);
            }
            Subject exported = sharing != null || incomplete.contains(this) ? null : stream.exportedPattern(pattern);
            if (exported == null) {
                return null;
            }
            long bytes = SubscriptionHeapCost.local(exported, queueGroup, NO_SID);
            long bytesMax = memory.maxBytes() / (canShare() ? STREAMS_MEMORY_DIVISOR : MEMORY_DIVISOR);
            if (importedBytes.get() + bytes > bytesMax || !memory.tryTake(owner, bytes, 0)) {
                incomplete.add(this);
                if (!canShare()) {
                    router.limitCounters()
                            .record(
                                    Limit.IMPORT_MEMORY,
                                    "JetStream misses imported acks or copies for lack of memory; use fewer imports or subscriptions, or raise STANCHION_HEAP account={} subject={}",
                                    owner.account(),
                                    pattern);
                }
                return null;
            }
            importedBytes.addAndGet(bytes);
            SubscriptionHandle part = stream.subscribe(pattern, queueGroup, scope, subscriber);
            if (part == null) {
                release(bytes);
                return null;
            }
            return () -> {
                part.close();
                release(bytes);
            };
        }

        private void release(long bytes) {
            importedBytes.addAndGet(-bytes);
            memory.release(owner, bytes);
        }

        @Override
        public synchronized void close() {
            if (imported != null) {
                internal.remove(this);
                incomplete.remove(this);
                own.close();
                imported.values().forEach(SubscriptionHandle::close);
                imported = null;
                if (sharing != null) {
                    sharing.close();
                }
            }
        }
    }
}
