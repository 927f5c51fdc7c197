package io.stanchion.node.server;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.gateway.stan.StanService;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import io.stanchion.node.cluster.RaftAdmin;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.DoublingTimeout;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.raft.BatchingProposer;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The streaming service as a client of an external NATS server. All nodes are connected, but only the leader subscribes: with two
 * subscribers each message would be stored twice. A queue group would not help, because the server keeps a dead member for minutes and
 * sends part of the messages to it.
 *
 * <p>A leader that is cut off from its followers learns late that there is a new leader. So it blocks requests when it has not heard from a
 * majority for a while, which is shorter than an election takes, and drops them when it has lost leadership.
 *
 * <p>While the cluster waits for an import, no node subscribes. So the old server may still serve the clients of the same NATS server.
 */
final class ExternalStanFrontend implements StanFrontend {
    private static final Logger log = LoggerFactory.getLogger(ExternalStanFrontend.class);
    private static final long PROBE_MILLIS = 250;

    /** An import may keep the machine of the old server busy. If there is no responder, the NATS server reports that at once. */
    private static final long IMPORT_PROBE_MILLIS = 10_000;

    private static final long POLL_MILLIS = 50;

    private final NodeConfig config;
    private final ExternalNatsConnection nats;
    private final RaftNode raft;
    private final RaftAdmin group;
    private final AdminCalls calls;
    private final BatchingProposer raftLog;
    private final ScheduledExecutorService timers;
    private final BooleanSupplier waitsForImport;
    private final @Nullable PartitionClaim claim;
    private final BiFunction<MessageBus, StanService.Factory, StanService> newService;
    private final RequestAdmission admission;

    /** Role changes arrive on Ratis threads, and {@link #close} runs on another thread. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable StanService serving;
    private final CountDownLatch hasLed = new CountDownLatch(1);
    private volatile boolean leads;
    private volatile boolean mustProbe;
    private volatile boolean serves;
    private volatile boolean closed;
    private final DoublingTimeout disconnectTimeout = new DoublingTimeout();

    /**
     * @param nats from {@link #connect}; closed by its owner, after this
     * @param claim null without partitioning; closed by its owner, after this
     * @param newService creates the service for one term of leadership, on the given bus
     */
    ExternalStanFrontend(
            NodeContext node,
            ExternalNatsConnection nats,
            @Nullable PartitionClaim claim,
            BiFunction<MessageBus, StanService.Factory, StanService> newService) {
        this.config = node.config();
        this.nats = nats;
        this.raft = node.replica().raft();
        this.group = node.replica().group();
        this.calls = new AdminCalls(node.peers().tls());
        this.raftLog = node.replica().log();
        this.timers = node.scheduler();
        this.waitsForImport =
                () -> node.replica().importWait().isWaiting() || node.member().isForming();
        this.claim = claim;
        this.mustProbe = probesLate(config);
        this.newService = newService;
        this.admission = new RequestAdmission(() -> !raftLog.isSaturated(), this::ledAt, System::nanoTime);
    }

    /**
     * Connects to the NATS server.
     *
     * @throws IOException if there is no connection, or another streaming server serves these clients
     */
    static ExternalNatsConnection connect(NodeConfig config, BiConsumer<String, Throwable> onFault)
            throws IOException, InterruptedException {
        String name = "_NSS-" + config.streaming().clusterId() + "-general";
        ExternalNatsConnection nats = ExternalNatsConnection.connect(
                config.streaming().external(),
                name,
                reason -> onFault.accept(
                        "the NATS server no longer accepts this node's login", new ExternalFailureException(reason)),
                config.memory());
        try {
            if (config.cluster().isStandalone() && !probesLate(config) && probe(config, nats, PROBE_MILLIS)) {
                throw new IOException(rivalFound(config));
            }
        } catch (IOException | InterruptedException e) {
            nats.close();
            throw e;
        }
        log.info(
                "STREAM: connected to NATS at {}", config.streaming().external().shownUrls());
        return nats;
    }

    /** The old server may run during the wait for an import. Whether that wait is over is known only after the log is applied. */
    private static boolean probesLate(NodeConfig config) {
        return config.cluster().isStandalone() && config.streaming().waitsForImport();
    }

    private static String rivalFound(NodeConfig config) {
        return "discovered another streaming server with cluster ID \""
                + config.streaming().clusterId() + "\"";
    }

    /** Sends an empty connect request. Every streaming server answers it, and none opens a session for it. */
    private static boolean probe(NodeConfig config, ExternalNatsConnection nats, long millis)
            throws InterruptedException {
        if (config.streaming().partitioning()) {
            return false; // the other partitions would answer; the overlap check finds rivals
        }
        StanSubjects subjects = new StanSubjects(
                config.streaming().clusterId(), config.streaming().discoverPrefix());
        return nats.hasResponder(subjects.connects(), millis);
    }

    @Override
    public boolean hasDuplicateServer() throws InterruptedException {
        return claim == null ? probe(config, nats, IMPORT_PROBE_MILLIS) : claim.isTaken();
    }

    @Override
    public void start() {
        raftLog.memory().onResumed(admission::wakeWaiters);
        if (claim != null) {
            nats.deliverOnlyIf(() -> serves); // the first leader of a cluster serves only after its check
            claim.start(() -> leads, this::adjustService);
        }
        if (!config.cluster().isStandalone()) {
            FailureLoggingTask.schedule(
                    timers, "the check of NATS and the followers", this::poll, POLL_MILLIS, POLL_MILLIS);
        }
    }

    @Override
    public void open() throws InterruptedException {
        if (mustProbe && probe(config, nats, PROBE_MILLIS)) {
            throw new ExternalFailureException(rivalFound(config));
        }
        mustProbe = false;
        if (claim != null && raft.isLeader()) {
            claim.awaitFirstCheck();
        }
        if (adjustService() || claim != null) {
            flush();
        }
    }

    @Override
    public void onLeaderReady() {
        lock.lock();
        try {
            endService();
            leads = true;
            adjustService();
        } finally {
            lock.unlock();
        }
        hasLed.countDown();
    }

    private boolean shouldServe() {
        return leads
                && !closed
                && !mustProbe
                && !waitsForImport.getAsBoolean()
                && (claim == null || claim.isServable());
    }

    /** Starts or stops the service. Returns whether this call has started it. */
    private boolean adjustService() {
        lock.lock();
        try {
            if (!shouldServe()) {
                endService();
            } else if (serving == null) {
                // Requests are admitted only while this node may serve them.
                StanService service = newService.apply(
                        new LeaderOnlyBus(nats, admission::await),
                        claim == null ? StanService::new : claim.partition()::newService);
                serving = service;
                admission.open();
                service.start();
                serves = true;
                return true;
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onNotLeader() {
        leads = false;
        admission.close(); // before the lock: nothing more is admitted
        lock.lock();
        try {
            endService();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onChannelsListed(PartitionPatterns channels) {
        if (claim != null) {
            claim.reconfigure(channels);
        }
    }

    /** An import needs the settings, and comes before the check. */
    @Override
    public boolean mayBeginTerm() {
        return claim == null || claim.isServable() || waitsForImport.getAsBoolean();
    }

    private void endService() {
        admission.close();
        StanService service = serving;
        if (service != null) {
            serving = null;
            serves = false;
            service.close();
        }
    }

    /**
     * Blocks until a single node serves its clients; until then the NATS server answers them with "no responders". There is no time limit,
     * because the node may have to apply a long log first.
     */
    @Override
    public void awaitServing() throws InterruptedException {
        if (config.cluster().isStandalone()) {
            hasLed.await();
            flush();
        }
    }

    private void flush() throws InterruptedException {
        if (!nats.flush()) {
            log.warn("STREAM: the NATS server is slow to confirm subscriptions");
        }
    }

    /** Empty if this node is connected to the NATS server, and serves clients in case it leads. */
    @Override
    public String notReadyReason() {
        if (!nats.isConnected()) {
            return "not connected to NATS at " + config.streaming().external().shownUrls();
        }
        return raft.isLeader() && !serves ? "leader does not serve yet" : "";
    }

    /** Waits for no answers: while this node shuts down, the proposal queue is drained. */
    @Override
    public boolean hasAnsweredAll() {
        return true;
    }

    @Override
    public void close() {
        closed = true;
        onNotLeader();
    }

    private boolean ledAt(long nanos) {
        try {
            return config.cluster().isStandalone() || raft.heldLeaseAt(nanos);
        } catch (RuntimeException e) { // Ratis fails to answer for a moment while it changes roles
            log.debug("the role of this node is unknown", e);
            return false;
        }
    }

    private void poll() {
        if (serves != shouldServe()) { // the wait for an import has begun or ended
            adjustService();
        }
        admission.wakeWaiters();
        if (disconnectTimeout.isExpired(admission.isOpen() && !nats.isConnected(), System.nanoTime())) {
            Threads.startDaemon("nats-leader-transfer", this::transferLeadership);
        }
    }

    /** Transfers leadership to a node that is connected to the NATS server. If there is none, this node stays the leader. */
    private void transferLeadership() {
        List<String> ready = raft.members().stream()
                .filter(member -> !member.nodeId().equals(config.cluster().nodeId()))
                .filter(member -> !group.isSilent(member.nodeId())) // asking it would take the whole timeout
                .filter(this::isReady)
                .map(GroupMember::nodeId)
                .toList();
        if (ready.isEmpty()) {
            log.warn("STREAM: leading without a connection to NATS, and no other node has one; staying the leader");
            return;
        }
        log.warn("STREAM: leading without a connection to NATS, transferring leadership");
        try {
            group.transferAmong(ready::contains);
        } catch (IOException e) {
            log.warn("could not transfer leadership to one of {}: {}", ready, e.getMessage());
        }
    }

    /** Asks the member whether it is ready to serve, which includes its connection to the NATS server. */
    private boolean isReady(GroupMember member) {
        try {
            return calls.status(member.host(), member.peerPort())
                    .getNotReadyReason()
                    .isEmpty();
        } catch (IOException e) {
            return false;
        }
    }
}
