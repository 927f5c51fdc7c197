package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stanchion.gateway.connection.status.ClientSubscriptionStatus;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ConnectOptions;
import io.stanchion.gateway.wire.IncrementalParser;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.gateway.wire.NatsParser;
import io.stanchion.gateway.wire.NatsSink;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.limit.Limit;
import java.math.BigDecimal;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of one client connection, which ends in one of three ways: {@link #close} flushes pending output first, {@link #abort}
 * discards it, and {@link #closeGracefully} moves the client to another node without message loss. {@link ClientProtocolHandler} executes what
 * a NATS client sends, and {@link MqttProtocolHandler} what an MQTT client sends.
 *
 * <p>Owned by its event loop. Other threads may call the methods marked "Any thread".
 */
public final class Connection implements EvictableSocket, LargeMessageReader.Source {
    private static final Logger log = LoggerFactory.getLogger(Connection.class);
    private static final long SETTLE_MILLIS = 10;

    private final ConnectionIdentity name;
    private final GatewayContext gateway;
    private final ClientPortSettings port;
    private final ConnectionLimits limits;
    private final EventLoopContext loopContext;
    private final NatsParser parser;
    private final OutboundBuffer outbound;
    private final ClientWriter writer;
    private final PingTimer pings;
    private final LingeringClose lingeringClose;
    private final ConnectionStats stats;
    private final ClientAuthorizer authorizer;
    private final SubscriptionTable subscriptions;
    private final ClientLogin login;
    private final ClientProtocolHandler operations;
    private final NatsSink beforeLogin;
    private final ProtocolTrace trace;
    private final ReadThrottle readThrottle;
    private final LargeMessageReader largeInput;
    private final AtomicBoolean dropped = new AtomicBoolean();

    /** Null for a NATS client. */
    private final @Nullable MqttProtocolHandler mqtt;

    /** The parser for the protocol of the client. */
    private final IncrementalParser<?> input;

    /** Size of the buffers that hold an incomplete operation, WebSocket frame or TLS record. */
    private final SingleWriterCounter incompleteBytes = new SingleWriterCounter();

    /** Null if there were too many connections. */
    private ConnectionSlots.@Nullable Slot slot;

    /** Why the connection is draining; null if it is not. */
    private @Nullable CloseReason drainReason;

    /** Why the socket has closed, while input that was read before still waits; otherwise null. */
    private @Nullable CloseReason lostReason;

    private int decoderBufferBytes;
    private boolean connectAccepted;
    private boolean closed;
    private boolean paused;
    private boolean inputEnded;

    /** @param upgradeRequest what the WebSocket handshake revealed about the client */
    Connection(
            GatewayContext gateway,
            ClientPortSettings port,
            Channel socket,
            String clientIp,
            int clientPort,
            UpgradeClientInfo upgradeRequest) {
        this.name = new ConnectionIdentity(
                gateway.newId(), port.type(), clientIp, clientPort, upgradeRequest.forwardedFor());
        this.gateway = gateway;
        this.port = port;
        this.limits = gateway.limits();
        this.loopContext = gateway.loopContextOf(socket.eventLoop());
        this.parser = new NatsParser(socket.alloc(), limits.controlLineMaxBytes(), limits.payloadMaxBytes());
        this.outbound = new OutboundBuffer(socket, loopContext, limits, this::drop);
        this.stats = new ConnectionStats(name, gateway.nanoTime());
        this.trace = new ProtocolTrace(name, gateway::tracedBytesMax);
        this.writer = port.type().isMqtt()
                ? new MqttWriter(name, loopContext, outbound, stats, trace)
                : new ClientWriter(name, new ConnectOptions(), loopContext, outbound, stats, trace);
        this.authorizer = new ClientAuthorizer(gateway.accounts().global(), gateway::nanoTime);
        this.subscriptions = new SubscriptionTable(name, gateway, writer, stats, authorizer);
        this.readThrottle = new ReadThrottle(this, socket, loopContext, gateway);
        this.largeInput = new LargeMessageReader(this, gateway, loopContext);
        parser.collectWith(largeInput);
        this.pings = PingTimer.ofClient(
                gateway, port, writer, readThrottle, () -> fail("Stale Connection", CloseReason.STALE_CONNECTION));
        this.lingeringClose = new LingeringClose(socket);
        this.login = new ClientLogin(this, name, gateway, port, upgradeRequest.credentials(), loopContext, authorizer);
        this.operations = new ClientProtocolHandler(
                this, gateway, parser, writer, subscriptions, readThrottle, pings, stats, login, authorizer);
        this.beforeLogin = new PreLoginSink(login, operations);
        this.mqtt = writer instanceof MqttWriter packets
                ? new MqttProtocolHandler(
                        this,
                        gateway,
                        new MqttConnection(this, gateway, packets, operations, subscriptions, login, authorizer),
                        new MqttParser(socket.alloc()),
                        operations,
                        login,
                        readThrottle)
                : null;
        this.input = mqtt == null ? parser : mqtt.parser();
    }

    /** The connection ID that INFO and monitoring show. */
    public long id() {
        return name.id();
    }

    ClientPortSettings port() {
        return port;
    }

    LargeMessageReader largeInput() {
        return largeInput;
    }

    /** Whether the connection is open and the client understands an unsolicited INFO. */
    private boolean acceptsAsyncInfo() {
        return !closed && operations.acceptsAsyncInfo();
    }

    /** See {@link AddressLimitKey}. */
    long network() {
        return name.network();
    }

    /** A PROXY header has named the client. */
    void onProxied(String clientIp, int clientPort) {
        assert loopContext.inEventLoop();
        name.setAddress(clientIp, clientPort);
        if (slot != null) {
            slot.moveTo(name.network());
        }
    }

    /** Any thread: bytes not yet written to the client. */
    public long pendingBytes() {
        return outbound.pendingBytes();
    }

    /** Any thread. */
    @Override
    public ClientMemoryQuota.Owner owner() {
        return login.owner();
    }

    /** Any thread: the approximate size of this connection's network buffers. */
    @Override
    public long heldBytes() {
        return outbound.bufferBytes() + incompleteBytes.get() + readThrottle.queuedBytes();
    }

    /** Any thread: aborts the connection, because the node is short of buffer memory. */
    @Override
    public void releaseMemory() {
        drop(CloseReason.SLOW_CONSUMER_NODE_MEMORY);
        if (loopContext.mayCloseAtOnce()
                && !closed) { // before it runs tasks, the loop may read from hundreds of sockets
            abort(CloseReason.SLOW_CONSUMER_NODE_MEMORY);
            input.close();
            countIncompleteBytes();
        }
    }

    /** Any thread. */
    ConnectionStatus status() {
        return stats.status(pings, pendingBytes(), login.user(), null, "");
    }

    CalloutClient.Options calloutOptions() {
        ConnectionStatus client = status();
        long protocol = writer.options().protocol();
        return new CalloutClient.Options(client.name(), client.lang(), client.version(), protocol);
    }

    /** See {@link PublishingClient#describe}. */
    String describe(boolean detailed) {
        return ClientInfoJson.of(status(), detailed ? port.info() : null);
    }

    /** Any thread: the client's subscriptions, read asynchronously on its event loop. */
    CompletableFuture<List<ClientSubscriptionStatus>> interests() {
        return subscriptions.statuses();
    }

    /** The client has sent a valid CONNECT. Another one may follow. */
    void onConnectAccepted() {
        assert loopContext.inEventLoop();
        if (connectAccepted) {
            return;
        }
        if (slot != null && !slot.confirm()) {
            failAsTooMany();
            return;
        }
        connectAccepted = true;
        gateway.connectionListener().onConnected(status());
    }

    /** Any thread: whether the client has logged in as a user of this account. */
    boolean isInAccount(String account) {
        User user = login.user();
        return user != null && user.account().equals(account);
    }

    /**
     * @param acquired the slot of the client, if it already has one
     * @param toldIp the {@code client_ip} of the first INFO; empty for none
     */
    void open(ConnectionSlots.@Nullable Slot acquired, String toldIp) {
        assert loopContext.inEventLoop();
        loopContext.traffic().connectionsTotal.add(1);
        writer.write(port.info().encode(name.id(), toldIp, login.nonce(), Integer.MAX_VALUE, null));
        slot = gateway.tryRegister(this, acquired);
        if (slot != null) {
            log.debug("{} - Client connection created", name);
            limitParser(); // the limits may have changed just before
            if (mqtt == null) {
                pings.start();
            } else {
                mqtt.start();
            }
            login.start();
            renewLogin(); // a reload does not reach connections that are not admitted yet
        } else {
            failAsTooMany();
        }
    }

    void read(ByteBuf bytes) {
        assert loopContext.inEventLoop();
        loopContext.beforeInput(bytes.readableBytes());
        if (!closed && mqtt != null) {
            readThrottle.feed(mqtt.parser(), bytes, mqtt);
        } else if (!closed) {
            readThrottle.feed(parser, bytes, sink());
        }
    }

    void onReadComplete(int decoderBytes) {
        decoderBufferBytes = decoderBytes;
        countIncompleteBytes();
    }

    private void countIncompleteBytes() {
        incompleteBytes.set((long) input.bufferBytes() + decoderBufferBytes);
    }

    boolean isClosed() {
        return closed;
    }

    private NatsSink sink() {
        NatsSink sink = login.isAdmitted() ? operations : beforeLogin;
        return ProtocolTrace.isOn() ? trace.wrap(sink) : sink;
    }

    /** Yields the event loop to other clients for a few milliseconds, even while the input of a closed connection is being discarded. */
    void pauseBriefly() {
        onPaused(Limit.WEBSOCKET_INFLATION);
        readThrottle.pauseBriefly();
    }

    void onPaused(Limit limit) {
        gateway.limitCounters().record(limit, "{} - reading is paused", name);
    }

    /** Stops reading until {@link #resume}, while the login is checked, or the first publish or a large message waits. */
    @Override
    public void pause() {
        assert loopContext.inEventLoop();
        if (!paused) {
            paused = true;
            input.pause();
            readThrottle.hold();
        }
    }

    @Override
    public void resume() {
        assert loopContext.inEventLoop();
        if (paused && (mqtt == null || !mqtt.isPaused())) {
            paused = false;
            readThrottle.release();
            continueParsing();
        }
    }

    @Override
    public boolean mayArriveSlowly() {
        return false;
    }

    @Override
    public void failAsStale(String logged) {
        fail(logged, "Stale Connection", CloseReason.STALE_CONNECTION);
    }

    /** Executes the input that was kept, beginning with a postponed request, in the turn of the account. */
    void continueParsing() {
        assert loopContext.inEventLoop();
        readThrottle.job().run();
    }

    void parseKeptInput() {
        if (!paused) {
            if (mqtt == null) {
                parser.resume(sink());
            } else {
                mqtt.parser().resume(mqtt);
            }
            countIncompleteBytes();
        }
        if (lostReason != null) {
            onSocketClosed(lostReason);
        } else if (inputEnded && !paused) {
            onInputEnded();
        }
    }

    /**
     * The client has half-closed the socket. Everything that its operations have caused so far is written before the socket is closed:
     * health checks send PING, shut down their output at once, and wait for PONG.
     */
    void onInputEnded() {
        assert loopContext.inEventLoop();
        if (!closed && (paused || readThrottle.isWaitingForService() || readThrottle.isWaitingForTurn())) {
            inputEnded = true; // handled after the preceding operations have run
            return;
        }
        lingeringClose.onInputEnded();
        outbound.appendQueued();
        close(drainReason != null ? drainReason : CloseReason.CLIENT_CLOSED);
    }

    /** A client that publishes and exits may reset its connection. What was read before is still executed. */
    void onSocketClosed(CloseReason reason) {
        assert loopContext.inEventLoop();
        if (readThrottle.isWaitingForTurn()) {
            lostReason = reason;
            operations.endSubscribing();
            subscriptions.removeAll();
            outbound.dispose();
            return;
        }
        lostReason = null;
        end(drainReason != null ? drainReason : reason);
        releaseSocket();
    }

    private void releaseSocket() {
        input.close();
        outbound.dispose();
        lingeringClose.onClosed();
        gateway.onSocketClosed(this);
    }

    /** Any thread. */
    void onInfoChanged() {
        loopContext.tryExecute(() -> {
            if (acceptsAsyncInfo()) {
                writeInfo(null);
            }
        });
    }

    /** @param account null, except in the response to CONNECT */
    void writeInfo(@Nullable Account account) {
        ServerInfo.BoundAccount boundAccount = account == null
                ? null
                : new ServerInfo.BoundAccount(
                        account.name(), account.equals(gateway.accounts().system()));
        writer.write(port.info().encode(name.id(), name.ip(), "", payloadLimit(), boundAccount));
    }

    /** Any thread: asks the client in INFO to reconnect to another node. Some client libraries ignore the request. */
    void sendLameDuckInfo() {
        loopContext.tryExecute(() -> {
            if (acceptsAsyncInfo()) {
                ServerInfo info = port.info().asLameDuck();
                writer.write(info.encode(name.id(), name.ip(), "", payloadLimit(), null));
            }
        });
    }

    /** Any thread. */
    void onLimitsChanged() {
        loopContext.tryExecute(this::limitParser);
    }

    void limitParser() {
        parser.limit(gateway.limits().controlLineMaxBytes(), login.isRequired() ? 0 : payloadLimit());
        if (mqtt != null) {
            mqtt.parser().limit(payloadLimit());
        }
    }

    /** Charges further memory until the login is complete. */
    void chargeLogin(long bytes) {
        if (slot != null) {
            slot.grow(bytes);
        }
    }

    /** From now on, the connection uses the time of this account. */
    void moveTo(Account account) {
        AccountTimeShares shares = loopContext.account(account.name());
        readThrottle.moveTo(shares);
        outbound.moveTo(shares);
        subscriptions.moveTo(shares);
    }

    private int payloadLimit() {
        return Math.min(authorizer.account().limits().payloadMaxBytes(), login.payloadMaxBytes());
    }

    /** Any thread: the stream imports of this account have changed. */
    void onImportsChanged(Account account) {
        loopContext.tryExecute(() -> {
            if (!closed && authorizer.account().equals(account)) {
                subscriptions.onImportsChanged(this::logEndedSubscription);
            }
        });
    }

    private void logEndedSubscription(Subject pattern) {
        login.logViolation(
                SubscriptionTable.TOO_MANY,
                "Subject " + NatsLineEncoder.quoted(pattern.toString())
                        + " was unsubscribed, because new imports exceed its share of the memory for subscriptions");
    }

    /** Any thread. */
    void onAuthenticatorChanged() {
        loopContext.tryExecute(this::renewLogin);
    }

    /** Any thread. The event loop checks whether the client is in the account, because a login may be in progress. */
    void onAccountChanged(String account) {
        loopContext.tryExecute(() -> {
            if (isInAccount(account)) {
                renewLogin();
            }
        });
    }

    private void renewLogin() {
        assert loopContext.inEventLoop();
        if (!closed && login.renew()) {
            subscriptions.onPermissionsChanged();
        }
    }

    /** Any thread. */
    boolean hasWaitingInput() {
        return readThrottle.hasWaitingInput();
    }

    /** Any thread: the node is stopping, so the input waits for no backlog any more. */
    void disableBackpressure() {
        loopContext.tryExecute(readThrottle.job()::disableBackpressure);
    }

    /** The TLS handshake has completed. */
    void onSecured(SSLSession session) {
        assert loopContext.inEventLoop();
        stats.onSecured(session);
        try {
            login.acceptCertificate(session);
        } catch (CertificateException e) {
            fail(
                    "TLS handshake error: " + TlsErrors.ofHandshake(e),
                    "TLS handshake error: the certificate is not accepted",
                    CloseReason.TLS_HANDSHAKE_FAILURE);
        }
    }

    /** The socket is closed already. */
    void onHandshakeFailed(String why) {
        if (!closed) {
            gateway.clientErrors().write(name + " - TLS handshake error: " + why);
            end(CloseReason.TLS_HANDSHAKE_FAILURE);
        }
    }

    /**
     * Any thread: closes the connection without message loss. The client receives its pending messages, then end of stream. Client
     * libraries then close the connection and reconnect to another node. Until then this node keeps reading, so it accepts everything that
     * the client has published. The replies reach the client through the other node.
     */
    public void closeGracefully(CloseReason reason) {
        loopContext.tryExecute(() -> {
            if (mqtt != null) {
                closeFromServer(reason); // the client repeats what is not acknowledged
            } else if (!closed && drainReason == null) {
                drainReason = reason;
                pings.stop();
                operations.endSubscribing();
                operations.order().onDraining(readThrottle.isWaitingForService() || readThrottle.hasWaitingInput());
                subscriptions.deactivateAll(() -> {
                    var unused = loopContext.loop().schedule(this::endOutput, SETTLE_MILLIS, TimeUnit.MILLISECONDS);
                });
            }
        });
    }

    /** By now, every publisher that matched a subscription of this client before its deactivation has enqueued its message. */
    private void endOutput() {
        if (!closed) {
            outbound.appendQueued();
            outbound.whenDrained(() -> {
                outbound.dispose();
                lingeringClose.awaitClient(readThrottle.watchForWaits());
            });
        }
    }

    /** Any thread: closes the connection after flushing its pending output. */
    public void closeFromServer(CloseReason reason) {
        loopContext.tryExecute(() -> {
            outbound.appendQueued();
            close(reason);
        });
    }

    /** Any thread. */
    void closeAsTooMany() {
        loopContext.tryExecute(this::failAsTooMany);
    }

    private void failAsTooMany() {
        fail("maximum connections exceeded", "maximum connections exceeded", CloseReason.CONNECTIONS_EXCEEDED);
    }

    /** Any thread: a new client needs the slot of this client, which has not completed CONNECT. */
    void evict() {
        loopContext.tryExecute(() -> {
            if (!closed) {
                gateway.clientErrors()
                        .write(name + " - maximum connections exceeded, and this client has not logged in;"
                                + " max_connections and STANCHION_HEAP limit such clients");
                abort(CloseReason.CONNECTIONS_EXCEEDED);
            }
        });
    }

    /** Logs a client error, sends {@code -ERR} and closes the connection. */
    void fail(String logged, String error, CloseReason reason) {
        gateway.clientErrors().write(name + " - " + logged);
        fail(error, reason);
    }

    /** Closes the connection of a client that failed authentication. */
    void failLogin(String logged) {
        fail(logged, "Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
    }

    void fail(String error, CloseReason reason) {
        writer.writeError(error);
        close(reason);
    }

    /** Logs a client error and closes without {@code -ERR}, where nats-server sends none either. */
    void close(String logged, CloseReason reason) {
        gateway.clientErrors().write(name + " - " + logged);
        close(reason);
    }

    void close(CloseReason reason) {
        if (end(reason)) {
            outbound.whenDrained(() -> lingeringClose.close(reason));
        }
    }

    /** Any thread: aborts the connection of a slow consumer and discards its pending output. */
    private void drop(CloseReason reason) {
        if (dropped.compareAndSet(false, true)) {
            loopContext.tryExecute(() -> abort(reason));
        }
    }

    private void abort(CloseReason reason) {
        boolean keepsInput = reason == CloseReason.WRITE_ERROR && readThrottle.hasWaitingInput();
        if (!keepsInput && end(reason) && reason.isSlowConsumer()) {
            reportSlowConsumer(reason);
        }
        outbound.dispose();
        lingeringClose.abort();
    }

    private void reportSlowConsumer(CloseReason reason) {
        if (operations.isConnected()) {
            loopContext.traffic().slowConsumers.add(1);
        }
        switch (reason) { // administrators search their logs for the exact texts of nats-server
            case SLOW_CONSUMER_PENDING_BYTES ->
                log.info("{} - Slow Consumer Detected: MaxPending of {} Exceeded", name, limits.pendingMaxBytes());
            case SLOW_CONSUMER_WRITE_DEADLINE ->
                log.info(
                        "{} - Slow Consumer Detected: WriteDeadline of {}s exceeded with {} chunks of {} total bytes.",
                        name,
                        BigDecimal.valueOf(limits.writeDeadlineMillis(), 3)
                                .stripTrailingZeros()
                                .toPlainString(),
                        outbound.pendingChunks(),
                        outbound.pendingBytes());
            case SLOW_CONSUMER_FAN_OUT ->
                log.info(
                        "{} - Slow Consumer Detected: its account has more subscriptions or queue groups for imported streams"
                                + " than this node can serve without delaying the exporter; use fewer, or spread them over more nodes",
                        name);
            default -> {} // the client has not exceeded a limit of its own
        }
    }

    /** Releases everything except the socket. Returns false if the connection was already closed. */
    private boolean end(CloseReason reason) {
        assert loopContext.inEventLoop();
        if (closed) {
            return false;
        }
        closed = true;
        log.debug("{} - Client connection closed: {}", name, reason.text());
        reason.recordLimit(gateway.limitCounters(), name);
        input.stop();
        largeInput.close();
        readThrottle.job().stopWaiting();
        readThrottle.stopWaitingForService();
        if (lostReason != null) {
            loopContext.tryExecute(this::releaseSocket); // the parser may be running
        }
        pings.stop();
        login.stop();
        if (mqtt != null) {
            mqtt.onClosed(reason);
        }
        operations.order().onClosed(port.info().lameDuck());
        if (reason == CloseReason.STALE_CONNECTION) {
            loopContext.traffic().staleConnections.add(1);
        }
        login.onClosed();
        ConnectionStatus last = stats.status(pings, pendingBytes(), login.user(), Instant.now(), reason.text());
        if (slot != null) {
            slot.release();
        }
        gateway.onClosed(this, last);
        subscriptions.removeAll();
        if (connectAccepted) {
            gateway.connectionListener().onDisconnected(last);
        } else if (reason.isRefusal()) {
            gateway.connectionListener().onRefused(last, login.claimedUser());
        }
        return true;
    }
}
