package io.stanchion.gateway.connection;

import io.netty.util.concurrent.Future;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.jwt.ConfiguredCalloutVerifier;
import io.stanchion.gateway.wire.Credentials;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JWT login of one client. The login is rechecked when something that it depends on changes, and when one of its time limits expires.
 * Owned by the connection's event loop.
 */
final class JwtLogin {
    private static final Logger log = LoggerFactory.getLogger(JwtLogin.class);

    private final Connection connection;
    private final ConnectionIdentity name;
    private final GatewayContext gateway;
    private final ClientPortSettings port;
    private final EventLoopContext loopContext;

    private @Nullable JwtPrincipal principal;
    private @Nullable Future<?> renewal;

    /** The fetch of the account for the current CONNECT; null if there was none. */
    private @Nullable CompletableFuture<String> fetch;

    /**
     * The result of a check: a principal, or the reason for the rejection.
     *
     * @param missingAccount see {@link JwtException#missingAccount}
     * @param delegated see {@link JwtException#delegated}
     */
    record Result(
            @Nullable JwtPrincipal principal,
            String refusal,
            String missingAccount,
            @Nullable DelegatedLogin delegated) {}

    JwtLogin(
            Connection connection,
            ConnectionIdentity name,
            GatewayContext gateway,
            ClientPortSettings port,
            EventLoopContext loopContext) {
        this.connection = connection;
        this.name = name;
        this.gateway = gateway;
        this.port = port;
        this.loopContext = loopContext;
    }

    /** Any thread. Never throws, because the client waits for the reply. */
    Result check(JwtVerifier tokens, Credentials shown, String nonce) {
        try {
            return new Result(tokens.check(shown, nonce, name.ip(), port.type()), "", "", null);
        } catch (JwtException e) {
            return new Result(null, String.valueOf(e.getMessage()), e.missingAccount(), e.delegated());
        } catch (RuntimeException e) {
            log.error("{} - the JWT cannot be checked: {}", name, e.toString());
            return new Result(null, "the JWT cannot be checked", "", null);
        }
    }

    /**
     * Concludes a check, unless it has lacked the JWT of the account. That JWT is fetched first, at most once for each CONNECT. Both
     * callbacks run on the event loop.
     *
     * @param checkAgain called when the JWT has arrived
     */
    void concludeOrFetch(Result result, Consumer<Result> conclude, Consumer<JwtVerifier> checkAgain) {
        JwtVerifier tokens = port.authenticator().jwtVerifier();
        if (tokens == null || result.missingAccount().isEmpty() || fetch != null || connection.isClosed()) {
            conclude.accept(result);
            return;
        }
        fetch = tokens.tryFetchAccount(result.missingAccount(), name.ip());
        if (fetch == null) {
            conclude.accept(result);
            return;
        }
        fetch.thenAccept(failure -> loopContext.tryExecute(() -> {
            JwtVerifier present = port.authenticator().jwtVerifier(); // a reload may have replaced it
            if (failure.isEmpty() && present != null && !connection.isClosed()) {
                checkAgain.accept(present);
            } else {
                conclude.accept(
                        new Result(null, result.refusal() + (failure.isEmpty() ? "" : ": " + failure), "", null));
            }
        }));
    }

    /** Whether the client has logged in with a JWT. */
    boolean isUsed() {
        return principal != null;
    }

    /**
     * The name under which the client owns sessions. An MQTT session never expires, so an owner that changes with each login would lock the
     * client out for ever. Its client ID serves instead, which the auth callout service has seen and accepted.
     */
    String identityOf(User user) {
        JwtPrincipal present = principal;
        if (present == null) {
            return user.name();
        }
        return present.isNameless() && port.type().isMqtt()
                ? JwtPrincipal.RESERVED_PREFIX + ":" + connection.status().name()
                : present.identity();
    }

    JwtPrincipal.Limits limits() {
        return principal == null ? JwtPrincipal.Limits.NONE : principal.limits();
    }

    void begin(@Nullable JwtPrincipal authenticated) {
        principal = authenticated;
        schedule();
    }

    /** The client's current user; null if the client may no longer be connected, in which case it has been sent the reason, if that is in a JWT. */
    @Nullable
    User renew() {
        Authenticator authenticator = port.authenticator();
        JwtVerifier tokens = authenticator.jwtVerifier();
        JwtPrincipal before = principal;
        if (before == null) {
            return null;
        }
        JwtPrincipal present;
        try {
            present = tokens == null
                    ? ConfiguredCalloutVerifier.renew(authenticator, before, Instant.now())
                    : tokens.renew(before);
        } catch (JwtException e) {
            dismiss(before.user(), e);
            return null;
        }
        if (present == null) {
            return null;
        }
        principal = present;
        schedule();
        if (isSurplus(present)) {
            failAsTooMany();
            return null;
        }
        return present.user();
    }

    private void dismiss(User before, JwtException reason) {
        log.info("{} - JWT User {} is disconnected: {}", name, before.name(), reason.getMessage());
        connection.fail(reason.failure().error(), CloseReason.of(reason.failure()));
    }

    /** A timer that fires too early does no harm: the login is renewed, and the timer is set again. */
    private void schedule() {
        cancelRenewal();
        JwtPrincipal present = principal;
        if (present != null && present.expires()) {
            long millis = present.millisToRenewal(Instant.now());
            renewal = loopContext.loop().schedule(connection::onAuthenticatorChanged, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Called before each CONNECT, and when the connection ends. */
    void stop() {
        cancelRenewal();
        if (fetch != null) {
            fetch.cancel(false);
            fetch = null;
        }
    }

    private void cancelRenewal() {
        if (renewal != null) {
            renewal.cancel(false);
            renewal = null;
        }
    }

    /**
     * Whether older connections already use up the account's connection limit. Searches them only if the account is over its limit, because
     * the search scans all connections of this node.
     */
    private boolean isSurplus(JwtPrincipal present) {
        long connectionsMax = present.limits().connections();
        String account = present.user().account();
        return connectionsMax >= 0
                && gateway.accounts().named(account).clients() > connectionsMax
                && older(account) >= connectionsMax;
    }

    private long older(String account) {
        return gateway.connections().stream()
                .filter(other -> other.id() < connection.id() && other.isInAccount(account))
                .count();
    }

    void failAsTooMany() {
        String error = "maximum account active connections exceeded";
        connection.fail(error, error, CloseReason.ACCOUNT_CONNECTIONS_EXCEEDED);
    }
}
