package io.stanchion.gateway.link;

import io.netty.channel.EventLoop;
import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all links of one node share. They use the event loops and the limits of its clients. Thread-safe. */
public final class LinkContext {
    private static final Logger log = LoggerFactory.getLogger(LinkContext.class);

    private static final int LOOKUP_THREADS_MAX = 4;

    private final NatsServer server;
    private final NodeMetadata facts;
    private final LearnedAccounts learnedAccounts;
    private final Supplier<ClusterName> clusterName;
    private final Supplier<String> clusterIdentity;
    private final EventLoop control;
    private final LinkServingCoordinator serving;
    private final ClientMemoryQuota memory;
    private final LinkDirectory links = new LinkDirectory();
    private final JetStreamWarnings jetStreamWarnings = new JetStreamWarnings(this);
    private final ConnectionSlots loginSlots;
    private final FairExecutor lookups =
            new FairExecutor(Threads.numberedDaemons("link-dns"), ConcurrencyLimits.of(LOOKUP_THREADS_MAX));

    /** Null until the name of another member replaces that of this node. Changed under the lock of this object. */
    private volatile @Nullable ClusterName adoptedName;

    /** The two names may come from the replicated log, so nobody asks for them before {@link LinkService#open}. */
    public LinkContext(
            NatsServer server,
            NodeMetadata facts,
            Supplier<ClusterName> clusterName,
            Supplier<String> clusterIdentity) {
        this.server = server;
        this.facts = facts;
        MemoryPlan plan = server.accounts().memoryPlan();
        this.memory = ClientMemoryQuota.forLinks(plan);
        this.loginSlots = new ConnectionSlots(Integer.MAX_VALUE, plan.bytes(MemoryPool.LINK_LOGINS));
        this.learnedAccounts = new LearnedAccounts(server.accounts(), memory);
        this.clusterName = clusterName;
        this.clusterIdentity = clusterIdentity;
        this.control = server.eventLoops().next();
        this.serving = new LinkServingCoordinator(facts, Timers.of(control), server.state()::clusterNanos);
    }

    public NatsServer server() {
        return server;
    }

    public GatewayContext gateway() {
        return server.state();
    }

    /** The memory of routes, gateways and links to hubs. Clients cannot use it up. */
    public ClientMemoryQuota memory() {
        return memory;
    }

    public Accounts accounts() {
        return server.accounts();
    }

    public ConnectionLimits limits() {
        return server.limits();
    }

    public NodeMetadata facts() {
        return facts;
    }

    public String serverId() {
        return server.serverId();
    }

    public String serverName() {
        return server.serverName();
    }

    /** The name that all nodes of this cluster give to other servers. */
    public String clusterName() {
        return presentName().text();
    }

    public ClusterName presentName() {
        ClusterName adopted = adoptedName;
        return adopted == null ? clusterName.get() : adopted;
    }

    /** The {@link #clusterName} at the start of this node. */
    public String initialClusterName() {
        return clusterName.get().text();
    }

    /** Takes the cluster name of the server behind a route, if it has precedence. A hub learns a name only from CONNECT, so its link is dialled again. */
    public boolean tryAdopt(ClusterName other) {
        ClusterName former;
        synchronized (this) {
            former = presentName();
            if (!former.yieldsTo(other)) {
                return false;
            }
            adoptedName = other;
        }
        if (!former.text().equals(other.text())) {
            log.info("Cluster name updated to {}", other.text());
            links.closeLinksToHubs(CloseReason.WRONG_CLUSTER);
        }
        return true;
    }

    /** A random text that all nodes of this cluster share, and no other cluster. */
    public String clusterIdentity() {
        return clusterIdentity.get();
    }

    /** The fields that the INFO of every kind of link has. */
    public LinkJson newInfo() {
        ServerInfo info = server.clientPort(ConnectionType.STANDARD).info();
        return new LinkJson()
                .put("server_id", info.serverId())
                .put("server_name", info.serverName())
                .put("version", info.version())
                .put("go", "java")
                .put("proto", Link.PROTOCOL_VERSION)
                .put(LinkReceipts.INFO_FLAG, true)
                .put("headers", true)
                .put("max_payload", limits().payloadMaxBytes());
    }

    /** Whether the INFO of another server is a result of {@link #newInfo}. */
    public static boolean isOfStanchion(LinkJson info) {
        return info.text("go").equals("java");
    }

    /** The domain of this node's JetStream: null if JetStream is off, and empty if it has no domain. */
    public @Nullable String jetStreamDomain() {
        return server.clientPort(ConnectionType.STANDARD).info().jetStreamDomain();
    }

    /** The prefix of the API in this node's JetStream domain; null without one. A server with the same domain would serve its requests, too. */
    public @Nullable Subject jetStreamDomainApi() {
        String domain = jetStreamDomain();
        return domain == null || domain.isEmpty() ? null : Subject.of("$JS." + domain + ".API.");
    }

    /** The event loop that owns the diallers, and state that several links share. It also serves sockets, so it must not block. */
    public ScheduledExecutorService control() {
        return control;
    }

    public boolean inControlLoop() {
        return control.inEventLoop();
    }

    /** Runs a task on {@link #control}, unless the node has stopped. */
    public void execute(Runnable task) {
        try {
            control.execute(task);
        } catch (RejectedExecutionException e) {
            // All links have ended with the event loops.
        }
    }

    public JetStreamWarnings jetStreamWarnings() {
        return jetStreamWarnings;
    }

    public LearnedAccounts learnedAccounts() {
        return learnedAccounts;
    }

    public LinkServingCoordinator serving() {
        return serving;
    }

    public LinkDirectory links() {
        return links;
    }

    /**
     * Reserves a port, which opens later.
     *
     * @param port 0 or less for any free port
     * @throws IOException if the address is in use or not local
     */
    public LinkAcceptor reserve(LinkProtocol protocol, String host, int port) throws IOException {
        return new LinkAcceptor(this, protocol, host, Math.max(0, port));
    }

    /** Begins to dial. {@code dialects} is called on the event loop of each new link. */
    public LinkDialler dial(DialSettings settings, Function<Link, LinkDialect> dialects) {
        LinkDialler dialler = new LinkDialler(this, settings, dialects);
        dialler.start();
        return dialler;
    }

    /** Closes all links after their pending output, and every link that opens later. */
    public void closeLinks() {
        links.closeAll(CloseReason.SERVER_SHUTDOWN);
    }

    /** Whether this node knows two accounts of applications. The default account always exists, so it counts only if a client can log in to it. */
    boolean hasSeveralTenants() {
        int builtIn = server.authenticator().admitsToDefaultAccount() ? 1 : 2;
        return accounts().all().size() - builtIn > 1;
    }

    /** Like {@link #hasSeveralTenants}, but an account in which no application listens does not count. */
    boolean hasActiveTenantBesides(String name) {
        for (Account account : accounts().all()) {
            boolean isTenant = !account.equals(accounts().system())
                    && (!account.equals(accounts().global())
                            || server.authenticator().admitsToDefaultAccount());
            if (isTenant && !account.name().equals(name) && account.router().hasApplicationInterest()) {
                return true;
            }
        }
        return false;
    }

    ConnectionSlots loginSlots() {
        return loginSlots;
    }

    /** For DNS lookups, which block. Hosts are served round-robin. */
    FairExecutor lookups() {
        return lookups;
    }
}
