package io.stanchion.node.server;

import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.node.config.FaultToleranceConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.monitor.FaultToleranceStatus;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.SharedDirectoryLock;
import io.stanchion.node.storage.StoreLock;
import io.stanchion.proto.ft.Member;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of one process from standby to active server: it waits for the {@link StoreLock}, probes for rivals, and has the store prepared.
 * From then on it watches both the lock and the rivals, and reports a fault if it may not be active any more. There is no way back.
 *
 * <p>The starting thread calls {@link #open} and {@link #await}. Any thread may call the other methods.
 */
final class StandbyActivation {
    /** The lines of nats-streaming-server, which scripts look for. */
    static final String STANDBY_LINE = "STREAM: Starting in standby mode";

    static final String ACTIVE_LINE = "STREAM: Server is active";

    private static final Logger log = LoggerFactory.getLogger(StandbyActivation.class);
    private static final long LOCK_POLL_MILLIS = 50;
    private static final long CANDIDATE_PROBE_MILLIS = 250;
    private static final long ACTIVE_PROBE_MILLIS = 1_000;

    /** At its start, a member listens for longer than the interval of an active server. A takeover makes one probe. */
    private static final int START_PROBES = 6;

    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeConfig config;
    private final StoreLock lock;
    private final FaultToleranceProbe probe;
    private final ProbeTransport transport;
    private final NodeEventListener events;
    private final CloseStack closeStack;
    private volatile boolean isActive;

    /** Why this process will not become active; empty if it may. */
    private volatile String refusal = "";

    /** Why this process cannot decide yet whether it may become active; empty if nothing delays it. */
    private volatile String delay = "";

    /** Owned by the starting thread, and then by the thread that probes. */
    private long nextReminderNanos = System.nanoTime();

    /** Guarded by this. */
    private Consumer<ClientAddresses> advertiser = addresses -> {};

    private ClientAddresses advertised = ClientAddresses.NONE;

    private StandbyActivation(
            NodeConfig config,
            StoreLock lock,
            FaultToleranceProbe probe,
            ProbeTransport transport,
            NodeEventListener events,
            CloseStack closeStack) {
        this.config = config;
        this.lock = lock;
        this.probe = probe;
        this.transport = transport;
        this.events = events;
        this.closeStack = closeStack;
    }

    /**
     * Joins the group as a standby.
     *
     * @param serverId differs with each start
     * @param databaseLock empty if the store is a directory
     * @throws IOException if the store is unusable, the route port is taken, or the external NATS server is unreachable
     */
    static StandbyActivation open(
            NodeConfig config,
            String serverId,
            Optional<StoreLock> databaseLock,
            NodeEventListener events,
            CloseStack closeStack)
            throws IOException, InterruptedException {
        StoreLock lock =
                closeStack.add("store lock", databaseLock.isPresent() ? databaseLock.get() : newLock(config, serverId));
        FaultToleranceConfig group = config.faultTolerance();
        Member.Builder self = Member.newBuilder()
                .setClusterId(config.streaming().clusterId())
                .setGroup(group.group())
                .setServerId(serverId);
        boolean isExternal = config.streaming().external().isOn();
        if (group.isAdvertised()) {
            ClientAddresses clients = ClientAddresses.of(config.gateway());
            self.addAllClientUrls(clients.nats()).addAllWebsocketUrls(clients.webSocket());
        }
        FaultToleranceProbe probe = new FaultToleranceProbe(
                self.build(),
                new ProbeCodec(group.secret()),
                !isExternal && group.routes().isEmpty(),
                System::nanoTime);
        ProbeTransport transport = isExternal
                ? NatsProbeTransport.connect(
                        config,
                        probe,
                        reason -> events.onFault(
                                "the NATS server no longer accepts this node's login",
                                new ExternalFailureException(reason)))
                : RouteProbeTransport.open(group.routeListener(), group.routes(), probe);
        return new StandbyActivation(
                config, lock, probe, closeStack.add("probe for rivals", transport), events, closeStack);
    }

    private static StoreLock newLock(NodeConfig config, String serverId) throws IOException {
        StreamingConfig streaming = config.streaming();
        try {
            return SharedDirectoryLock.open(
                    streaming.directory(),
                    streaming.clusterId(),
                    config.cluster().nodeId(),
                    streaming.encryption().derive(streaming.clusterId()),
                    serverId);
        } catch (DataDirectoryException e) {
            throw new IOException(streaming.directoryLocation() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Blocks until this process is the active server, without a time limit.
     *
     * @throws IOException if the store cannot be prepared
     */
    void await() throws IOException, InterruptedException {
        log.info(STANDBY_LINE);
        boolean isTakeover = awaitLock();
        closeStack.add("watch of the store lock", LockWatcher.start(lock, this::onLockLost));
        Optional<String> rival = findRival(isTakeover);
        if (rival.isPresent()) {
            stayStandby(rival.get());
        }
        probe.become(Member.State.ACTIVE, 0, System.currentTimeMillis());
        startProbing();
        lock.prepareStore();
        isActive = true;
        log.info(ACTIVE_LINE);
    }

    /** Returns whether another process held the lock before. */
    private boolean awaitLock() throws InterruptedException {
        boolean wasHeld = false;
        while (true) {
            try {
                if (lock.tryAcquire()) {
                    return wasHeld;
                } else if (!wasHeld) {
                    wasHeld = true;
                    log.info("STREAM: ft: another server holds the lock of {}", lock.store());
                    events.onStandby();
                }
            } catch (IOException e) {
                if (!Thread.currentThread().isInterrupted()) {
                    remind("error attempting to get the store lock: " + lock.store() + ": " + e.getMessage());
                }
            }
            TimeUnit.MILLISECONDS.sleep(LOCK_POLL_MILLIS);
        }
    }

    /**
     * Probes until this member may become active, or must not. A rival that may still give way prolongs the wait. So does a frozen member
     * at the start, because it may be active on another store. A takeover has seen the lock of the active server, and need not wait.
     */
    private Optional<String> findRival(boolean isTakeover) throws InterruptedException {
        FaultToleranceConfig group = config.faultTolerance();
        if (!config.streaming().external().isOn()
                && group.routeListener() == null
                && group.routes().isEmpty()) {
            log.warn(
                    "STREAM: ft: without routes, a member with another store goes unnoticed; list the members in cluster { listen, routes }");
            return Optional.empty();
        }
        if (config.streaming().external().isOn() && group.secret().isEmpty()) {
            log.warn(
                    "STREAM: ft: without ft_secret, a client that may subscribe and publish to _STAN.ft.> can stop this server; set the same ft_secret on all members");
        }
        boolean hasData = Files.exists(DataDirectory.logIn(config.streaming().directory()));
        probe.become(Member.State.CANDIDATE, (isTakeover ? 2 : 0) + (hasData ? 1 : 0), 0);
        int probesMin = isTakeover ? 1 : START_PROBES;
        int probes = 0;
        while (probes < probesMin || probe.anyRival(isTakeover).isPresent()) {
            transport.broadcast(probe.newRequest());
            TimeUnit.MILLISECONDS.sleep(CANDIDATE_PROBE_MILLIS);
            Optional<String> rival = probe.rivalRefusingCandidate(isTakeover);
            if (rival.isPresent()) {
                return rival;
            }
            probes = !isTakeover && waitsForFrozenMember() ? 0 : probes + 1;
        }
        return Optional.empty();
    }

    private boolean waitsForFrozenMember() {
        delay = transport
                .frozenMember()
                .map(route -> "waiting for the member at " + route + ", which accepts connections but does not answer,"
                        + " and may be active on another store; let it continue, kill it, or correct the route")
                .orElse("");
        if (!delay.isEmpty()) {
            remind(delay);
        }
        return !delay.isEmpty();
    }

    /**
     * Ends only with an interrupt. This store lacks what the rival acknowledges, so this process must not take over when the rival stops.
     * An exit would not do, because a service manager would start it again and again. It keeps the lock for the same reason.
     */
    private void stayStandby(String rival) throws InterruptedException {
        probe.become(Member.State.STANDBY, 0, 0);
        refusal = "this server stays a standby until it is restarted: the lock of " + lock.store() + " was free, but "
                + rival;
        nextReminderNanos = System.nanoTime();
        while (true) {
            remind(refusal);
            TimeUnit.NANOSECONDS.sleep(REMINDER_NANOS);
        }
    }

    private void startProbing() {
        ScheduledExecutorService timer = Threads.newScheduler("ft-probe");
        closeStack.add("timer of the probe", timer::shutdownNow);
        FailureLoggingTask.schedule(timer, "the probe for rivals", this::probeAsActive, 0, ACTIVE_PROBE_MILLIS);
    }

    private void probeAsActive() {
        Optional<String> winner = probe.rivalStoppingActive();
        if (winner.isPresent()) {
            events.onFault("ft: two servers are active, aborting", new ExternalFailureException(winner.get()));
            return;
        }
        probe.anyRival(false).ifPresent(this::remind);
        advertise();
        transport.broadcast(probe.newRequest());
    }

    private void remind(String problem) {
        if (System.nanoTime() - nextReminderNanos >= 0) {
            nextReminderNanos = System.nanoTime() + REMINDER_NANOS;
            log.error("STREAM: ft: {}", problem);
        }
    }

    /** Passes the client addresses of the other members to the listener, now and whenever they change. */
    synchronized void advertiseStandbys(Consumer<ClientAddresses> listener) {
        advertiser = listener;
        advertised = ClientAddresses.NONE;
        advertise();
    }

    private synchronized void advertise() {
        ClientAddresses addresses = probe.memberAddresses();
        if (!addresses.equals(advertised)) {
            advertised = addresses;
            advertiser.accept(addresses);
        }
    }

    /**
     * See {@link StoreLock#guardWrite}.
     *
     * @throws UncheckedIOException if the lock is lost, after the fault was reported
     */
    void guardWrite() {
        try {
            lock.guardWrite();
        } catch (IOException e) {
            onLockLost(e);
            throw new UncheckedIOException(e);
        }
    }

    private void onLockLost(IOException reason) {
        events.onFault(
                "ft: lost the store lock, aborting", new ExternalFailureException(String.valueOf(reason.getMessage())));
    }

    FaultToleranceStatus status() {
        return isActive
                ? new FaultToleranceStatus(
                        FaultToleranceStatus.State.ACTIVE, probe.anyRival(false).isPresent())
                : new FaultToleranceStatus(FaultToleranceStatus.State.STANDBY, !refusal.isEmpty());
    }

    /** Why this process serves no clients before its node has started, in a few words. */
    String notServingReason() {
        if (isActive) {
            return "this server has become active, and opens its store";
        }
        String problem = refusal.isEmpty() ? delay : refusal;
        return problem.isEmpty()
                ? "this server is a standby of the fault-tolerance group \""
                        + config.faultTolerance().group() + "\"; use the active server"
                : problem;
    }
}
