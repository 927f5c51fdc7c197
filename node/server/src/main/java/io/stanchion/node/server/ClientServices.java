package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Requests;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.external.ExternalNats;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WarmUp;
import io.stanchion.gateway.service.ExposedChannels;
import io.stanchion.gateway.stan.StanContext;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.gateway.stan.StanService;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.admin.AdminCommands;
import io.stanchion.node.admin.AdminService;
import io.stanchion.node.admin.ImportWait;
import io.stanchion.node.admin.OldServerCheck;
import io.stanchion.node.calls.CallContext;
import io.stanchion.node.calls.FollowerAnswers;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.DrainBarrier;
import io.stanchion.node.cluster.FeatureLevelUpgrader;
import io.stanchion.node.cluster.GroupClock;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.delivery.AckForwarder;
import io.stanchion.node.delivery.Clocks;
import io.stanchion.node.delivery.DeadLetterRules;
import io.stanchion.node.delivery.LeaderContext;
import io.stanchion.node.delivery.LeaderSettings;
import io.stanchion.node.delivery.Leadership;
import io.stanchion.node.lifecycle.PeriodicTask;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.raft.ParkedWork;
import io.stanchion.node.raft.Voters;
import io.stanchion.node.resolver.AccountResolver;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.node.server.jetstream.JetStreamParts;
import io.stanchion.proto.LargeRecord;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.admin.NodeInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The third of the three assemblies: the components that serve clients. Clients connect to this node's NATS server or to an external NATS
 * server. With an external server, this node opens no client port.
 */
final class ClientServices {
    private static final int REQUESTS_MAX = 100_000;

    /** A process sends fewer ack frames than this per millisecond, so no number is used twice. */
    private static final int FRAMES_BITS = 20;

    private static final long ACKS_POLL_MILLIS = 250;

    private final NodeConfig config;
    private final LocalReplica replica;
    private final ScheduledExecutorService timers;
    private final CloseStack closeStack;
    private final StanCounters counters = new StanCounters();
    private final ReplicaSubscriptionNames names;

    /** Completes when the classes behind the client port are loaded, if the first client should not wait for them. */
    private volatile CompletableFuture<Void> warmUp = CompletableFuture.completedFuture(null);

    /** The accounts with streaming, excluding the home account. */
    private volatile Set<String> moreStreaming;

    private volatile DeadLetterRules deadLetters;
    private volatile AdminConfig admin;

    private final MessageBus bus;
    private final AccountBuses paths;
    private final AckForwarder acks;
    private final ClientAccess access;

    /** Null if the clients use an external NATS server. */
    private final @Nullable LocalClientAccess own;

    private final NatsServer gateway;

    private final ClientAccounts clientAccounts;

    /** Null if JetStream is off. */
    private final @Nullable JetStreamNode jetStream;

    private final Leadership leadership;
    private final ReplicaRole role;
    private final AdminParts adminParts;

    /**
     * Builds all components without starting them. The client port is reserved but stays closed.
     *
     * @throws IOException if the port is in use, or the external NATS server is unreachable
     */
    ClientServices(
            NodeConfig config,
            Path dataDirectory,
            Accounts accounts,
            ClusterPeers links,
            LocalReplica replica,
            ClusterMember member,
            ReplicaEvents reports,
            StartupBanner lines,
            ScheduledExecutorService timers,
            CloseStack closeStack)
            throws IOException, InterruptedException {
        this.config = config;

        this.moreStreaming = config.accounts().moreStreaming();
        this.deadLetters = ComponentConfigs.leader(config).deadLetters();
        this.admin = config.admin();

        this.replica = replica;
        this.timers = timers;
        this.closeStack = closeStack;
        config.accounts().rules().forEach(accounts::change);
        this.names = new ReplicaSubscriptionNames(replica.machine()::view);
        this.acks = new AckForwarder(
                config.cluster().nodeId(),
                replica.raft()::leader,
                links,
                this::leadership,
                term -> onNewTerm(accounts, term),
                this::clientsIn,
                Timers.of(timers),
                links.process() << FRAMES_BITS);
        links.onAcks(acks::onFrame);
        PartitionNode partition = new PartitionNode(config, links, replica, member, counters);
        if (config.streaming().external().isOn()) {
            ExternalNats nats = closeStack.add(
                    "connection to NATS", ExternalClientAccess.connect(config, member.reports()::onFault));
            this.bus = nats;
            partition.announceUnlessPartitioned(config, nats);
            this.paths = closeStack.add("requests", newPaths(accounts));
            this.access = new ExternalClientAccess(
                    config,
                    nats,
                    replica.raft(),
                    replica.group(),
                    new AdminCalls(links.tls()),
                    replica.log(),
                    timers,
                    () -> replica.importWait().isWaiting() || member.isForming(),
                    partition.claim(config, nats, closeStack),
                    (admitting, factory) -> newService(QualifiedName.HOME, admitting, () -> true, factory));
            this.own = null;
            this.gateway = NatsServer.withoutClients(config.gateway(), accounts);

        } else {
            Router home = accounts.named(config.accounts().streaming()).router();
            PartitionClaim claim = partition.claimOverLinks(config, home, closeStack);
            this.bus = home;
            this.paths = closeStack.add("requests", newPaths(accounts));
            StanService.Factory services = claim == null ? StanService::new : claim.partition()::newService;
            this.own = new LocalClientAccess(
                    account -> newService(account, clientsIn(account), links::isComplete, services), moreStreaming);
            this.access = claim == null ? own : new LinkedPartitionAccess(own, claim, home);
            this.gateway =
                    NatsServer.prepare(config.gateway(), accounts, replica.log()::isSaturated, links::isComplete);
        }
        this.clientAccounts = new ClientAccounts(
                config, dataDirectory, gateway, accounts.system().router());
        this.leadership = closeStack.add("leadership", newLeadership(member));

        this.role = new ReplicaRole(lines, leadership, replica, access);
        this.jetStream = newJetStream(accounts, links, member, reports);
        this.adminParts = new AdminParts(config, replica, leadership, paths, jetStream);
        reports.register(role);
        replica.log().onSaturationEnded(gateway::resumePublishers);
        exemptLightAccounts(replica.log().parked(), config.accounts().streaming());
        links.onClientAddresses(gateway::advertise);
        keepPublishOrder(links);
    }

    /** In the log, the channels of the home account have no account name, and its streams have one. */
    private void exemptLightAccounts(ParkedWork parked, String home) {
        gateway.exemptFromSaturation(
                account -> parked.isExempt(account) && (!account.equals(home) || parked.isExempt(QualifiedName.HOME)));
        parked.onExempted(gateway::resumePublishers);
    }

    private void keepPublishOrder(ClusterPeers links) {
        DrainBarrier barrier = new DrainBarrier(
                links,
                nodeId -> links.stats(nodeId).stopping(),
                gateway.drainingPublishers()::drained,
                new GroupClock(Clock.systemUTC(), links::clocks, links::size),
                replica.machine()::appliedClockNanos,
                Timers.of(timers),
                links.process() << FRAMES_BITS);
        links.onDrain(barrier::onFrame);
        gateway.orderBy(barrier);
    }

    private @Nullable JetStreamNode newJetStream(
            Accounts accounts, ClusterPeers links, ClusterMember member, ReplicaEvents reports) {
        CallContext calls = new CallContext(
                config.cluster().nodeId(),
                links,
                replica.raft()::leader,
                replica.raft()::term,
                new Voters(replica.raft())::areQuorum,
                replica.machine()::appliedIndex,
                Timers.of(timers),
                System::nanoTime);
        boolean isOn = config.jetStream().isOn();
        links.onLeaderFrames(new FollowerAnswers(calls, () -> isOn && role.isOpen())::onFrame);
        if (!isOn) {
            return null;
        }
        JetStreamNode node = new JetStreamNode(
                config,
                new JetStreamParts(
                        accounts,
                        gateway,
                        links,
                        replica.machine(),
                        replica.raft(),
                        replica.group(),
                        replica.log(),
                        leadership,
                        calls,
                        member.reports()::onLeaderFault));
        reports.register(node);
        return node;
    }

    /** Called before this node answers the request of a new leader for its acks. */
    private void onNewTerm(Accounts accounts, long term) {
        accounts.onNewTerm(Term.of(term));
        if (jetStream != null) {
            jetStream.resendCalls();
        }
    }

    private AccountBuses newPaths(Accounts accounts) {
        return new AccountBuses(
                newPath(bus), account -> newPath(accounts.named(account).router()));
    }

    /** @param account empty for the home account */
    private MessageBus clientsIn(String account) {
        return paths.in(account).bus();
    }

    private AccountBuses.Path newPath(MessageBus clients) {
        return new AccountBuses.Path(clients, new Requests(clients, Timers.of(timers), REQUESTS_MAX));
    }

    /** @param account empty for the home account */
    private StanService newService(
            String account, MessageBus clients, BooleanSupplier allNodesInTouch, StanService.Factory factory) {
        StanSubjects subjects = new StanSubjects(
                config.streaming().clusterId(), config.streaming().discoverPrefix(), account);
        StanContext context = new StanContext(
                clients,
                paths.in(account).requests(),
                Timers.of(timers),
                replica.log(),
                acks.uncommitted(),
                new ReplicaSessions(replica.machine()),
                names,
                channel -> deadLetters.originsOf(channel),
                jetStream == null
                        ? ExposedChannels.NONE
                        : jetStream.exposedIn(
                                account.isEmpty() ? config.accounts().streaming() : account),
                allNodesInTouch);
        return factory.create(subjects, context, counters);
    }

    private Leadership newLeadership(ClusterMember member) {
        Clocks clocks = new Clocks(replica.machine()::logClockNanos, System::nanoTime, System::currentTimeMillis);
        Leadership created = new Leadership(
                ComponentConfigs.leader(config),
                new LeaderContext(
                        paths,
                        replica.log(),
                        acks,
                        replica.raft()::isHeardByMajority,
                        replica.machine().messages(),
                        counters,
                        clocks,
                        names::clientOf,
                        member.reports()::onLeaderFault));
        created.beginOnlyIf(access::mayBeginTerm);
        return created;
    }

    /** @param condition the health of this node */
    AdminService newAdminService(ClusterPeers links, FeatureLevelUpgrader level, Supplier<NodeInfo> condition) {

        AdminCommands adminCommands = new AdminCommands(
                replica.log(),
                new OldServerCheck(replica.importWait(), access::hasDuplicateServer),
                level,
                replica.machine().view(),
                adminParts.streams(),
                replica::adminPublishRefusal,
                this::adminPayloadMaxBytes,
                () -> moreStreaming);
        return adminParts.newService(links, adminCommands, condition);
    }

    /** Starts accepting streaming requests. They wait in the proposal queue until there is a leader. */
    void start() {
        closeStack.add("last acks", acks.uncommitted()); // after the clients are gone
        closeStack.add("streaming service", access).start();
        if (jetStream != null) {
            closeStack.add("JetStream", jetStream).start(timers);
        }
        closeStack.add("gateway", gateway);
        clientAccounts.start(timers, closeStack);
        var unused = timers.scheduleWithFixedDelay(
                new PeriodicTask("sending acks again", acks.uncommitted()::resendOverdue),
                ACKS_POLL_MILLIS,
                ACKS_POLL_MILLIS,
                TimeUnit.MILLISECONDS);
        var unusedToo = timers.scheduleWithFixedDelay(
                new PeriodicTask("watching the certificates for clients", () -> gateway.warnOfExpiry(Instant.now())),
                0,
                1,
                TimeUnit.DAYS);
    }

    /** Loads the classes of a leader's term ahead of time. In a cold process that would delay a failover. */
    void preloadClasses() {
        leadership.preloadClasses();
    }

    /** Loads the classes behind the client port in the background. */
    void warmUp() {
        if (own != null) {
            warmUp = WarmUp.begin(config.gateway().tls());
        }
    }

    /** Whether the classes that serve the first client are already loaded. */
    boolean isWarm() {
        return warmUp.isDone();
    }

    /** Starts accepting clients. Returns false if this node is already stopping. */
    boolean open() throws IOException, InterruptedException {
        access.open();
        return gateway.open();
    }

    /** Why clients are not served although the replica is healthy, in a few words; empty if they are. Any thread. */
    String notReadyReason() {
        if (replica.importWait().isWaiting()) {
            return ImportWait.REASON;
        } else if (!role.isOpen()) {
            return "the port for clients is not open yet";
        }
        return access.notReadyReason();
    }

    /** Why clients that are served can't publish, in a few words; empty if they can. Any thread. */
    String publishRefusal() {
        return StanErrors.of(Refusals.of(replica.log().publishRefusal())).replace("stan: ", "");
    }

    /** Applies new leader settings. Every node needs the dead-letter rules, because permissions depend on them. Any thread. */
    void reconfigure(LeaderSettings changed) {
        deadLetters = changed.deadLetters();
        leadership.reconfigure(changed);
    }

    /** Applies the settings that can change while clients are connected. Any thread. */
    void reconfigure(NodeConfig changed) throws IOException {
        GatewayConfig running =
                config.gateway().toBuilder().webSocket(gateway.webSocket()).build();
        clientAccounts.reconfigure(
                ComponentConfigs.reloaded(running, changed.gateway()),
                changed.accounts().rules());
        admin = admin.reloaded(changed.admin());
        reconfigureJetStream(changed);
        serveMore(changed.accounts());
    }

    private void serveMore(AccountsConfig changed) {
        if (own == null || !changed.streaming().equals(config.accounts().streaming())) {
            return; // changing the home account needs a restart, and the current home account must not be served twice
        }
        Set<String> all = new TreeSet<>(moreStreaming);
        all.addAll(changed.moreStreaming());
        moreStreaming = Set.copyOf(all);
        own.addAccounts(all);
    }

    /** Applies the limits and the accounts of JetStream. Any thread. */
    void reconfigureJetStream(NodeConfig changed) {
        if (jetStream != null) {
            jetStream.reconfigure(changed.jetStream());
        }
    }

    /** Why JetStream is configured but not served, in a few words; empty otherwise. Any thread. */
    String jetStreamUnreadyReason() {
        return jetStream == null ? "" : jetStream.unreadyReason();
    }

    /** Whether no response is waiting for a reconnecting client. */
    boolean hasAnsweredAll() {
        return access.hasAnsweredAll() && (jetStream == null || jetStream.hasAnsweredAll());
    }

    /** Null if JetStream is off. */
    @Nullable
    JetStreamNode jetStream() {
        return jetStream;
    }

    MessageBus bus() {
        return bus;
    }

    Leadership leadership() {
        return leadership;
    }

    ClientAccess access() {
        return access;
    }

    /** The current admin configuration of this node. */
    AdminConfig admin() {
        return admin;
    }

    @Nullable
    AccountResolver resolver() {
        return clientAccounts.resolver();
    }

    NatsServer gateway() {
        return gateway;
    }

    AdminParts adminParts() {
        return adminParts;
    }

    ReplicaRole role() {
        return role;
    }

    StanCounters counters() {
        return counters;
    }

    /** The memory for the large messages that clients send. */
    LargeMessageMemory.Usage largeMessages() {
        return bus instanceof ExternalNats nats
                ? nats.largeMessages()
                : gateway.metrics().largeMessages();
    }

    /** A low {@code max_payload} does not restrict operators. */
    private int adminPayloadMaxBytes() {
        int configured = Math.max(gateway.limits().payloadMaxBytes(), LargeRecord.INLINE_BYTES_MAX);
        return Math.min(bus.payloadMaxBytes(), configured);
    }
}
