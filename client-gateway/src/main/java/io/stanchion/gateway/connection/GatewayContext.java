package io.stanchion.gateway.connection;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.connection.status.ConnectionListener;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.security.ClientErrorLogger;
import io.stanchion.gateway.security.FailedLoginLogger;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspService;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.thread.Threads;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that all connections of one gateway share: limits and the list of connections. Thread-safe. */
public final class GatewayContext {
    /** A bcrypt comparison takes about 100 ms, and a burst of logins must leave CPUs for other work. */
    private static final int LOGIN_THREADS = 2;

    private static final long MEMORY_POLL_MILLIS = 100;

    private static final Logger log = LoggerFactory.getLogger(GatewayContext.class);

    private final Accounts accounts;
    private final BooleanSupplier saturated;
    private final BooleanSupplier interestComplete;
    private final LongSupplier nanoTime;
    private volatile Bounds bounds;
    private volatile @Nullable CalloutRequestEncoder calloutEncoder;
    private volatile ConnectionListener connectionListener = ConnectionListener.NONE;
    private volatile ReconnectCoordinator reconnectCoordinator = ReconnectCoordinator.NONE;
    private final DrainingPublishers drainingPublishers = new DrainingPublishers();
    private final ConnectionSlots slots;
    private final ClientMemoryQuota clientMemory;
    private final ClientMemoryQuota connectionMemory;
    private final LargeMessageMemory largeMessages;
    private final ClientErrorLogger clientErrors = new ClientErrorLogger(log::error);
    private final FailedLoginLogger failedLogins = new FailedLoginLogger(log::error);
    private final FairExecutor authExecutor =
            new FairExecutor(Threads.numberedDaemons("nats-login"), ConcurrencyLimits.of(LOGIN_THREADS));
    private final OcspService ocsp;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, Connection> connections = new ConcurrentHashMap<>();

    /** The connections and links whose socket is open. A closed connection may still be flushing its output. */
    private final Set<EvictableSocket> sockets = ConcurrentHashMap.newKeySet();

    private final Map<EventLoop, EventLoopContext> loopContexts = new ConcurrentHashMap<>();
    private volatile Predicate<String> isExempt = account -> false;
    private volatile Runnable memoryGuard = () -> {};
    private volatile ClientMemoryQuota allowance;
    private volatile @Nullable MqttService mqtt;
    private volatile MqttOptions mqttOptions = MqttOptions.DEFAULTS;
    private final GatewayMetrics metrics;
    private final ConnectionDirectory directory = new ConnectionDirectory(connections);

    private record Bounds(ConnectionLimits limits, int connectionsMax, int tracedBytesMax) {}

    /**
     * @param saturated whether heavy publishers to the streaming service must be paused
     * @param interestComplete whether the subscriptions of all live nodes are known
     */
    public GatewayContext(
            Accounts accounts,
            ConnectionLimits limits,
            int connectionsMax,
            int tracedBytesMax,
            BooleanSupplier saturated,
            BooleanSupplier interestComplete,
            LongSupplier nanoTime) {
        this.accounts = accounts;
        this.bounds = new Bounds(limits, connectionsMax, tracedBytesMax);
        MemoryPlan plan = accounts.memoryPlan();
        this.clientMemory = accounts.subscriptionMemory();
        this.slots = new ConnectionSlots(connectionsMax, plan.bytes(MemoryPool.CLIENT_LOGINS));
        this.connectionMemory = ClientMemoryQuota.forConnectionsOnly(plan);
        this.allowance = ClientMemoryQuota.forRequestsDuringSaturation(plan);
        this.largeMessages = new LargeMessageMemory(plan, MemoryPool.LARGE_FROM_CLIENTS);
        this.metrics = new GatewayMetrics(connections::size, largeMessages);
        this.ocsp = new OcspService(InstantSource.system(), plan.limitCounters());
        this.saturated = saturated;
        this.interestComplete = interestComplete;
        this.nanoTime = nanoTime;
    }

    public LimitCounters limitCounters() {
        return accounts.limitCounters();
    }

    public OcspService ocsp() {
        return ocsp;
    }

    /** With the OCSP settings in force. */
    public TlsLoader tlsLoader() {
        return new TlsLoader(ocsp, ocsp.settings());
    }

    /** Adds a port for clients. */
    public ClientPortSettings newPort(ConnectionType type, ServerInfo info) {
        ClientPortSettings port = new ClientPortSettings(type, info, connections.values(), this::tlsLoader);
        // MQTT_WS borrows the TLS of the WebSocket port, and keeps a replaced certificate until its next client.
        if (type != ConnectionType.MQTT_WS) {
            ocsp.watch(() -> ServerTls.staplesOf(port.tls()));
        }
        if (type == ConnectionType.STANDARD) {
            accounts.tracing().describeWith(port::info);
        }
        return port;
    }

    /** Changes the limits. If there are too many connections now, the newest are closed. */
    public void limit(ConnectionLimits limits, int connectionsMax, int tracedBytesMax) {
        bounds = new Bounds(limits, connectionsMax, tracedBytesMax);
        slots.limit(connectionsMax);
        connections.values().stream()
                .sorted(Comparator.comparingLong(Connection::id))
                .skip(connectionsMax)
                .forEach(Connection::closeAsTooMany);
        connections.values().forEach(Connection::onLimitsChanged);
    }

    /** Replaces the listener for connects and disconnects. */
    public void connectionListener(ConnectionListener changed) {
        connectionListener = changed;
    }

    ConnectionListener connectionListener() {
        return connectionListener;
    }

    /** Applies to connections that are accepted from now on. */
    public void orderBy(ReconnectCoordinator changed) {
        reconnectCoordinator = changed;
    }

    /** See {@link ReconnectCoordinator#nowNanos}. */
    public long clusterNanos() {
        return reconnectCoordinator.nowNanos();
    }

    ReconnectCoordinator reconnectCoordinator() {
        return reconnectCoordinator;
    }

    public void serveMqtt(MqttService service) {
        mqtt = service;
    }

    /** Null while no MQTT client can be served. */
    public @Nullable MqttService mqtt() {
        return mqtt;
    }

    public void configureMqtt(MqttOptions changed) {
        mqttOptions = changed;
    }

    MqttOptions mqttOptions() {
        return mqttOptions;
    }

    public DrainingPublishers drainingPublishers() {
        return drainingPublishers;
    }

    /** Applies new rules to an account. */
    public void change(String account, AccountLimitsAndImports rules) {
        Account changed = accounts.named(account);
        AccountLimitsAndImports.Limits before = changed.limits();
        if (accounts.change(account, rules)) {
            connections.values().forEach(connection -> connection.onImportsChanged(changed));
        }
        if (!before.equals(rules.limits())) {
            connections.values().forEach(Connection::onLimitsChanged);
        }
    }

    /** Runs the {@link BufferMemoryEvictor} while any socket is open. Call this before the first one opens. */
    public void guardMemory(Timers timers) {
        memoryGuard = new OnDemandPoll(timers, MEMORY_POLL_MILLIS, this::evictForMemory)::request;
    }

    /** Any thread. Returns whether any socket is open. */
    boolean evictForMemory() {
        BufferMemoryEvictor.ofNetworkBuffers(sockets).run();
        BufferMemoryEvictor.ofQueuedDeliveries(sockets, loopContexts.values(), accounts.memoryPlan())
                .run();
        return !sockets.isEmpty();
    }

    /** Puts a socket under the {@link BufferMemoryEvictor}, until {@link #onSocketClosed}. */
    public void onSocketOpened(EvictableSocket socket) {
        sockets.add(socket);
        memoryGuard.run();
    }

    Collection<EvictableSocket> sockets() {
        return sockets;
    }

    /** For connections that are not in the list yet, such as WebSockets whose handshake is not complete. */
    public ConnectionSlots slots() {
        return slots;
    }

    public ClientMemoryQuota clientMemory() {
        return clientMemory;
    }

    /** Connections are charged here first, and to {@link #clientMemory} when their share of this is used up. */
    ClientMemoryQuota connectionMemory() {
        return connectionMemory;
    }

    /** For the large messages that clients send. */
    LargeMessageMemory largeMessages() {
        return largeMessages;
    }

    public ClientErrorLogger clientErrors() {
        return clientErrors;
    }

    public FailedLoginLogger failedLogins() {
        return failedLogins;
    }

    /** To be called before a port opens. */
    public void enableCallouts(CalloutRequestEncoder encoder) {
        calloutEncoder = encoder;
    }

    /** Null if the server ID has no private key, with which auth callout requests are signed. */
    public @Nullable CalloutRequestEncoder calloutEncoder() {
        return calloutEncoder;
    }

    public FairExecutor authExecutor() {
        return authExecutor;
    }

    public int connectionsMax() {
        return bounds.connectionsMax;
    }

    /** Resumes reading from the clients that were paused because the streaming service was saturated. */
    public void resumePublishers() {
        if (!saturated.getAsBoolean()) {
            allowance = ClientMemoryQuota.forRequestsDuringSaturation(accounts.memoryPlan());
        }
        loopContexts.values().forEach(EventLoopContext::resumePublishers);
    }

    public GatewayMetrics metrics() {
        return metrics;
    }

    public ConnectionDirectory directory() {
        return directory;
    }

    public Collection<Connection> connections() {
        return connections.values();
    }

    /** Releases the deliveries that are still queued for event loops that have shut down. */
    public void disposeLoopContexts() {
        loopContexts.values().forEach(EventLoopContext::dispose);
    }

    public Accounts accounts() {
        return accounts;
    }

    public ConnectionLimits limits() {
        return bounds.limits;
    }

    int tracedBytesMax() {
        return bounds.tracedBytesMax;
    }

    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    boolean isSaturatedFor(Connection client) {
        return saturated.getAsBoolean() && !isExempt.test(client.owner().account());
    }

    public void exemptFromSaturation(Predicate<String> accounts) {
        isExempt = accounts;
    }

    /** What clients may still send to the saturated streaming service. Nothing is released: it is replaced when the saturation ends. */
    ClientMemoryQuota allowance() {
        return allowance;
    }

    boolean isInterestComplete() {
        return interestComplete.getAsBoolean();
    }

    public long newId() {
        return lastId.incrementAndGet();
    }

    /** Called on the event loop itself. */
    public EventLoopContext loopContextOf(EventLoop loop) {
        return loopContexts.computeIfAbsent(loop, l -> new EventLoopContext(l, this));
    }

    /** Makes the TLS and WebSocket decoders of a new socket take turns. On its event loop. */
    public void decodeInTurns(Channel socket) {
        InboundTimeSliceHandler.addTo(
                socket, loopContextOf(socket.eventLoop()).beforeLogin().decoding());
    }

    /**
     * Returns null if there are too many connections.
     *
     * @param acquired the slot that the client already has; null if it has none
     */
    ConnectionSlots.@Nullable Slot tryRegister(Connection connection, ConnectionSlots.@Nullable Slot acquired) {
        onSocketOpened(connection);
        ConnectionSlots.Slot slot = acquired == null
                ? slots.tryAcquire(connection.network(), connection.port(), connection::evict)
                : acquired.withEvictionHandler(connection::evict);
        if (slot != null) {
            connections.put(connection.id(), connection);
        }
        return slot;
    }

    public void onSocketClosed(EvictableSocket socket) {
        sockets.remove(socket);
    }

    void onClosed(Connection connection, ConnectionStatus status) {
        connections.remove(connection.id());
        directory.onClosed(status);
    }
}
