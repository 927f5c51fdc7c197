package io.stanchion.node.server;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.node.admin.AdminService;
import io.stanchion.node.admin.HistorySampler;
import io.stanchion.node.admin.NatsMembershipRequests;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.HealthCheck;
import io.stanchion.node.cluster.LinkAssigner;
import io.stanchion.node.cluster.Quarantine;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.ListenAddresses;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.monitor.MonitorEndpoints;
import io.stanchion.node.monitor.MonitorServer;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.NodeView;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.sql.TemporaryCache;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DirectorySize;
import io.stanchion.node.system.SystemServices;
import io.stanchion.raftsm.tier.TierMetrics;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It is built from three assemblies: the {@link LocalReplica}, the {@link MembershipServices} and the {@link ClientServices}.
 * The constructor builds them, {@link #run} starts them; events of the state machine reach them through {@link ReplicaEventDispatcher}.
 *
 * <p>{@link #start}, {@link #drain} and {@link #close} block, and must be called by one thread.
 */
public final class StanchionNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StanchionNode.class);
    private static final String LEADERSHIP_TRANSFER = "leadership hand-over";

    private final NodeConfig config;
    private volatile NodeConfig reloadedConfig;
    private final CloseStack closeStack;
    private final StartupBanner lines;
    private final FaultToleranceMember group;
    private final NodeStorage storage;
    private final ClusterPeers links;
    private final ScheduledExecutorService timers;
    private final CertificateReloader certificates;
    private final LocalReplica replica;
    private final MembershipServices member;
    private final ClientServices clients;
    private final NodeLinks serverLinks;
    private final LinkAssigner linkAssigner;
    private final TierMetrics tierMetrics = new TierMetrics();
    private final HealthCheck healthCheck;
    private final AdminService admin;
    private final int monitorPort;
    private final SystemServices system;
    private volatile Instant configLoaded = Instant.now();
    private final NodeEventListener events;

    /**
     * Builds and starts a node. Blocks until it is a member of its cluster, or the active server of its group, without a time limit. The client port may open later, which
     * {@link NodeEventListener#onOpen} reports. If the start fails, all components are closed before the exception is thrown.
     *
     * @param events receives each event at most once
     * @throws IOException if, for example, the data directory cannot be used or a port is taken
     */
    public static StanchionNode start(NodeConfig config, TemporaryCache temporaryCache, NodeEventListener events)
            throws IOException, InterruptedException {
        CloseStack closeStack = new CloseStack();
        try {
            StanchionNode node = new StanchionNode(
                    HeapRequirement.fitPayload(config, log::warn), temporaryCache, events, closeStack);
            node.run();
            return node;
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            CountDownLatch closed = new CountDownLatch(1);
            events.onStartFailed(closed);
            closeStack.close();
            closed.countDown();
            throw e;
        }
    }

    private StanchionNode(
            NodeConfig config, TemporaryCache temporaryCache, NodeEventListener events, CloseStack closeStack)
            throws IOException, InterruptedException {
        String streamingId = Nuid.next(); // of this run of the streaming server
        log.info("STREAM: ServerID: {}", streamingId);
        this.config = config;
        this.reloadedConfig = config;
        this.events = events;
        this.closeStack = closeStack;
        NodeSqlDatabase database = NodeSqlDatabase.open(config, temporaryCache, events, closeStack);
        this.group = FaultToleranceMember.awaitTurn(config, streamingId, database.lock(), events, closeStack);
        this.storage = NodeStorage.open(config, database, closeStack);
        this.timers = newTimers(closeStack);
        this.certificates = closeStack.add("certificates", new CertificateReloader(config));
        Accounts accounts = new Accounts(config.accounts().system(), config.memory());
        ReplicaEventDispatcher reports = new ReplicaEventDispatcher(group::guardWrite, storage.data());
        storage.data().marks().onSyncFailure(reports::onFault);
        this.links = new ClusterPeers(config, accounts, storage.data().incarnation());

        this.replica = LocalReplica.build(config, storage, links, reports, closeStack);
        this.member = new MembershipServices(config, storage, links, replica, reports, events, timers, closeStack);
        this.lines = new StartupBanner(
                config, () -> replica.machine().view().totals().channels());
        NodeContext context = new NodeContext(config, accounts, links, replica, member, timers, closeStack);
        this.clients = new ClientServices(context, storage, reports, lines);

        this.serverLinks = closeStack.add(
                "ports for links",
                new NodeLinks(
                        config,
                        clients.gateway(),
                        links.facts(),
                        () -> replica.machine().view().foundedNanos()));
        this.linkAssigner = newLinkAssigner();
        this.healthCheck = new HealthCheck(
                config.cluster().isStandalone(),
                replica.raft(),
                member.membership(),
                member.quarantine(),
                member.rebuilder(),
                clients::notReadyReason,
                clients::publishRefusal,
                events);
        this.admin = clients.adminParts()
                .newService(
                        links,
                        member.level(),
                        new NodeHealth(
                                healthCheck,
                                replica,
                                member,
                                clients,
                                config.memory().limitCounters().faults(),
                                Instant.now()));
        NodeInfo nodeInfo = ComponentConfigs.nodeInfo(config, clients.gateway(), streamingId);
        NodeView view = new RunningNodeView(
                healthCheck,
                replica,
                member,
                clients,
                links,
                serverLinks,
                group,
                new DirectorySize(storage.data().raft()),
                tierMetrics,
                () -> configLoaded);
        group.handOverTo(clients.gateway());
        MonitorEndpoints pages = startMonitor(nodeInfo, view);
        this.monitorPort = pages.port();
        this.system = new SystemServices(nodeInfo, view, pages, Clock.systemUTC());
    }

    private LinkAssigner newLinkAssigner() {
        return new LinkAssigner(
                replica.raft(),
                replica.group(),
                replica.log(),
                replica.machine().view(),
                serverLinks.context().serving(),
                links.facts(),
                links.process(),
                config.memory().limitCounters());
    }

    /** Monitoring starts first, so that it can report why the node is not ready. Without a monitoring port, only the pages are created. */
    private MonitorEndpoints startMonitor(NodeInfo nodeInfo, NodeView view) throws IOException {
        NodeInfo.Monitor monitor = ComponentConfigs.monitor(config);
        if (!config.monitor().isOn()) {
            return new MonitorEndpoints(nodeInfo, monitor, view, Clock.systemUTC());
        }
        return closeStack
                .add("monitor", MonitorServer.start(monitor, nodeInfo, view, Clock.systemUTC(), admin::answer))
                .pages();
    }

    /** Tasks that are submitted while the node stops are dropped. */
    private static ScheduledExecutorService newTimers(CloseStack closeStack) {
        ScheduledExecutorService timers = new ScheduledThreadPoolExecutor(
                1, Threads.daemons("node-timers"), new ThreadPoolExecutor.DiscardPolicy());
        closeStack.add("timers", timers::shutdownNow);
        return timers;
    }

    /**
     * Starts the components. The order matters: a component may depend on all that were started before it. {@link CloseStack} stops them in
     * reverse order.
     */
    private void run() throws IOException, InterruptedException {
        boolean isReadySoon = config.cluster().isStandalone()
                && storage.data().stage() == DataDirectory.Stage.NEW
                && !config.streaming().waitsForImport()
                && !config.jetStream().isOn();
        clients.transport().warmUp();
        closeStack.add("log", replica.log()).start();
        closeStack.add("peers", links);
        links.tls().useOcsp(clients.gateway().state().ocsp());
        clients.start();
        closeStack.add("links", serverLinks); // once more, so that the links close before the gateway
        certificates.start(clients.gateway(), links, serverLinks, clients.resolver());
        serverLinks.watchExpiry(timers);
        clients.gateway()
                .state()
                .ocsp()
                .setStopListener(reason -> events.onFault("OCSP stapling", new ExternalFailureException(reason)));
        serveOperators();
        closeStack.add(LEADERSHIP_TRANSFER, this::transferLeadership);

        ReadinessGate opening =
                new ReadinessGate(healthCheck, links, replica, clients, serverLinks, timers, this::onOpen, events);
        if (isReadySoon) {
            opening.begin(true);
        }
        member.connectToPeers(healthCheck, admin);
        lines.onStart();
        clients.leadership().preloadClasses();
        serveSystemAccount();
        member.startReplica(); // waits until enough other nodes have reported their watermarks for this node
        member.startMonitors(healthCheck);
        linkAssigner.start(timers);
        startTieredStorage();
        member.monitorHeaps(
                heapBytes -> HeapRequirement.budgetCapBytes(reloadedConfig, heapBytes),
                clients.leadership()::capMemory);
        member.join(); // waits until this node is a member

        if (config.monitor().isOn()) {
            closeStack.add("history", new HistorySampler(admin)).start();
        }
        if (!isReadySoon) {
            opening.begin(false);
        }
        clients.access().awaitServing();
        if (config.cluster().isStandalone()) {
            var unused = opening.recovered().thenRun(this::startAdminAccess);
        }
        log.debug("all parts are started");
    }

    private void startTieredStorage() {
        if (config.tieredStorage().isOn()) {
            closeStack
                    .add(
                            "offloading",
                            new TierService(
                                    config.tieredStorage(), replica, tierMetrics, member.reports()::onLeaderFault))
                    .start();
        } else {
            TierService.watchWithoutStorage(replica, tierMetrics, timers);
        }
    }

    /** Loading the classes of the admin port takes half a second of CPU time. Recovery has priority until clients are served. */
    private void startAdminAccess() {
        Threads.startDaemon("admin-port", () -> member.openAdminPort(healthCheck, admin));
    }

    /** With an external NATS server, that server has the system account. */
    private void serveSystemAccount() {
        if (!config.streaming().external().isOn()) {
            closeStack.add("system account", system).start(events::reload, timers);
            clients.gateway().setConnectionListener(system.clientEvents());
            clients.gateway().state().ocsp().setRejectionListener(system::onOcspRejection);
        }
    }

    private void transferLeadership() {
        replica.group().transferLeadership();
        clients.leadership().handOver(); // to its own next start, if no other node has taken over
    }

    private void onOpen() {
        try {
            events.onOpen(listeners());
        } catch (IOException e) {
            log.error("{}", e.getMessage());
        }
    }

    /** Serves the NATS requests that add and remove members. */
    private void serveOperators() {
        if (config.cluster().allowsAddRemoveNode() && !config.cluster().isStandalone()) {
            closeStack.add(
                    "node requests",
                    new NatsMembershipRequests(
                            clients.transport().bus(),
                            replica.raft(),
                            ComponentConfigs.raft(config),
                            new AdminCalls(links.tls()),
                            () -> clients.adminParts().settings().needsLogin()));
        }
    }

    private ListenAddresses listeners() throws IOException {
        WebSocketConfig webSocket = clients.gateway().webSocket();
        return new ListenAddresses(
                urls(config.gateway().host(), clientPort()),
                urls(config.monitor().host(), monitorPort),
                config.monitor().secure(),
                urls(webSocket.host(), webSocket.port()),
                webSocket.tls().isOn(),
                serverLinks.ports());
    }

    private static List<String> urls(String host, int port) throws IOException {
        return port == 0 ? List.of() : NatsServer.urlsOf(host, port);
    }

    /** Called after a reload has applied all settings that need no restart. Any thread. */
    public void onReloaded() {
        configLoaded = Instant.now();
    }

    /** Applies the settings that a leader can change during its term. Any thread. */
    public void reconfigure(NodeConfig changed) {
        reloadedConfig = changed;
        clients.reconfigureLeader(changed);
    }

    /** Throws if {@link #renewCertificates} would, and changes nothing. Any thread. */
    public void checkCertificates(NodeConfig changed) throws IOException {
        links.checkCertificates(changed);
    }

    /** Reloads this node's certificates or shared secret. Connections to other nodes stay open; any thread. */
    public void renewCertificates(NodeConfig changed) throws IOException {
        certificates.reconfigure(links, changed);
    }

    /** Applies the settings that can change while clients are connected. Any thread. */
    public void reconfigureClients(NodeConfig changed) throws IOException {
        clients.reconfigureClients(changed);
    }

    /** Throws if {@link #reconfigureLinks} would, and changes nothing. Any thread. */
    public void checkLinks(NodeConfig changed) throws IOException {
        serverLinks.check(changed.links(), changed.gateway().ocsp());
    }

    /** Applies the settings of the links to other servers. Their addresses and names must be unchanged. Any thread. */
    public void reconfigureLinks(NodeConfig changed) throws IOException {
        serverLinks.reconfigure(changed.links());
    }

    /** The port that clients connect to; 0 if they use an external NATS server. */
    public int clientPort() {
        return clients.gateway().port();
    }

    /** The HTTP monitoring port; 0 if monitoring is off. */
    public int monitorPort() {
        return monitorPort;
    }

    /** Why this node should not be sent clients, in a few words; empty if it is ready. */
    public String notReadyReason() {
        return healthCheck.notReadyReason();
    }

    /** Whether this node is the Raft leader, as far as it knows. */
    public boolean isLeader() {
        return replica.raft().isLeader();
    }

    /** The quarantine of this node's data. */
    public Quarantine quarantine() {
        return member.quarantine();
    }

    /**
     * Transfers leadership and moves the clients to other nodes, so that nothing depends on this node any more. Call {@link #close} next.
     * Blocks for the clients' grace period, plus a few seconds at most.
     */
    public void drain(DrainDeadline drainDeadline) throws InterruptedException {
        healthCheck.markStopping();
        if (member.discovery().hasGivenWay()) {
            return; // messages that were acknowledged during the grace period would be missing in the other cluster
        }
        system.onLameDuck();
        linkAssigner.handOver();
        serverLinks.becomeLameDuck();
        new GracefulShutdown(
                        this::resign,
                        clients.gateway(),
                        clients::unstoredBytes,
                        replica.raft()::canStore,
                        clients::hasAnsweredAll,
                        config.cluster().elections().maxMillis())
                .run(drainDeadline);
    }

    private void resign() throws InterruptedException {
        member.announceStopping();
        if (links.connected().isEmpty()) {
            clients.leadership().handOver(); // before the connections close, which would lose deliveries
        }
        clients.leadership().endPulls();
    }

    /** Transfers leadership, stops serving, and flushes pending writes. */
    @Override
    public void close() {
        closeStack.close();
    }

    /** Does the same as {@link #close} in a process that exits right afterwards. */
    public void closeForExit() {
        closeStack.closeForExit();
    }

    /** Stops without notifying the other nodes, which see this as a crash. */
    public void abandon() {
        closeStack.forget(LEADERSHIP_TRANSFER);
        closeStack.close();
    }
}
