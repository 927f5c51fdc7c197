package io.stanchion.gateway.connection;

import io.netty.util.concurrent.Future;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.ProxyProof;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates one client, as nats-server does. A client that sends wrong credentials, or none before the timeout, is disconnected. Owned
 * by the connection's event loop.
 *
 * <p>Wrong credentials are rejected half a second after CONNECT. The delay slows down guessing, and hides whether the user exists: a bcrypt
 * comparison takes longer than the lookup of an unknown user.
 */
final class ClientLogin {
    private static final Logger log = LoggerFactory.getLogger(ClientLogin.class);
    private static final long REFUSAL_MILLIS = 500;

    /** Maximum number of violations that are logged per connection, so that a client cannot fill the disk. */
    private static final int VIOLATIONS_LOGGED_MAX = 100;

    private final Connection connection;
    private final ConnectionIdentity name;
    private final GatewayContext gateway;
    private final ClientPortSettings port;
    private final EventLoopContext loopContext;
    private final ClientAuthorizer authorizer;
    private final JwtLogin token;
    private final String nonce;
    private final ProxyProof proxy = new ProxyProof();

    /** Null until the client is authenticated. */
    private volatile @Nullable User user;

    /** Null if the client has presented no certificate. */
    private @Nullable X509Certificate certificate;

    private @Nullable SSLSession tlsSession;

    /** Whether the client was accepted without credentials or a certificate. A reload may revoke that access. */
    private boolean anonymous = true;

    /** Credentials received before CONNECT. Cleared by CONNECT, so that no password stays in memory for the life of the connection. */
    private Credentials upgradeCredentials;

    private String claimedUser = "";

    /** The account that counts the client; null before its first operation. */
    private @Nullable Account entered;

    /** The memory charge for the connection itself; null before its first operation. */
    private @Nullable MemoryCharge charge;

    private int jwtLength;
    private @Nullable Future<?> timeLimit;

    /** A slow credential check that is queued or running. */
    private @Nullable PasswordCheck passwordCheck;

    /** The question to an auth callout service that is in progress. */
    private @Nullable CalloutExchange callout;

    /** Why the JWT of the client, its proxy or its auth callout was refused; otherwise empty. */
    private String refusal = "";

    private int violations;

    private record PasswordCheck(Credentials credentials, Runnable task) {}

    /** @param upgradeCredentials credentials received before CONNECT */
    ClientLogin(
            Connection connection,
            ConnectionIdentity name,
            GatewayContext gateway,
            ClientPortSettings port,
            Credentials upgradeCredentials,
            EventLoopContext loopContext,
            ClientAuthorizer authorizer) {
        this.connection = connection;
        this.name = name;
        this.authorizer = authorizer;
        this.gateway = gateway;
        this.port = port;
        this.upgradeCredentials = upgradeCredentials;
        this.loopContext = loopContext;
        this.token = new JwtLogin(connection, name, gateway, port, loopContext);
        this.nonce = port.authenticator().needsNonce() ? Nkey.newNonce() : "";
        User guest = port.authenticator().beforeConnect();
        become(guest == null || guest.requiresProxy() ? null : guest);
    }

    private void become(@Nullable User now) {
        user = now;
        authorizer.limit(token.limits());
        Accounts accounts = gateway.accounts();
        if (now == null) {
            authorizer.change(accounts.global(), "", Permissions.NONE);
        } else {
            authorizer.change(accounts.named(now.account()), token.identityOf(now), now.permissions());
            authorizer.chargeTo(ownerOf(now));
        }
    }

    /** Any thread: who is charged for this connection. The clients that have not logged in count as an account of their own. */
    ClientMemoryQuota.Owner owner() {
        User present = user;
        return present == null ? ClientMemoryQuota.Owner.of("", "", name.id()) : ownerOf(present);
    }

    private ClientMemoryQuota.Owner ownerOf(User present) {
        return ClientMemoryQuota.Owner.of(present.account(), present.name(), name.id());
    }

    /** The nonce for the client to sign; empty if no user has a key. */
    String nonce() {
        return nonce;
    }

    /** Any thread: the authenticated user; null before the login. */
    @Nullable
    User user() {
        return user;
    }

    /** See {@link PublishingClient#source}. */
    long source() {
        User present = user;
        return name.network() ^ (present == null ? 0 : present.name().hashCode());
    }

    /** The user name of a failed login; empty if the client sent none. */
    String claimedUser() {
        return claimedUser;
    }

    /** The size of the largest message that the client may send. */
    int payloadMaxBytes() {
        int ofServer = gateway.limits().payloadMaxBytes();
        long own = authorizer.limits().payloadBytes();
        return own < 0 ? ofServer : (int) Math.min(own, ofServer);
    }

    /** Whether the client must log in before anything else. */
    boolean isRequired() {
        return user == null;
    }

    /** Called when the client has been sent INFO. */
    void start() {
        if (isRequired()) {
            ServerTls tls = port.tls();
            long handshakeMillis = tls == null ? 0 : tls.settings().timeoutMillis();
            timeLimit = loopContext
                    .loop()
                    .schedule(
                            this::onTimeout,
                            handshakeMillis + port.authenticator().timeoutMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    void stop() {
        if (timeLimit != null) {
            timeLimit.cancel(false);
            timeLimit = null;
        }
        // The last correct password is accepted without queueing. So a client learns that its guess was wrong without
        // waiting for the
        // reply.
        if (passwordCheck != null && gateway.authExecutor().cancel(passwordCheck.task())) {
            logRefusal(passwordCheck.credentials(), " - the connection ended before the credentials were checked");
        }
        passwordCheck = null;
        if (callout != null) {
            callout.cancel();
            callout = null;
            gateway.failedLogins()
                    .write(
                            name.ip(),
                            name
                                    + " - authentication error - the connection ended before the auth callout service answered");
        }
        token.stop();
    }

    private void onTimeout() {
        connection.fail("Authentication Timeout", CloseReason.AUTHENTICATION_TIMEOUT);
    }

    /**
     * Called when TLS has begun.
     *
     * @throws CertificateException if a client with this certificate, or without one, may not connect
     */
    void acceptCertificate(SSLSession session) throws CertificateException {
        X509Certificate[] chain;
        try {
            chain = Stream.of(session.getPeerCertificates()).toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException e) {
            chain = new X509Certificate[0]; // the client was not asked for one
        }
        certificate = chain.length == 0 ? null : chain[0];
        tlsSession = session;
        ServerTls tls = port.tls();
        if (tls != null) {
            tls.checkClient(chain);
        }
    }

    /** To be called before {@link #check}. */
    void verifyProxy(String signature) {
        proxy.verify(port.authenticator().proxies(), nonce, signature);
    }

    private boolean passesProxyCheck(boolean isRequired) {
        refusal = proxy.refusal(port.authenticator().proxies(), isRequired);
        return refusal.isEmpty();
    }

    private boolean isCertificateLogin() {
        ServerTls tls = port.tls();
        return tls != null && tls.settings().mapsCertificates();
    }

    /**
     * Checks the credentials of a CONNECT. No further input is read until the client is authenticated.
     *
     * @param inConnect the credentials in CONNECT; credentials received earlier fill in missing parts
     * @param onAccepted called at once, or later on the event loop; never for wrong credentials
     */
    void check(Credentials inConnect, Runnable onAccepted) {
        stop();
        Credentials all = inConnect.or(upgradeCredentials);
        upgradeCredentials = Credentials.NONE;
        long startNanos = gateway.nanoTime();
        Authenticator authenticator = port.authenticator();
        JwtVerifier tokens = authenticator.jwtVerifier();
        if (tokens != null) {
            checkToken(tokens, all, startNanos, onAccepted);
            return;
        }
        if (token.isUsed()) { // a repeated CONNECT after an auth callout
            if (all.isEmpty()) {
                conclude(all, user, startNanos, onAccepted);
                return;
            }
            token.begin(null);
            become(null); // otherwise the client would count as the configured user with the same name
        }
        Consumer<@Nullable User> onChecked =
                found -> concludeOrDelegate(authenticator, all, found, startNanos, onAccepted);
        Credentials shown = all.withJwt(""); // as in nats-server, a JWT is ignored if no operator is trusted
        if (shown.nkey().isEmpty() && isCertificateLogin()) {
            anonymous = false;
            onChecked.accept(certificate == null ? null : authenticator.find(certificate));
            return;
        }
        if (shown.isEmpty() && user != null) {
            conclude(shown, user, startNanos, onAccepted); // a repeated CONNECT may change only options
            return;
        }
        anonymous = authenticator.isGuest(shown);
        if (!authenticator.isSlow(shown)) {
            onChecked.accept(authenticator.find(shown, nonce));
            return;
        }
        compareLater(shown, () -> {
            User found = findSlowly(authenticator, shown);
            loopContext.tryExecute(() -> onChecked.accept(found));
        });
    }

    private void concludeOrDelegate(
            Authenticator authenticator,
            Credentials shown,
            @Nullable User found,
            long startNanos,
            Runnable onAccepted) {
        DelegatedLogin delegated =
                found == null ? authenticator.delegate(shown, isCertificateLogin() ? certificate : null) : null;
        if (delegated == null || connection.isClosed()) {
            conclude(shown.withJwt(""), found, startNanos, onAccepted);
        } else {
            callOut(authenticator, delegated, startNanos, onAccepted);
        }
    }

    private void callOut(Authenticator authenticator, DelegatedLogin delegated, long startNanos, Runnable onAccepted) {
        if (!passesProxyCheck(delegated.requiresProxy())) {
            conclude(delegated.credentials(), null, startNanos, onAccepted);
            return;
        }
        passwordCheck = null;
        connection.pause();
        CalloutClient client =
                new CalloutClient(name.id(), name.ip(), nonce, connection.calloutOptions(), tlsSession, port.tls());
        callout = new CalloutExchange(
                gateway,
                loopContext,
                authenticator,
                delegated,
                client,
                result -> concludeCallout(delegated, result, startNanos, onAccepted));
        callout.start();
    }

    private void concludeCallout(
            DelegatedLogin delegated, CalloutExchange.Result result, long startNanos, Runnable onAccepted) {
        callout = null; // it holds the password
        JwtPrincipal principal = result.principal();
        token.begin(principal);
        jwtLength = result.jwtLength();
        String claimed = delegated.credentials().user();
        refusal = principal != null || claimed.isEmpty()
                ? result.refusal()
                : "User " + NatsLineEncoder.quoted(claimed) + " - " + result.refusal();
        conclude(delegated.credentials(), principal == null ? null : principal.user(), startNanos, onAccepted);
        if (principal == null) {
            gateway.connectionListener()
                    .onCalloutRefused(
                            connection.status(),
                            claimedUser,
                            delegated.service().account(),
                            result.refusal());
        }
    }

    private void compareLater(Credentials shown, Runnable slow) {
        connection.pause();
        passwordCheck = new PasswordCheck(shown, slow);
        gateway.authExecutor().execute(name.ip(), slow);
    }

    /** A repeated CONNECT without a JWT changes only options. */
    private void checkToken(JwtVerifier tokens, Credentials shown, long startNanos, Runnable onAccepted) {
        anonymous = false;
        if (shown.isEmpty() && user != null) {
            conclude(shown, user, startNanos, onAccepted);
            return;
        }
        compareLater(shown, () -> {
            JwtLogin.Result result = token.check(tokens, shown, nonce);
            loopContext.tryExecute(() -> token.concludeOrFetch(
                    result,
                    last -> concludeToken(last, shown, startNanos, onAccepted),
                    present -> checkToken(present, shown, startNanos, onAccepted)));
        });
    }

    private void concludeToken(JwtLogin.Result result, Credentials shown, long startNanos, Runnable onAccepted) {
        DelegatedLogin delegated = result.delegated();
        Authenticator authenticator = port.authenticator();
        if (delegated != null && authenticator.jwtVerifier() != null && !connection.isClosed()) {
            callOut(authenticator, delegated, startNanos, onAccepted);
            return;
        }
        JwtPrincipal principal = result.principal();
        if (!connection.isClosed()) {
            token.begin(principal);
            jwtLength = shown.jwt().length();
        }
        refusal = result.refusal();
        conclude(shown, principal == null ? null : principal.user(), startNanos, onAccepted);
    }

    /** Never throws, because the client waits for the reply. Credentials that cannot be compared count as wrong. */
    private @Nullable User findSlowly(Authenticator authenticator, Credentials shown) {
        try {
            return authenticator.find(shown, nonce);
        } catch (RuntimeException e) {
            log.error("{} - the credentials cannot be checked: {}", name, e.toString());
            return null;
        }
    }

    private void conclude(Credentials shown, @Nullable User proven, long startNanos, Runnable onAccepted) {
        passwordCheck = null; // it holds the password
        if (proven == null) {
            logRefusal(shown, "");
        }
        if (connection.isClosed()) {
            return;
        }
        User found = proven == null
                ? null
                : renewed(proven); // a reload may have changed the users during the slow comparison
        if (connection.isClosed()) {
            return;
        }
        become(found);
        if (found != null) {
            if (tryAdmit(found)) {
                onAccepted.run();
                connection.resume();
            }
            return;
        }
        if (proven != null) {
            logRefusal(shown, "");
        }
        connection.pause();
        long passed = TimeUnit.NANOSECONDS.toMillis(gateway.nanoTime() - startNanos);
        timeLimit =
                loopContext.loop().schedule(this::refuse, Math.max(0, REFUSAL_MILLIS - passed), TimeUnit.MILLISECONDS);
    }

    /** Whether the client has a user, and counts against the limits of that user's account. */
    boolean isAdmitted() {
        return user != null && entered != null;
    }

    /** Called before any operation but CONNECT, which a client without credentials may omit. Returns false if it has closed the connection. */
    boolean tryAdmit() {
        User present = user;
        if (present == null) {
            connection.failLogin("authentication error");
            return false;
        }
        return entered != null || tryAdmit(present);
    }

    /** A repeated CONNECT may move the client to another account. */
    private boolean tryAdmit(User present) {
        leaveAccount();
        Account account = authorizer.account();
        if (!account.tryAddClient(token.limits().connections())) {
            token.failAsTooMany();
            return false;
        }
        entered = account;
        connection.moveTo(account);
        return tryCharge(present);
    }

    /** Closes the connection, and returns false, if its user or its account would exceed its share of the memory. */
    private boolean tryCharge(User present) {
        releaseCharge();
        long jwtBytes = token.isUsed() ? ConnectionHeapCost.ofJwt(jwtLength, present.permissions()) : 0;
        for (ClientMemoryQuota memory : List.of(gateway.connectionMemory(), gateway.clientMemory())) {
            charge = new MemoryCharge(memory, ownerOf(present));
            if (charge.tryResize(ConnectionHeapCost.of(port) + jwtBytes)) {
                return true;
            }
        }
        connection.fail(
                "maximum connections exceeded - User " + NatsLineEncoder.quoted(present.name())
                        + ", its share of the memory for connections and subscriptions is used up; close connections, or raise STANCHION_HEAP",
                "maximum connections exceeded",
                CloseReason.CONNECTIONS_EXCEEDED);
        return false;
    }

    private void releaseCharge() {
        if (charge != null) {
            charge.release();
        }
    }

    /** The connection has ended. */
    void onClosed() {
        leaveAccount();
        releaseCharge();
        authorizer.chargeTo(null);
    }

    private void leaveAccount() {
        if (entered != null) {
            entered.removeClient();
            entered = null;
        }
    }

    private void refuse() {
        connection.fail("Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
    }

    /** Logs at once, before the delayed reply: a client that guesses passwords resets the connection as soon as the reply is late. */
    private void logRefusal(Credentials shown, String remark) {
        claimedUser = shown.nkey().isEmpty() ? shown.user() : shown.nkey();
        String claimed = "";
        if (!refusal.isEmpty()) {
            claimed = " - " + refusal;
        } else if (!shown.nkey().isEmpty()) {
            claimed = " - Nkey " + NatsLineEncoder.quoted(shown.nkey());
        } else if (certificate != null && isCertificateLogin()) {
            claimed = " - Certificate "
                    + NatsLineEncoder.quoted(
                            certificate.getSubjectX500Principal().getName());
        } else if (!shown.user().isEmpty()) {
            claimed = " - User " + NatsLineEncoder.quoted(shown.user());
        }
        String line = name + " - authentication error" + claimed + remark;
        if (shown.isEmpty() && certificate == null) {
            gateway.clientErrors()
                    .write(line); // not a password guess, so it must not use up the rate limit of failed logins
        } else {
            gateway.failedLogins().write(name.ip(), line);
        }
    }

    /** Called after a configuration reload. Returns whether the client stays connected with changed permissions. */
    boolean renew() {
        User before = user;
        if (before == null) {
            return false;
        }
        User now = renewed(before);
        if (connection.isClosed()) {
            return false;
        }
        if (now == null) {
            closeAsRemoved(before);
            return false;
        }
        if (!now.account().equals(before.account())) {
            connection.closeFromServer(CloseReason.CLIENT_CLOSED); // without an error, so that the client reconnects
            return false;
        }
        authorizer.limit(token.limits());
        connection.limitParser();
        boolean hasChanged = !now.permissions().equals(before.permissions())
                || !token.identityOf(now).equals(authorizer.login().user());
        if (hasChanged && token.isUsed() && !tryCharge(now)) {
            return false;
        }
        if (hasChanged) {
            become(now);
        } else {
            user = now;
        }
        return hasChanged;
    }

    /**
     * Closes without an error, so that the client reconnects and sends its credentials. The credentials may still be valid: a password may
     * have been replaced by its hash, or there were no users before. Some client libraries never reconnect after an error.
     */
    private void closeAsRemoved(User before) {
        String logged =
                "authentication error - User " + NatsLineEncoder.quoted(before.name()) + " may no longer be connected";
        connection.close(logged, CloseReason.CLIENT_CLOSED);
    }

    /** The client's user in the current configuration; null if the client may no longer be connected. */
    private @Nullable User renewed(User before) {
        Authenticator present = port.authenticator();
        User now;
        if (token.isUsed()) {
            now = token.renew();
        } else {
            now = anonymous ? present.beforeConnect() : present.renewed(before);
        }
        return now != null && passesProxyCheck(now.requiresProxy()) ? now : null;
    }

    /** Logs a permission or limit violation of the client. */
    void logViolation(String what, String details) {
        User present = user;
        if (++violations <= VIOLATIONS_LOGGED_MAX) {
            gateway.clientErrors()
                    .write(name + " - " + what + " - User "
                            + NatsLineEncoder.quoted(present == null ? "" : present.name()) + ", " + details
                            + (violations == VIOLATIONS_LOGGED_MAX
                                    ? "; further violations of this connection are not logged"
                                    : ""));
        }
    }
}
