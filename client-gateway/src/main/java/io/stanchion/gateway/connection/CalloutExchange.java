package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutResponse;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.ConfiguredCallout;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.XkeyBox;
import io.stanchion.gateway.security.jwt.ConfiguredCalloutVerifier;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks an auth callout service about one login, of a client or a leaf node. Owned by the event loop of that connection. Signatures and
 * encryption run on the login threads, where addresses take turns; no thread waits for the service.
 */
public final class CalloutExchange {
    /** For requests and responses. Parsed claims can take twenty times as much heap as their text. */
    private static final int MESSAGE_BYTES_MAX = 256 << 10;

    private static final long POLL_MILLIS = 100;
    private static final Subject REQUESTS = Subject.of(CalloutService.REQUEST_SUBJECT);

    private final GatewayContext gateway;
    private final EventLoopContext loopContext;
    private final Authenticator port;
    private final DelegatedLogin login;
    private final CalloutClient client;
    private final Consumer<Result> onResult;
    private final Router router;
    private final long timeoutMillis;

    /** The account of the service pays for a response until it is verified. Guarded by this. */
    private final MemoryCharge responseCharge;

    /** Guarded by this. */
    private boolean acceptsReply = true;

    private @Nullable SubscriptionHandle inbox;
    private @Nullable Future<?> timer;
    private @Nullable Runnable queuedStep;
    private @Nullable CompletableFuture<String> accountFetch;
    private boolean hasEnded;

    /**
     * @param principal null if the login is refused. It must be renewed before use, because a reload may have happened meanwhile
     * @param refusal the reason, for the log
     */
    public record Result(@Nullable JwtPrincipal principal, int jwtLength, String refusal) {}

    /** Runs on a login thread, and returns what the event loop does next. */
    private interface Step {
        Runnable run() throws JwtException;
    }

    /** @param onResult called once, later on the event loop, unless the exchange is cancelled */
    public CalloutExchange(
            GatewayContext gateway,
            EventLoopContext loopContext,
            Authenticator port,
            DelegatedLogin login,
            CalloutClient client,
            Consumer<Result> onResult) {
        this.gateway = gateway;
        this.loopContext = loopContext;
        this.port = port;
        this.login = login;
        this.client = client;
        this.onResult = onResult;
        String account = login.service().account();
        this.router = gateway.accounts().named(account).router();
        ConfiguredCallout configured = port.callout();
        this.timeoutMillis = configured == null ? port.timeoutMillis() : configured.timeoutMillis();
        this.responseCharge =
                new MemoryCharge(gateway.clientMemory(), ClientMemoryQuota.Owner.of(account, "", client.id()));
    }

    public void start() {
        assert loopContext.inEventLoop();
        awaitService(timeoutMillis);
    }

    /** When a node fails, the service reconnects at the same time as the clients. Some libraries give up if they are refused. */
    private void awaitService(long leftMillis) {
        if (router.hasInterest(REQUESTS)) {
            offload(this::encode);
        } else if (leftMillis > POLL_MILLIS) {
            schedule(POLL_MILLIS, () -> awaitService(leftMillis - POLL_MILLIS));
        } else {
            schedule(
                    leftMillis,
                    () -> refuse("no auth callout service subscribes to " + REQUESTS + " in the account "
                            + login.service().account()));
        }
    }

    private Runnable encode() throws JwtException {
        CalloutRequestEncoder encoder = gateway.calloutEncoder();
        if (encoder == null) {
            throw new JwtException("this node has started without an operator or auth_callout; restart it");
        }
        CalloutRequestEncoder.Request request = encoder.encode(login, client, port.type(), timeoutMillis);
        if (request.content().readableBytes() > MESSAGE_BYTES_MAX) {
            throw new JwtException("the credentials are too long for an auth callout request of 256 KB");
        }
        return () -> send(request, new Expected(encoder.serverId(), request.userKey(), request.box()));
    }

    private record Expected(
            String serverId, String userKey, @Nullable XkeyBox box) {}

    private void send(CalloutRequestEncoder.Request request, Expected expected) {
        Subject reply = Subject.of(CalloutService.REPLY_PREFIX + Nkey.newNonce() + "." + Nkey.newNonce());
        inbox = router.subscribe(reply, null, SubscriptionScope.CLUSTER, message -> onReply(message, expected));
        schedule(
                timeoutMillis,
                () -> refuse("the auth callout service in the account "
                        + login.service().account() + " has not answered within " + timeoutMillis
                        + " ms (authorization.timeout)"));
        ServerSender sender = new ServerSender(ServerSender.Kind.CALLOUT, Login.ANONYMOUS);
        router.publishOrQueue(new Message(REQUESTS, reply, request.headerBytes(), request.content(), null, sender));
        request.content().release();
    }

    /** Any thread. The first reply decides. */
    private boolean onReply(Message reply, Expected expected) {
        ByteBuf content = reply.content();
        int length = content.readableBytes() - reply.headerBytes();
        boolean fits;
        synchronized (this) {
            if (!acceptsReply) {
                return false;
            }
            acceptsReply = false;
            fits = length <= MESSAGE_BYTES_MAX && responseCharge.tryResize(length);
        }
        if (!fits) {
            onLoop(() -> refuse("the auth callout response of " + length
                    + " bytes exceeds 256 KB, or the memory share of its account"));
            return true;
        }
        byte[] payload = new byte[length];
        content.getBytes(content.readerIndex() + reply.headerBytes(), payload);
        onLoop(() -> {
            stopWaiting();
            offload(() -> verify(payload, expected));
        });
        return true;
    }

    private Runnable verify(byte[] payload, Expected expected) throws JwtException {
        CalloutResponse response = open(payload, expected);
        JwtVerifier operator = port.jwtVerifier();
        try {
            JwtPrincipal principal = operator == null
                    ? ConfiguredCalloutVerifier.accept(port, response, client.ip(), Instant.now())
                    : operator.accept(response, client.ip(), port.type());
            return () -> end(new Result(principal, payload.length, ""));
        } catch (JwtException e) {
            if (operator == null || e.missingAccount().isEmpty()) {
                throw e;
            }
            return () -> fetchAccount(operator, e, () -> verify(payload, expected));
        }
    }

    /** As in nats-server, the response to an encrypted request need not be encrypted. */
    private CalloutResponse open(byte[] payload, Expected expected) throws JwtException {
        if (payload.length == 0) {
            throw new JwtException("the auth callout service has refused the login without a reason");
        }
        byte[] opened = expected.box == null ? null : expected.box.tryOpen(payload);
        String token = new String(opened == null ? payload : opened, StandardCharsets.ISO_8859_1);
        if (!token.startsWith("ey")) {
            throw new JwtException(
                    "the auth callout response is neither a JWT nor encrypted with the xkey of the service");
        }
        return new CalloutResponse(login.service(), token, opened != null, expected.serverId, expected.userKey);
    }

    /** The JWT of an unknown account is fetched once. */
    private void fetchAccount(JwtVerifier operator, JwtException refusal, Step verifyAgain) {
        accountFetch = accountFetch == null ? operator.tryFetchAccount(refusal.missingAccount(), client.ip()) : null;
        if (accountFetch == null) {
            refuse(String.valueOf(refusal.getMessage()));
            return;
        }
        var unused = accountFetch.thenAccept(failure -> onLoop(
                failure.isEmpty() ? () -> offload(verifyAgain) : () -> refuse(refusal.getMessage() + ": " + failure)));
    }

    private void offload(Step step) {
        queuedStep = () -> {
            try {
                onLoop(step.run());
            } catch (JwtException e) {
                onLoop(() -> refuse(String.valueOf(e.getMessage())));
            } catch (RuntimeException e) { // the connection waits for a result
                onLoop(() -> refuse("the auth callout has failed: " + e));
            }
        };
        gateway.authExecutor().execute(client.ip(), queuedStep);
    }

    private void onLoop(Runnable task) {
        loopContext.tryExecute(() -> {
            if (!hasEnded) {
                queuedStep = null;
                task.run();
            }
        });
    }

    private void schedule(long delayMillis, Runnable task) {
        timer = loopContext.loop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void refuse(String reason) {
        end(new Result(null, 0, reason));
    }

    private void end(Result result) {
        cancel();
        onResult.accept(result);
    }

    /** Releases everything, without a result. Idempotent. */
    public void cancel() {
        assert loopContext.inEventLoop();
        hasEnded = true;
        stopWaiting();
        if (queuedStep != null) {
            gateway.authExecutor().cancel(queuedStep);
        }
        if (accountFetch != null) {
            accountFetch.cancel(false);
        }
        synchronized (this) {
            acceptsReply = false;
            responseCharge.release();
        }
    }

    private void stopWaiting() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (inbox != null) {
            inbox.close();
        }
    }
}
