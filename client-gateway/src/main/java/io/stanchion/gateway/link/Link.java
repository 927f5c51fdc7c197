package io.stanchion.gateway.link;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.EventLoopContext;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.LingeringClose;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.link.wire.LinkWriter;
import io.stanchion.gateway.net.ClientUrls;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.Login;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another NATS server, dialled or accepted. Its {@link LinkDialect} does the handshake, calls {@link #establish}, and joins the
 * link to accounts with {@link #bind}.
 *
 * <p>Owned by its event loop. Any thread may read its properties, send, bind and close.
 */
public final class Link {
    /** The version of the protocol between servers. 2 has accounts, and INFO at any time. 3 adds message tracing. */
    public static final int PROTOCOL_VERSION = 3;

    private static final Logger log = LoggerFactory.getLogger(Link.class);

    /** Is charged for the buffers and large messages of routes and super-cluster links, which have all accounts. No account has this name. */
    public static final ClientMemoryQuota.Owner TRUSTED_OWNER = new ClientMemoryQuota.Owner("", "links", 0);

    /** Routes and super-cluster links together get the time of one account. The name of an account has no spaces. */
    private static final String SHARED_LINKS = "shared links";

    private final LinkContext context;
    private final GatewayContext gateway;
    private final LinkProtocol protocol;
    private final LinkEndpoint endpoint;
    private final long id;
    private final String ip;
    private final int port;
    private final Instant start = Instant.now();
    private final EventLoopContext loopContext;
    private final LingeringClose lingeringClose;
    private final LinkInput input;
    private final LinkOutput output;
    private final LinkTls tls;
    private final LinkWebSocket webSocket;
    private final LinkHandshakeGuard login;
    private final LinkPings pings;
    private final LinkMemory memory;
    private final Map<Subject, LinkAccountBinding> bindings = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable CloseReason> closeReason = new AtomicReference<>();

    private volatile LinkIdentity identity = LinkIdentity.UNKNOWN;
    private volatile boolean doesPeerTrace;
    private volatile Supplier<String> streaming = () -> "";
    private volatile boolean wasEstablished;
    private @Nullable LinkDialect dialect;

    Link(LinkContext context, LinkProtocol protocol, Channel socket, LinkEndpoint endpoint) {
        this.context = context;
        this.gateway = context.gateway();
        this.protocol = protocol;
        this.endpoint = endpoint;
        this.id = gateway.newId();
        this.ip = ipOf(socket.remoteAddress());
        this.port = socket.remoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
        this.memory = new LinkMemory(this, context);
        this.loopContext = gateway.loopContextOf(socket.eventLoop());
        this.lingeringClose = new LingeringClose(socket);
        ConnectionLimits limits = endpoint.timeouts().applyTo(gateway.limits());
        this.input = new LinkInput(this, socket, context, limits);
        this.output = new LinkOutput(this, socket, limits, gateway::nanoTime);
        this.tls = new LinkTls(this, socket, endpoint);
        this.webSocket = new LinkWebSocket(this, socket, endpoint);
        this.login = new LinkHandshakeGuard(this, gateway, endpoint);
        this.pings = new LinkPings(this, gateway, socket.eventLoop(), endpoint.timeouts());
    }

    private static String ipOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress known ? NetUtil.toAddressString(known.getAddress()) : "";
    }

    Link open(Function<Link, LinkDialect> dialects) {
        dialect = dialects.apply(this);
        gateway.onSocketOpened(memory);
        context.links().onOpened(this);
        return this;
    }

    void onConnected() {
        assert loopContext.inEventLoop();
        if (!isClosed()) {
            login.start();
            tls.afterFirstHandshake(() -> webSocket.afterUpgrade(() -> {
                login.awaitFirstInfo();
                dialect().onOpen();
            }));
        }
    }

    /** Unique among the links and clients of this node. */
    public long id() {
        return id;
    }

    public LinkProtocol protocol() {
        return protocol;
    }

    public boolean isDialled() {
        return endpoint instanceof LinkEndpoint.Dialled;
    }

    /** The dialled URL; null for an accepted link. */
    public @Nullable LinkUrl url() {
        return endpoint instanceof LinkEndpoint.Dialled dialled ? dialled.url() : null;
    }

    public String ip() {
        return ip;
    }

    public int port() {
        return port;
    }

    /** Runs a task on the link's event loop, never at once, and only if the link is still open then. */
    public void execute(Runnable task) {
        loopContext.tryExecute(() -> runIfOpen(task));
    }

    /** Like {@link #execute}, after a delay. */
    public Future<?> schedule(Runnable task, long delayMillis) {
        return loopContext.loop().schedule(() -> runIfOpen(task), delayMillis, TimeUnit.MILLISECONDS);
    }

    void runIfOpen(Runnable task) {
        try {
            if (!isClosed()) {
                task.run();
            }
        } catch (RuntimeException e) {
            limitCounters().faults().record(Unit.CONNECTION, "closing the link " + this, e);
            close(CloseReason.READ_ERROR);
        }
    }

    /** Starts TLS after the first INFO: an acceptor has just sent it, a dialler has just read it. {@code next} runs after the handshake. */
    public void startTls(Runnable next) {
        assert loopContext.inEventLoop();
        tls.start(next);
    }

    public boolean isWebSocket() {
        return webSocket.isUsed();
    }

    public boolean isSecure() {
        return tls.isSecure();
    }

    public @Nullable X509Certificate peerCertificate() {
        return tls.peerCertificate();
    }

    /** Null without TLS. */
    public @Nullable SSLSession tlsSession() {
        return tls.session();
    }

    /** The dialect gets no input until {@link #resumeReading}. */
    public void pauseReading() {
        assert loopContext.inEventLoop();
        input.pause(LinkInput.Pause.DIALECT);
    }

    public void resumeReading() {
        execute(() -> input.resume(LinkInput.Pause.DIALECT));
    }

    /** Runs the next step of the handshake when the condition has completed. Input waits for that step. */
    public void continueAfter(CompletableFuture<Void> condition, Runnable step) {
        assert loopContext.inEventLoop();
        if (condition.isDone()) {
            step.run();
            return;
        }
        input.pause(LinkInput.Pause.CONDITION);
        var unused = condition.thenRun(() -> execute(() -> {
            step.run();
            input.resume(LinkInput.Pause.CONDITION);
        }));
    }

    /** Checks a password, token or NKey, slow ones on another thread. Refuses the link if they are wrong. Input waits for the result. */
    public void authenticate(Authenticator authenticator, Credentials shown, String nonce, Consumer<User> onAccepted) {
        assert loopContext.inEventLoop();
        login.authenticate(authenticator, shown, nonce, onAccepted);
    }

    /** Logs a failed login, and refuses the link. */
    public void failLogin(String claimedUser) {
        login.refuse(claimedUser);
    }

    /** Like {@link #failLogin}, with a reason for the log in place of a user. */
    public void failLoginFor(String reason) {
        login.refuseFor(reason);
    }

    /**
     * Ends the handshake: interest and messages are accepted, PINGs start, and monitoring lists the link. At most once.
     *
     * @param charged pays for the buffers of the link, and for the heap of a spoke
     * @return false if the link is closed
     */
    public boolean establish(ClientMemoryQuota.Owner charged, LinkIdentity other) {
        assert loopContext.inEventLoop();
        if (isClosed() || !login.tryComplete()) {
            close(CloseReason.CONNECTIONS_EXCEEDED);
            return false;
        }
        identity = other;
        if (!memory.tryTransferTo(charged, login.chargedBytes())) {
            return false;
        }
        wasEstablished = true;
        AccountTimeShares shares = loopContext.account(protocol.namesAccount() ? SHARED_LINKS : charged.account());
        input.moveTo(shares);
        output.buffer().moveTo(shares);
        input.parser().acceptTraffic();
        pings.timer().onConnect();
        log.info("{} - {} connection created", this, protocol.title());
        return true;
    }

    /** Stays true after the link has closed. */
    boolean wasEstablished() {
        return wasEstablished;
    }

    public void identify(LinkIdentity changed) {
        identity = changed;
    }

    /** Sets the source of {@link io.stanchion.gateway.link.status.LinkStatus#streaming}, which any thread may call. */
    void reportStreaming(Supplier<String> state) {
        streaming = state;
    }

    String streaming() {
        return streaming.get();
    }

    /** Takes {@code headers}, {@code max_payload}, the protocol version and the kind of receipts from an INFO or CONNECT. Unsupported headers are cut off. */
    public void acceptPeerLimits(LinkJson infoOrConnect) {
        output.acceptPeerLimits(infoOrConnect, gateway.limits().payloadMaxBytes());
        doesPeerTrace = infoOrConnect.flag("headers")
                && Math.max(infoOrConnect.number("proto"), infoOrConnect.number("protocol")) >= PROTOCOL_VERSION;
    }

    boolean doesPeerTrace() {
        return doesPeerTrace;
    }

    /** From now on, {@code LS-} on this route names the spoke cluster in both directions ({@code lnocu}). */
    public void expectSpokeClusterInUnsubscribe() {
        input.parser().expectSpokeClusterInUnsubscribe();
        output.writer().nameSpokeClusterInUnsubscribe();
    }

    /** Charges heap that the other server makes this node keep, until it is released or the link ends. Returns false if the link is closed for it. */
    public boolean tryCharge(long bytes) {
        return memory.tryCharge(bytes);
    }

    public void release(long bytes) {
        memory.release(bytes);
    }

    /**
     * Joins the link to an account until the link ends. Closes an earlier binding of that account.
     *
     * @param cluster see {@link Account#attach}
     * @param accepts whether the other server may get a message; called on any thread
     */
    public LinkAccountBinding bind(
            Account account, HopKind hop, String cluster, Login user, Predicate<Message> accepts) {
        LinkAccountBinding binding = new LinkAccountBinding(this, account, hop, cluster, user, accepts);
        LinkAccountBinding replaced = bindings.put(Subject.of(account.name()), binding);
        if (replaced != null) {
            replaced.close();
        }
        if (isClosed()) {
            binding.close();
        }
        return binding;
    }

    /** Null if the link is not joined to the account with this name. */
    public @Nullable LinkAccountBinding binding(Subject account) {
        LinkAccountBinding binding = bindings.get(account);
        return binding == null || binding.isClosed() ? null : binding;
    }

    public void sendInfo(LinkJson info) {
        output.send(LinkWriter.info(info));
    }

    /** Closes the link instead if it lacks the TLS that the login needs. */
    public void sendConnect(LinkJson connect) {
        if (tls.checkBeforeLogin()) {
            output.send(LinkWriter.connect(connect));
        }
    }

    public void sendError(String text) {
        output.send(NatsLineEncoder.error(text));
    }

    public void sendInterest(InterestLine line) {
        output.send(output.ownWindows().plain(), line);
    }

    /** The arguments are those of {@link io.stanchion.gateway.link.wire.MessageFrame}. The message is borrowed. */
    public void sendMessage(
            @Nullable Subject spokeCluster, @Nullable Subject account, Message message, List<Subject> queues) {
        output.send(output.ownWindows().plain(), spokeCluster, account, message, queues);
    }

    /** Completes on the event loop when the other server has read all earlier output, and has answered a PING. Fails if the link ends first. */
    public CompletableFuture<Void> roundTrip() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        if (!loopContext.tryExecute(() -> pings.ping(answer))) {
            answer.completeExceptionally(new ClosedChannelException());
        }
        return answer;
    }

    /** The duration of the handshake, until the first PONG. */
    public long roundTripNanos() {
        return pings.timer().roundTripNanos();
    }

    /** Whether a publisher that can wait may send more. */
    public boolean isWritable() {
        return output.buffer().isWritable();
    }

    public boolean isClosed() {
        return closeReason.get() != null;
    }

    /**
     * Logs an error of the other server, and closes the link.
     *
     * @param error the text of the {@code -ERR}; empty to send none
     */
    public void fail(String logged, String error, CloseReason reason) {
        if (!isClosed()) {
            gateway.clientErrors().write(this + " - " + logged);
            if (!error.isEmpty()) {
                sendError(error);
            }
            close(reason);
        }
    }

    /** Closes the link after its pending output. Idempotent. */
    public void close(CloseReason reason) {
        if (closeReason.compareAndSet(null, reason)) {
            if (loopContext.inEventLoop()) {
                input.parser().stop();
            }
            loopContext.tryExecute(() -> end(reason));
        }
    }

    /** Closes the link, and discards its pending output. */
    void abort(CloseReason reason) {
        if (reason == CloseReason.WRITE_ERROR) { // reported on the event loop
            input.onSocketLost(reason);
            loopContext.tryExecute(lingeringClose::abort);
        } else if (!isClosed()) {
            close(reason);
            loopContext.tryExecute(lingeringClose::abort);
        } else if (reason != CloseReason.SLOW_CONSUMER_PENDING_BYTES) { // that one repeats for each queued message
            loopContext.tryExecute(lingeringClose::abort);
        }
    }

    private void end(CloseReason reason) {
        input.close();
        login.stop();
        pings.stop();
        CompletableFuture<Void> interestRemoved = CompletableFuture.allOf(
                bindings.values().stream().map(LinkAccountBinding::closeInTurns).toArray(CompletableFuture<?>[]::new));
        output.close();
        output.buffer().whenDrained(() -> lingeringClose.close(reason));
        context.links().onClosed(this, reason);
        logEnd(reason);
        try {
            dialect().onClosed(reason);
        } finally {
            var unused = interestRemoved.thenRun(memory::releaseAll);
            if (endpoint instanceof LinkEndpoint.Dialled dialled) {
                dialled.onEnded().accept(this);
            }
        }
    }

    private void logEnd(CloseReason reason) {
        reason.recordLimit(gateway.limitCounters(), this);
        if (wasEstablished()) {
            log.info("{} - {} connection closed: {}", this, protocol.title(), reason.text());
        }
    }

    void onInputEnded() {
        assert loopContext.inEventLoop();
        lingeringClose.onInputEnded();
        close(CloseReason.CLIENT_CLOSED);
    }

    void onSocketClosed() {
        assert loopContext.inEventLoop();
        input.onSocketLost(CloseReason.CLIENT_CLOSED);
        output.buffer().dispose();
        output.close();
        lingeringClose.onClosed();
        gateway.onSocketClosed(memory);
    }

    public LinkIdentity identity() {
        return identity;
    }

    Instant start() {
        return start;
    }

    Collection<LinkAccountBinding> bindings() {
        return bindings.values();
    }

    LimitCounters limitCounters() {
        return gateway.limitCounters();
    }

    LinkContext context() {
        return context;
    }

    LinkMemory memory() {
        return memory;
    }

    LinkDialect dialect() {
        return Objects.requireNonNull(dialect);
    }

    @Nullable
    CloseReason closeReason() {
        return closeReason.get();
    }

    public EventLoopContext loopContext() {
        return loopContext;
    }

    LinkInput input() {
        return input;
    }

    LinkOutput output() {
        return output;
    }

    LinkHandshakeGuard login() {
        return login;
    }

    LinkTls tls() {
        return tls;
    }

    LinkWebSocket webSocket() {
        return webSocket;
    }

    LinkPings pings() {
        return pings;
    }

    /** As nats-server writes it in its log, {@code 10.0.0.7:7422 - lid:12}, and the name of the other server if it is known. */
    @Override
    public String toString() {
        String name = identity.serverName();
        return ClientUrls.url(ip, port) + " - " + protocol.idPrefix() + ":" + id + (name.isEmpty() ? "" : " - " + name);
    }
}
