package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.CalloutClient;
import io.stanchion.gateway.connection.CalloutExchange;
import io.stanchion.gateway.connection.ConnectionHeapCost;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.ProxyProof;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.jwt.ConfiguredCalloutVerifier;
import io.stanchion.gateway.wire.Credentials;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds out who a spoke is, with the methods for clients, and whether that user may still be linked. Owned by the link's event loop. */
final class SpokeLogin {
    private final LinkContext context;
    private final Link link;
    private final LeafPort port;
    private final ConnectionType type;
    private final String nonce = Nkey.newNonce();
    private final ProxyProof proxy = new ProxyProof();

    /** Null until the login has succeeded. */
    private @Nullable User user;

    /** Null unless the spoke has logged in with a JWT, or through an auth callout. */
    private @Nullable JwtPrincipal principal;

    /** Whether the spoke was accepted without credentials or a certificate. A reload may revoke that access. */
    private boolean isAnonymous;

    private int jwtLength;
    private @Nullable Runnable queuedCheck;
    private @Nullable CompletableFuture<String> accountFetch;
    private @Nullable Future<?> renewal;
    private @Nullable CalloutExchange callout;

    SpokeLogin(LinkContext context, Link link, LeafPort port) {
        this.context = context;
        this.link = link;
        this.port = port;
        this.type = link.isWebSocket() ? ConnectionType.LEAFNODE_WS : ConnectionType.LEAFNODE;
    }

    String nonce() {
        return nonce;
    }

    /** @param onAccepted called at once or later on the event loop; for wrong credentials, the link is closed instead */
    void check(LinkJson connect, Runnable onAccepted) {
        Credentials shown = connect.credentials();
        proxy.verify(context.server().authenticator().proxies(), nonce, connect.text("proxy_sig"));
        Authenticator authenticator = port.authenticator(link);
        JwtVerifier verifier = authenticator.jwtVerifier();
        boolean mapsCertificates = port.config().tls().mapsCertificates();
        X509Certificate mapped = mapsCertificates && port.acceptsCertificateOf(link) ? link.peerCertificate() : null;
        DelegatedLogin delegated = authenticator.delegate(shown, mapped);
        if (verifier != null) {
            link.pauseReading();
            jwtLength = shown.jwt().length();
            checkJwt(verifier, shown, onAccepted, ofAccount -> callOut(authenticator, ofAccount, connect, onAccepted));
        } else if (delegated != null) {
            link.pauseReading();
            callOut(authenticator, delegated, connect, onAccepted);
        } else if (shown.nkey().isEmpty() && mapsCertificates) {
            checkCertificate(authenticator, onAccepted);
        } else if (!authenticator.hasUsers() && authenticator.isRequired()) {
            link.failLoginFor("a leaf node needs a login at the websocket port; add leafnodes.authorization");
        } else {
            Credentials withoutJwt = shown.withJwt(""); // as in nats-server, it is ignored if no operator is trusted
            isAnonymous = authenticator.isGuest(withoutJwt);
            link.authenticate(authenticator, withoutJwt, nonce, found -> {
                user = found;
                onAccepted.run();
            });
        }
    }

    private void checkCertificate(Authenticator authenticator, Runnable onAccepted) {
        if (!port.acceptsCertificateOf(link)) {
            link.failLoginFor(
                    "leaf nodes log in with certificates; give websocket.tls verify, and the ca_file, pinned_certs and ocsp_peer of leafnodes.tls");
            return;
        }
        X509Certificate certificate = link.peerCertificate();
        user = certificate == null ? null : authenticator.find(certificate);
        if (user != null) {
            onAccepted.run();
        } else {
            link.failLogin(
                    certificate == null
                            ? ""
                            : certificate.getSubjectX500Principal().getName());
        }
    }

    private void callOut(Authenticator authenticator, DelegatedLogin delegated, LinkJson connect, Runnable onAccepted) {
        queuedCheck = null;
        if (!checkProxy(delegated.requiresProxy())) {
            return;
        }
        CalloutClient.Options options = new CalloutClient.Options(
                connect.text("name"), connect.text("lang"), connect.text("version"), connect.number("protocol"));
        CalloutClient client =
                new CalloutClient(link.id(), link.ip(), nonce, options, link.tlsSession(), port.verifierOf(link));
        callout = new CalloutExchange(
                context.gateway(),
                link.loopContext(),
                authenticator,
                delegated,
                client,
                result -> link.execute(() -> concludeCallout(result, onAccepted)));
        callout.start();
    }

    private void concludeCallout(CalloutExchange.Result result, Runnable onAccepted) {
        callout = null; // it holds the password
        jwtLength = result.jwtLength();
        JwtPrincipal found = result.principal();
        if (found == null) {
            link.failLoginFor(result.refusal());
        } else {
            accept(found, onAccepted);
        }
    }

    private void accept(JwtPrincipal found, Runnable onAccepted) {
        queuedCheck = null;
        principal = found;
        user = found.user();
        onAccepted.run();
        link.resumeReading();
    }

    private void checkJwt(
            JwtVerifier verifier, Credentials shown, Runnable onAccepted, Consumer<DelegatedLogin> onDelegated) {
        Runnable check = () -> {
            try {
                JwtPrincipal found = verifier.check(shown, nonce, link.ip(), type);
                link.execute(() -> accept(found, onAccepted));
            } catch (JwtException e) {
                DelegatedLogin delegated = e.delegated();
                Runnable checkAgain = () -> checkJwt(verifier, shown, onAccepted, onDelegated);
                link.execute(
                        delegated == null
                                ? () -> fetchAccountOrRefuse(verifier, e, checkAgain)
                                : () -> onDelegated.accept(delegated));
            } catch (RuntimeException e) { // the link waits for a result
                link.execute(() -> link.failLoginFor("the JWT cannot be checked: " + e));
            }
        };
        queuedCheck = check;
        context.gateway().authExecutor().execute(link.ip(), check);
    }

    /** The JWT of an unknown account is fetched once. */
    private void fetchAccountOrRefuse(JwtVerifier verifier, JwtException refusal, Runnable checkAgain) {
        boolean mayFetch = accountFetch == null && !refusal.missingAccount().isEmpty();
        accountFetch = mayFetch ? verifier.tryFetchAccount(refusal.missingAccount(), link.ip()) : null;
        if (accountFetch == null) {
            link.failLoginFor(String.valueOf(refusal.getMessage()));
            return;
        }
        var unused = accountFetch.thenAccept(failure -> link.execute(
                failure.isEmpty() ? checkAgain : () -> link.failLoginFor(refusal.getMessage() + ": " + failure)));
    }

    /** Looks the user up again, after a change of the configuration or of a JWT. Closes the link, and returns false, if it may not stay. */
    boolean renew() {
        return renewUser() && checkProxy(user().requiresProxy());
    }

    private boolean checkProxy(boolean isRequired) {
        String refusal = proxy.refusal(context.server().authenticator().proxies(), isRequired);
        if (!refusal.isEmpty()) {
            link.fail(
                    "authentication error - " + refusal, "Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
        }
        return refusal.isEmpty();
    }

    private boolean renewUser() {
        Authenticator authenticator = port.authenticator(link);
        if (principal != null) {
            return renewJwt(authenticator, principal);
        }
        User before = Objects.requireNonNull(user);
        User present = isAnonymous ? authenticator.beforeConnect() : authenticator.renewed(before);
        if (present == null) {
            link.fail(
                    "authentication error - User \"" + before.name() + "\" may no longer be connected",
                    "Authorization Violation",
                    CloseReason.AUTHENTICATION_FAILURE);
            return false;
        }
        user = present;
        return true;
    }

    private boolean renewJwt(Authenticator authenticator, JwtPrincipal before) {
        JwtVerifier verifier = authenticator.jwtVerifier();
        try {
            JwtPrincipal present = verifier == null
                    ? ConfiguredCalloutVerifier.renew(authenticator, before, Instant.now())
                    : verifier.renew(before);
            if (present == null) {
                link.fail("the logins have changed, so the leaf node must reconnect", "", CloseReason.CLIENT_CLOSED);
                return false;
            }
            principal = present;
            user = principal.user();
            return true;
        } catch (JwtException e) {
            link.fail(
                    "JWT User " + before.user().name() + " is disconnected: " + e.getMessage(),
                    e.failure().error(),
                    CloseReason.of(e.failure()));
            return false;
        }
    }

    /** Runs the task when a time limit of the JWT expires. */
    void scheduleRenewal(Runnable task) {
        cancelRenewal();
        if (principal != null && principal.expires()) {
            renewal = link.schedule(task, principal.millisToRenewal(Instant.now()));
        }
    }

    private void cancelRenewal() {
        if (renewal != null) {
            renewal.cancel(false);
        }
    }

    /** The user, in the account of the link. */
    User user() {
        User present = Objects.requireNonNull(user);
        String account = port.config().authorization().account();
        boolean needsNoLogin =
                present.equals(User.ANONYMOUS) && !port.authenticator(link).isRequired();
        return needsNoLogin && !account.isEmpty() ? present.in(account) : present;
    }

    /** The name under which the link owns streaming sessions. */
    String identity() {
        return principal == null ? user().name() : principal.identity();
    }

    /** The {@link #identity} if the next login will have it too; otherwise empty. */
    String stableIdentity() {
        return principal != null && principal.isNameless() ? "" : identity();
    }

    /** The limits of the account, lowered by those of the JWT and of the server. */
    AccountLimitsAndImports.Limits limits() {
        AccountLimitsAndImports.Limits account =
                context.accounts().named(user().account()).limits();
        JwtPrincipal.Limits jwt = principal == null ? JwtPrincipal.Limits.NONE : principal.limits();
        int ofServer = context.limits().subscriptionsMax();
        return new AccountLimitsAndImports.Limits(
                account.connectionsMax(),
                lower(lower(account.subscriptionsMax(), jwt.subscriptions()), ofServer > 0 ? ofServer : -1),
                lower(account.payloadMaxBytes(), jwt.payloadBytes()),
                lower(account.leafLinksMax(), jwt.connections()));
    }

    /** @param other negative for no limit */
    private static int lower(int limit, long other) {
        return other < 0 ? limit : (int) Math.min(limit, other);
    }

    /** The heap that a JWT and its permissions take; users of the configuration are shared. */
    long heapBytes() {
        return principal == null ? 0 : ConnectionHeapCost.ofJwt(jwtLength, user().permissions());
    }

    void onClosed() {
        if (callout != null) {
            callout.cancel();
        }
        cancelRenewal();
        if (queuedCheck != null) {
            context.gateway().authExecutor().cancel(queuedCheck);
        }
        if (accountFetch != null) {
            accountFetch.cancel(false);
        }
    }
}
