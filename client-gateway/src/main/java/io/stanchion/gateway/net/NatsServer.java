package io.stanchion.gateway.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.stanchion.gateway.connection.CalloutRequestEncoder;
import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.connection.Connection;
import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.connection.DrainingPublishers;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.NatsSocketHandler;
import io.stanchion.gateway.connection.ProxyHeaderDetector;
import io.stanchion.gateway.connection.ReconnectCoordinator;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.connection.status.ConnectionListener;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.ReservedPort.Purpose;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.EphemeralKey;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyCodec;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.websocket.WebSocketUpgradeHandler;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.limit.Limit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The NATS server of this node. Listens on the ports for clients, and creates for each client a {@link Connection} on one of the event
 * loops. Thread-safe.
 *
 * <p>Its ports are reserved when the server is built, and open later, with {@link #open}. Until then the operating system refuses clients
 * at once, and they try another node; a server that accepted them and stayed silent would keep them waiting.
 */
public final class NatsServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NatsServer.class);
    private static final int SERVER_KEY_PREFIX = 0x68;

    private final EventLoops loops;
    private final GatewayContext state;
    private final TlsRateLimiter tlsRate;
    private final ClientEndpoint plain;

    /** Its port is 0 if there is none for WebSockets. */
    private final ClientEndpoint web;

    private volatile @Nullable LeafNodeHandlers leafNodes;

    /** The current settings, with the bound port. */
    private volatile WebSocketConfig webSocket = WebSocketConfig.OFF;

    private final MqttEndpoint mqtt;
    private volatile boolean readsProxyHeaders;

    // Guarded by this.
    private ClientAddresses ofNodes = ClientAddresses.NONE;
    private ClientAddresses ofRoutedServers = ClientAddresses.NONE;
    private boolean hidesPeers;

    private NatsServer(
            EventLoops loops, GatewayContext state, ClientEndpoint plain, ClientEndpoint web, ReservedPort forMqtt) {
        this.mqtt = new MqttEndpoint(state, forMqtt, plain.port().info());
        this.loops = loops;
        this.state = state;
        var unused = loops.next().scheduleWithFixedDelay(state.ocsp()::poll, 1, 1, TimeUnit.SECONDS);
        this.plain = plain;
        this.web = web;
        this.tlsRate = new TlsRateLimiter(state, plain.port());
    }

    /** A server whose port is open from the start; the parameters are those of {@link #prepare}. */
    public static NatsServer start(
            GatewayConfig config, Accounts accounts, BooleanSupplier saturated, BooleanSupplier interestComplete)
            throws IOException {
        NatsServer server = prepare(config, accounts, saturated, interestComplete);
        try {
            server.open();
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Builds the server and reserves its port.
     *
     * @param saturated whether the streaming service is saturated. Checked before each publish to the service; a client that publishes much
     *     while it is true is not read until {@link #resumePublishers}
     * @param interestComplete whether the subscriptions of all other nodes are known, so that a requester can be sent the no-responders
     *     status
     * @throws BindFailedException if the address is in use or not local
     */
    public static NatsServer prepare(
            GatewayConfig config, Accounts accounts, BooleanSupplier saturated, BooleanSupplier interestComplete)
            throws IOException {
        NatsServer server = build(config, accounts, saturated, interestComplete);
        ServerInfo info = server.plain.port().info();
        log.info("Starting nats-server");
        log.info("  Version:  {}", info.version());
        log.info("  Name:     {}", info.serverName());
        log.info("  ID:       {}", info.serverId());
        return server;
    }

    /** Like {@link #prepare}, but logs nothing. */
    static NatsServer build(
            GatewayConfig config, Accounts accounts, BooleanSupplier saturated, BooleanSupplier interestComplete)
            throws IOException {
        GatewayContext state = new GatewayContext(
                accounts,
                config.limits(),
                config.connectionsMax(),
                config.tracedBytesMax(),
                saturated,
                interestComplete,
                System::nanoTime);
        state.ocsp().configure(config.ocsp());
        TlsLoader loader = state.tlsLoader();
        ServerTls tls = loader.loadIfOn(config.tls(), "tls", OcspPeerKind.CLIENT);
        WebSocketConfig webSocket = config.webSocket();
        ServerTls webTls = loader.loadIfOn(webSocket.tls(), "websocket.tls", OcspPeerKind.CLIENT);
        ServerTls mqttTls = loader.loadIfOn(config.mqtt().tls(), "mqtt.tls", OcspPeerKind.CLIENT);
        ReservedPort reserved = ReservedPort.of(Purpose.CLIENTS, config.host(), Math.max(0, config.port()));
        Acceptor webAcceptor = new Acceptor(webSocket.isOn() ? reserve(webSocket, reserved) : ReservedPort.none());
        ReservedPort forMqtt = MqttEndpoint.reserve(config.mqtt(), reserved, webAcceptor);
        EventLoops loops = new EventLoops(config.threads());
        ClientEndpoint plain = endpoint(state, config, new Acceptor(reserved));
        ClientEndpoint web = webSocketEndpoint(
                state, config, webAcceptor, plain.port().info().serverId());
        NatsServer server = new NatsServer(loops, state, plain, web, forMqtt);
        server.mqtt.configure(config, mqttTls);
        server.configureAccess(config, tls, webTls);
        state.guardMemory(Timers.of(loops.next()));
        var unused = loops.next().scheduleWithFixedDelay(accounts::removeExpiredReplyPaths, 1, 1, TimeUnit.SECONDS);
        unused = loops.next().scheduleWithFixedDelay(accounts::retryImports, 1, 1, TimeUnit.SECONDS);
        return server;
    }

    private static ReservedPort reserve(WebSocketConfig config, ReservedPort forClients) throws IOException {
        try {
            return ReservedPort.of(Purpose.WEB_SOCKETS, config.host(), Math.max(0, config.port()));
        } catch (IOException | RuntimeException e) {
            forClients.close();
            throw e;
        }
    }

    private static ClientEndpoint endpoint(GatewayContext state, GatewayConfig config, Acceptor acceptor)
            throws IOException {
        // A real key delays the start, and only auth callout needs one.
        EphemeralKey key = config.authenticator().hasExternalUsers() ? new EphemeralKey(Nkey.Role.SERVER) : null;
        ServerInfo info =
                ServerInfoFactory.of(config, acceptor.port(), key == null ? randomServerId() : key.publicKey());
        ClientPortSettings port = state.newPort(ConnectionType.STANDARD, info);
        if (key != null) {
            state.enableCallouts(new CalloutRequestEncoder(key, port::info));
        }
        return new ClientEndpoint(
                acceptor, port, acceptor.port() == 0 ? List.of() : ClientUrls.of(config, acceptor.port()));
    }

    private static ClientEndpoint webSocketEndpoint(
            GatewayContext state, GatewayConfig config, Acceptor acceptor, String serverId) throws IOException {
        WebSocketConfig web = config.webSocket();
        ServerInfo info = ServerInfoFactory.ofWebSockets(config, acceptor.port(), serverId);
        return new ClientEndpoint(
                acceptor,
                state.newPort(ConnectionType.WEBSOCKET, info),
                acceptor.port() == 0 ? List.of() : ClientUrls.of(web.host(), web.advertise(), acceptor.port()));
    }

    /** Sets who may connect, and how. */
    private void configureAccess(GatewayConfig config, @Nullable ServerTls tls, @Nullable ServerTls webTls) {
        readsProxyHeaders = config.proxyProtocol();
        plain.port().secure(tls);
        web.port().secure(webTls);
        plain.port().setAuthenticator(config.authenticator());
        web.port().setAuthenticator(config.webSocketAuthenticator());
        web.port().allowCompression(config.webSocket().handshake().compression());
        web.port().ping(config.webSocket().pingIntervalMillis());
        webSocket = config.webSocket().withAddress(config.webSocket().host(), web.boundPort());
    }

    /**
     * Starts accepting clients. Skips a port that is open, permanently closed or not configured.
     *
     * @return whether clients can connect now, or connect to an external server because there is no port
     * @throws BindFailedException if another process has bound the port since its reservation
     */
    public boolean open() throws IOException {
        boolean hasOpened = listen();
        if (hasOpened) {
            log.info("Listening for client connections on {}", plain.url());
        }
        openWebSockets();
        mqtt.open(loops);
        return hasOpened || port() == 0;
    }

    /** If another process has bound this port, the plain NATS port is still served. */
    private void openWebSockets() throws IOException {
        try {
            if (web.boundPort() > 0 && loops.listen(web.acceptor(), this::beginWebSocket)) {
                String scheme = web.port().tls() == null ? "ws" : "wss";
                log.info("Listening for websocket clients on {}://{}", scheme, web.url());
            }
        } catch (BindFailedException e) {
            log.error("no websocket clients until this node is started again: {}", e.getMessage());
        }
    }

    /** Opens the port for plain NATS connections without logging. Returns whether this call has opened it. */
    boolean listen() throws IOException {
        return port() > 0 && loops.listen(plain.acceptor(), this::beginPlain);
    }

    /** A gateway without a port, for a node whose clients are connected to an external NATS server. */
    public static NatsServer withoutClients(GatewayConfig config, Accounts accounts) throws IOException {
        GatewayContext state = new GatewayContext(
                accounts, config.limits(), config.connectionsMax(), 0, () -> false, () -> true, System::nanoTime);
        ClientEndpoint plain = endpoint(state, config, new Acceptor(ReservedPort.none()));
        ClientEndpoint web = webSocketEndpoint(
                state,
                config,
                new Acceptor(ReservedPort.none()),
                plain.port().info().serverId());
        state.ocsp().configure(config.ocsp());
        plain.port().secure(state.tlsLoader().loadIfOn(config.tls(), "tls", OcspPeerKind.CLIENT)); // for monitoring
        return new NatsServer(new EventLoops(1), state, plain, web, ReservedPort.none());
    }

    /** The port for clients, open or not; 0 if there is none. */
    public int port() {
        return plain.boundPort();
    }

    /** The current WebSocket settings, with the bound port, whether open or not. */
    public WebSocketConfig webSocket() {
        return webSocket;
    }

    /**
     * Applies the settings that can change while clients are connected: limits, and the advertised address. New limits for pending bytes
     * and for the write deadline apply to new connections only.
     */
    public void reconfigure(GatewayConfig changed) throws IOException {
        if (changed.authenticator().callout() != null && state.calloutEncoder() == null) {
            throw new IOException("authorization.auth_callout cannot be added by a reload; restart the node");
        }
        // First, because it fails for an unusable certificate, and then nothing must change.
        TlsLoader loader = new TlsLoader(state.ocsp(), changed.ocsp());
        ServerTls tls = loader.loadIfOn(changed.tls(), "tls", OcspPeerKind.CLIENT);
        WebSocketConfig changedWeb = changed.webSocket();
        ServerTls webTls = loader.loadIfOn(changedWeb.tls(), "websocket.tls", OcspPeerKind.CLIENT);
        ServerTls mqttTls = loader.loadIfOn(changed.mqtt().tls(), "mqtt.tls", OcspPeerKind.CLIENT);
        state.ocsp().configure(changed.ocsp());
        state.limit(changed.limits(), changed.connectionsMax(), changed.tracedBytesMax());
        configureAccess(changed, tls, webTls);
        mqtt.configure(changed, mqttTls);
        warnOfCertificates(Instant.now());
        if (plain.boundPort() > 0) {
            plain.change(
                    ServerInfoFactory.of(changed, plain.boundPort(), serverId()),
                    ClientUrls.of(changed, plain.boundPort()));
        }
        if (web.boundPort() > 0) {
            web.change(
                    ServerInfoFactory.ofWebSockets(changed, web.boundPort(), serverId()),
                    ClientUrls.of(changedWeb.host(), changedWeb.advertise(), web.boundPort()));
        }
    }

    /** Every {@code host:port} under which a listener of this machine is reached, from the machine itself too. */
    public static List<String> urlsOf(String host, int port) throws IOException {
        return ClientUrls.ofListener(host, port);
    }

    public ConnectionLimits limits() {
        return state.limits();
    }

    public int connectionsMax() {
        return state.connectionsMax();
    }

    /** The certificate of this node; null without TLS. */
    public @Nullable ServerTls tls() {
        return plain.port().tls();
    }

    /** Logs a warning for each certificate and authority of the ports for clients that expires soon, or lacks its staple. */
    public void warnOfCertificates(Instant now) {
        plain.port().certificateWarnings(now).forEach(log::warn);
        mqtt.port().certificateWarnings(now).forEach(log::warn);
        web.port().certificateWarnings(now).forEach(log::warn);
    }

    /** The port for plain NATS connections, whose TLS also serves monitoring, or the port for WebSockets or for MQTT. */
    public ClientPortSettings clientPort(ConnectionType type) {
        return switch (type) {
            case WEBSOCKET -> web.port();
            case MQTT -> mqtt.port();
            default -> plain.port();
        };
    }

    public MqttStatus mqtt() {
        return mqtt.status();
    }

    /** Applies new limits and imports to an account. */
    public void change(String account, AccountLimitsAndImports rules) {
        state.change(account, rules);
    }

    public Accounts accounts() {
        return state.accounts();
    }

    public Authenticator authenticator() {
        return plain.port().authenticator();
    }

    /** Whether a user of any port has permissions. */
    public boolean hasRestrictedUser() {
        return authenticator().hasRestrictedUser()
                || web.port().authenticator().hasRestrictedUser()
                || mqtt.port().authenticator().hasRestrictedUser();
    }

    /** The addresses at which clients reach this node. */
    public ClientAddresses addresses() {
        return new ClientAddresses(plain.ownUrls(), web.ownUrls());
    }

    /** The addresses of this node and of all other live nodes. */
    public ClientAddresses allAddresses() {
        return new ClientAddresses(plain.allUrls(), web.allUrls());
    }

    /** The addresses of the other live nodes, to which clients of this node can reconnect. */
    public synchronized ClientAddresses peerAddresses() {
        return hidesPeers ? ofNodes : new ClientAddresses(plain.peerUrls(), web.peerUrls());
    }

    public String serverName() {
        return plain.port().info().serverName();
    }

    public String serverId() {
        return plain.port().info().serverId();
    }

    /** For links to other servers, which share the threads of clients. */
    public EventLoops eventLoops() {
        return loops;
    }

    /** For links to other servers, which share the limits and the memory of clients. */
    public GatewayContext state() {
        return state;
    }

    public GatewayMetrics metrics() {
        return state.metrics();
    }

    /** Sets the listener for connects and disconnects. */
    public void setConnectionListener(ConnectionListener watch) {
        state.connectionListener(watch);
    }

    /** Keeps the order of publishers that come from other nodes. To be called before the port opens. */
    public void orderBy(ReconnectCoordinator reconnectCoordinator) {
        state.orderBy(reconnectCoordinator);
    }

    public DrainingPublishers drainingPublishers() {
        return state.drainingPublishers();
    }

    public ConnectionDirectory connections() {
        return state.directory();
    }

    /** Sets the client addresses of the other live nodes, and sends a new INFO to all clients that understand it. */
    public synchronized void advertise(ClientAddresses others) {
        ofNodes = others;
        advertiseAll();
    }

    /** Like {@link #advertise}, for the servers to which this node has routes. */
    public synchronized void advertiseRouted(ClientAddresses servers) {
        if (!servers.equals(ofRoutedServers)) {
            ofRoutedServers = servers;
            advertiseAll();
        }
    }

    /** Keeps the other nodes out of INFO, for clients behind a load balancer. Call this before {@link #advertise}. */
    public synchronized void hidePeers() {
        hidesPeers = true;
    }

    private void advertiseAll() {
        ClientAddresses others = hidesPeers ? ClientAddresses.NONE : ofNodes.and(ofRoutedServers);
        plain.advertise(others.nats());
        web.advertise(others.webSocket());
    }

    /**
     * Stops accepting clients, and asks the connected ones in INFO to reconnect to another node. Some libraries ignore that. Connections
     * stay usable until {@link #drainClients}.
     */
    public void becomeLameDuck() {
        mqtt.stopAccepting();
        web.becomeLameDuck();
        plain.becomeLameDuck();
        closeHandshakes();
    }

    /**
     * Disconnects all clients in sequence without message loss, see {@link Connection#closeGracefully}. Blocks until the last close has
     * been started.
     *
     * @param throttle called between two clients, to wait
     */
    public void drainClients(Throttle throttle) throws InterruptedException {
        List<Connection> leaving = new ArrayList<>(state.connections());
        for (int i = 0; i < leaving.size(); i++) {
            if (i > 0) {
                throttle.await(leaving.size() - i);
            }
            leaving.get(i).closeGracefully(CloseReason.SERVER_SHUTDOWN);
        }
        // Clients that were accepted at the last moment.
        state.connections().forEach(connection -> connection.closeGracefully(CloseReason.SERVER_SHUTDOWN));
    }

    /** Spreads the disconnects over time, so that the clients do not all connect to the other nodes at once. */
    @FunctionalInterface
    public interface Throttle {
        /** @param left the number of clients that are not being closed yet */
        void await(int left) throws InterruptedException;
    }

    /** The saturated service pauses no client of these accounts. Call {@link #resumePublishers} when there are more of them. */
    public void exemptFromSaturation(Predicate<String> accounts) {
        state.exemptFromSaturation(accounts);
    }

    /** Resumes reading from the clients that were paused because the streaming service was saturated. */
    public void resumePublishers() {
        state.resumePublishers();
    }

    /** Stops listening, writes all pending messages, and closes all connections. Blocks for a few seconds at most. */
    @Override
    public void close() {
        mqtt.stopAccepting();
        web.acceptor().close();
        plain.acceptor().close();
        closeHandshakes();
        state.connections().forEach(connection -> connection.closeFromServer(CloseReason.SERVER_SHUTDOWN));
        loops.shutDown();
        state.disposeLoopContexts();
        state.ocsp().close();
    }

    /** Closes WebSockets whose handshake is not complete. They are not in the list of connections yet. */
    private void closeHandshakes() {
        loops.closeSockets(socket -> socket.pipeline().get(WebSocketUpgradeHandler.class) != null);
    }

    private void beginPlain(ChannelPipeline pipeline) {
        NatsSocketHandler client = new NatsSocketHandler(state, plain.port(), UpgradeClientInfo.UNKNOWN);
        pipeline.addLast(client);
        ServerTls tls = plain.port().tls();
        if (tls != null) {
            TlsUpgrade.addTo(pipeline, tls);
            state.decodeInTurns(pipeline.channel());
            tlsRate.addTo(pipeline, tls.settings());
        }
        if (readsProxyHeaders) {
            ProxyHeaderDetector.addTo(pipeline, client);
        }
    }

    /** The client holds a connection slot from the start of the handshake. */
    private void beginWebSocket(ChannelPipeline pipeline) {
        Channel socket = pipeline.channel();
        long network = socket.remoteAddress() instanceof InetSocketAddress remote
                ? AddressLimitKey.of(remote.getAddress().getAddress())
                : 0;
        Runnable close = () -> {
            state.limitCounters()
                    .record(Limit.MAX_CONNECTIONS, "maximum connections exceeded by a websocket handshake");
            var unused = socket.close();
        };
        ConnectionSlots.Slot slot = state.slots().tryAcquire(network, web.port(), close);
        if (slot == null) {
            close.run();
            return;
        }
        socket.closeFuture().addListener(closed -> slot.release());
        ServerTls tls = web.port().tls();
        if (tls != null) {
            TlsUpgrade.addFirst(pipeline, tls);
        }
        long tlsMillis = tls == null ? 0 : tls.settings().timeoutMillis();
        WebSocketUpgradeHandler.addTo(
                pipeline,
                webSocket.handshake(),
                tlsMillis,
                state.clientErrors(),
                state.limitCounters(),
                upgradeRequest -> switch (upgradeRequest.protocol()) {
                    case LEAF_NODE -> tryAcceptLeafNode(socket, tls, slot);
                    case MQTT -> mqtt.tryAccept(upgradeRequest, web.port(), slot);
                    case NATS -> new NatsSocketHandler(state, web.port(), upgradeRequest, slot);
                });
        state.decodeInTurns(socket);
    }

    private @Nullable ChannelHandler tryAcceptLeafNode(
            Channel socket, @Nullable ServerTls tls, ConnectionSlots.Slot ofClient) {
        LeafNodeHandlers present = leafNodes;
        if (present == null) {
            return null;
        }
        ofClient.release(); // links have slots of their own
        return present.tryCreate(socket, tls);
    }

    /** Takes over the WebSockets of leaf nodes. */
    @FunctionalInterface
    public interface LeafNodeHandlers {
        /** Returns the handler for the payload of the frames; null to refuse the leaf node. */
        @Nullable
        ChannelHandler tryCreate(Channel socket, @Nullable ServerTls tls);
    }

    /** @param handlers null to refuse leaf nodes at the port for WebSockets */
    public void acceptLeafNodes(@Nullable LeafNodeHandlers handlers) {
        leafNodes = handlers;
    }

    /** Tools recognise a server's ID by the shape of a public server key: 56 base32 characters, the first an N. There is no private key. */
    private static String randomServerId() {
        byte[] key = new byte[NkeyCodec.KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return NkeyCodec.encode(SERVER_KEY_PREFIX, key);
    }
}
