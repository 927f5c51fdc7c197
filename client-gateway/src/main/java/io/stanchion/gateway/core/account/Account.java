package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.gateway.core.router.LinkServingMode;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.TraceEndpoint;
import io.stanchion.gateway.core.trace.TraceHeaders;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.gateway.core.trace.TracingServer;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.Login;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A set of clients that can reach each other. Each account has its own router, so the same subject in two accounts is two subjects.
 * {@link Accounts} holds all accounts. Thread-safe.
 */
public final class Account {
    /** The name of the default account, for users without an explicit account. */
    public static final String GLOBAL = "$G";

    /** The default name of the system account. */
    public static final String SYSTEM = "$SYS";

    private final String name;
    private final Router router;
    private final AccountSubscriptions subscriptions;
    private final Tracer tracer;
    private final ResponderTimer responderTimer;
    private final ClientMemoryQuota evictableMemory;
    private final AtomicInteger clients = new AtomicInteger();
    private final Set<AccountLink> links = ConcurrentHashMap.newKeySet();
    private final ImporterResubscribeLimit importProbation = new ImporterResubscribeLimit(System::nanoTime);

    /** Guarded by the lock of {@link Accounts}. */
    private final Map<Import, ImportedService> services = new HashMap<>();

    /** Whether this account has ever had a connection limit. From then on, the nodes exchange their connection counts. */
    private volatile boolean limited;

    private volatile AccountLimitsAndImports rules = AccountLimitsAndImports.NONE;
    private volatile @Nullable String defaultJetStreamDomain;

    /** @param onPeerBytes called with the change in the memory that the subscriptions of other nodes use on this node */
    Account(
            String name,
            LongConsumer onPeerBytes,
            ClientMemoryQuota evictableMemory,
            ClientMemoryQuota subscriptionMemory,
            TracingServer tracing,
            MemoryPlan plan) {
        this.name = name;
        this.evictableMemory = evictableMemory;
        this.router = new Router(onPeerBytes, newCharge(), System::nanoTime, plan);
        this.subscriptions = new AccountSubscriptions(name, router, subscriptionMemory);
        this.tracer = new Tracer(
                name, tracing, router::publishOrQueue, this::newCharge, System::nanoTime, plan.limitCounters());
        this.responderTimer = new ResponderTimer(name, tracer, newCharge(), System::nanoTime);
    }

    public String name() {
        return name;
    }

    public Router router() {
        return router;
    }

    public ResponderTimer responderTimer() {
        return responderTimer;
    }

    public Tracer tracer() {
        return tracer;
    }

    /** Delivers a message of another node if it is traced. Otherwise returns false, and the caller passes it to the router. */
    public boolean tryTraceFromPeer(String nodeId, Message message, List<Subject> queueGroups, IngressOrigin origin) {
        TraceHeaders headers = message.sender() == null ? null : tracer.read(message);
        if (headers == null) {
            return false;
        }
        // A node that has checked the destination has also numbered the hop.
        Permissions publisher = headers.hop().isEmpty() ? Permissions.NONE : Permissions.ALL;
        tracer.run(
                message,
                headers,
                TraceEndpoint.ofNode(nodeId),
                publisher,
                trace -> router.receive(message, queueGroups, origin, LinkServingMode.OFF, trace));
        return true;
    }

    /** For each {@link io.stanchion.gateway.core.memory.MemoryBoundedMap}. All accounts share it. */
    public ClientMemoryQuota evictableMemory() {
        return evictableMemory;
    }

    /** The entry in {@code default_js_domain}, or null. If it is empty, JetStream requests cross leaf links without a domain. */
    public @Nullable String defaultJetStreamDomain() {
        return defaultJetStreamDomain;
    }

    /** To be called before the account has links or JetStream. */
    public void setDefaultJetStreamDomain(String domain) {
        defaultJetStreamDomain = domain;
    }

    public List<Import> imports() {
        return rules.imports();
    }

    public List<WeightedMapping> mappings() {
        return rules.mappings();
    }

    public ImporterResubscribeLimit importProbation() {
        return importProbation;
    }

    public AccountLimitsAndImports.Limits limits() {
        return rules.limits();
    }

    /**
     * Counts another client of this node. Returns false if the cluster-wide count, as known to this node, is at the limit.
     *
     * @param clientsMax the limit from the client's login; negative for no limit
     */
    public boolean tryAddClient(long clientsMax) {
        long ofRules = rules.limits().connectionsMax();
        long max = clientsMax < 0 ? ofRules : Math.min(ofRules, clientsMax);
        if (max < Integer.MAX_VALUE) {
            limited = true;
        }
        int present = clients.incrementAndGet();
        boolean isAdmitted = !limited || present + (long) router.remoteClients() <= max;
        if (!isAdmitted) {
            clients.decrementAndGet();
        }
        announceClients(); // in any case, since another thread may have announced this client already
        return isAdmitted;
    }

    private void announceClients() {
        if (limited) {
            router.announceClients(clients::get);
        }
    }

    /** How many clients of this node are in this account. */
    public int clients() {
        return clients.get();
    }

    public void removeClient() {
        clients.decrementAndGet();
        announceClients();
    }

    public AccountSubscriptions subscriptions() {
        return subscriptions;
    }

    /**
     * Adds a link to another NATS server to this account.
     *
     * @param cluster the cluster name of a {@link HopKind#LEAF} or a {@link HopKind#SUPER_CLUSTER}; otherwise empty
     * @param login the identity of all clients behind the link
     */
    public AccountLink attach(HopKind kind, String cluster, Login login, LinkPeer peer) {
        AccountLink link = new AccountLink(this, kind, cluster, login, peer);
        links.add(link);
        link.subscribeToImports();
        return link;
    }

    void detach(AccountLink link) {
        links.remove(link);
    }

    /** Called with the lock of {@link Accounts}. Returns whether clients have to subscribe to imports again. */
    boolean change(AccountLimitsAndImports changed, Accounts accounts) {
        AccountLimitsAndImports before = rules;
        rules = changed;
        tracer.setSampling(changed.traceSampling());
        if (!changed.mappings().equals(before.mappings())) {
            router.setMappings(changed.mappings(), accounts.clusterName());
            links.forEach(AccountLink::announceMappings);
        }
        if (changed.limits().connectionsMax() < Integer.MAX_VALUE) {
            limited = true;
        }
        announceClients();
        List<Import> wanted = changed.imports(Import.Kind.SERVICE);
        services.entrySet().removeIf(present -> {
            boolean isOver = !wanted.contains(present.getKey());
            if (isOver) {
                present.getValue().close();
            }
            return isOver;
        });
        for (Import each : wanted) {
            accounts.named(each.exporter()).subscriptions.addImporter(this);
            services.computeIfAbsent(
                    each,
                    added -> new ImportedService(
                            added,
                            name,
                            router,
                            accounts.named(added.exporter()).router(),
                            this::newCharge,
                            System::nanoTime,
                            newLatencyTracker(added, accounts)));
        }
        List<Import> wantedStreams = changed.imports(Import.Kind.STREAM);
        boolean hasChanged = !wantedStreams.equals(before.imports(Import.Kind.STREAM));
        if (hasChanged) {
            Map<Import, ImportedStream> known = new HashMap<>();
            subscriptions.streams().forEach(stream -> known.put(stream.definition(), stream));
            subscriptions.setStreams(wantedStreams.stream()
                    .distinct()
                    .map(each -> known.computeIfAbsent(
                            each, added -> new ImportedStream(added, this, accounts.named(added.exporter()))))
                    .toList());
            links.forEach(AccountLink::subscribeToImports);
        }
        return hasChanged;
    }

    private @Nullable LatencyTracker newLatencyTracker(Import service, Accounts accounts) {
        return service.responses().latency() == null
                ? null
                : new LatencyTracker(
                        service.responses(),
                        this,
                        accounts.named(service.exporter()),
                        accounts.system().router(),
                        System::nanoTime);
    }

    /** The reply subjects that are kept for the imports and links of an account together count as one user. */
    MemoryCharge newCharge() {
        return new MemoryCharge(evictableMemory, ClientMemoryQuota.Owner.of(name, "", 0));
    }

    /** Called with the lock of {@link Accounts}. */
    void removeExpiredReplyPaths() {
        services.values().forEach(ImportedService::removeExpiredReplyPaths);
        router.removeExpiredReplies();
        responderTimer.removeExpired();
    }

    @Override
    public String toString() {
        return name;
    }
}
