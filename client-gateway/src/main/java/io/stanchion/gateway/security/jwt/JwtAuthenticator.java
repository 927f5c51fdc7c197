package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.security.CalloutResponse;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.DelegatedLogin;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtException.Failure;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.wire.Credentials;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the chain of trust from operator to account to user, as nats-server does in operator mode. Thread-safe.
 *
 * <p>The signatures of a login are verified once. Everything that may change while a client is connected is checked by the same code at the
 * login and at each renewal: revocations, keys, times, permissions and limits.
 */
public final class JwtAuthenticator implements JwtVerifier {
    private final TrustedOperators trustedOperators;
    private final AccountJwtCache accounts;
    private final Set<String> preloaded;
    private final InstantSource clock;
    private final String defaultSentinel;
    private final List<String> serverTags;
    private volatile AccountJwtFetcher source = AccountJwtFetcher.NONE;

    /**
     * The credentials and the address with which a client logged in.
     *
     * @param isSigned whether the client has signed the nonce with the key of the user
     * @param calloutAccount the account whose auth callout service has issued the JWT; empty if the client has sent it
     */
    private record Proof(UserJwt user, boolean isSigned, String ip, ConnectionType type, String calloutAccount) {
        boolean isFromCallout() {
            return !calloutAccount.isEmpty();
        }
    }

    /**
     * The valid imports of an account.
     *
     * @param refusals the rejected imports with their reasons, for the log
     * @param until when the imports must be validated again; {@link Instant#MAX} if only an account update can change them
     * @param tracing the trace destination of the account, which is applied with its imports; null for none
     */
    public record Imports(
            List<Import> allowed,
            List<String> refusals,
            Instant until,
            @Nullable TraceSampling tracing,
            MappingClaims mappings) {
        private static final Imports NONE = new Imports(List.of(), List.of(), Instant.MAX, null, MappingClaims.NONE);

        /** Whether the router of the account needs any of this. */
        public boolean hasRules() {
            return !allowed.isEmpty() || tracing != null || !mappings.valid().isEmpty();
        }
    }

    public JwtAuthenticator(TrustedOperators trustedOperators, AccountJwtCache accounts, InstantSource clock) {
        this(trustedOperators, accounts, clock, "", List.of());
    }

    /**
     * @param defaultSentinel the user JWT of clients that send none; empty to refuse them
     * @param serverTags for the requests to auth callout services
     */
    public JwtAuthenticator(
            TrustedOperators trustedOperators,
            AccountJwtCache accounts,
            InstantSource clock,
            String defaultSentinel,
            List<String> serverTags) {
        this.defaultSentinel = defaultSentinel;
        this.serverTags = serverTags;
        this.trustedOperators = trustedOperators;
        this.accounts = accounts;
        this.preloaded = accounts.all().stream()
                .map(account -> account.head().subject())
                .collect(Collectors.toUnmodifiableSet());
        this.clock = clock;
    }

    public TrustedOperators trustedOperators() {
        return trustedOperators;
    }

    public AccountJwtCache accounts() {
        return accounts;
    }

    /** The public keys of the accounts that this authenticator was built with: those of {@code resolver_preload}. */
    public Set<String> preloaded() {
        return preloaded;
    }

    /** From now on, logins to an account without a valid JWT ask this source. */
    public void fetchFrom(AccountJwtFetcher accountSource) {
        source = accountSource;
    }

    @Override
    public @Nullable CompletableFuture<String> tryFetchAccount(String key, String ip) {
        return source.tryFetch(key, ip);
    }

    @Override
    public JwtPrincipal check(Credentials shown, String nonce, String ip, ConnectionType type) throws JwtException {
        UserJwt user;
        try {
            user = UserJwt.decode(shown.jwt());
        } catch (JwtException e) {
            if (!defaultSentinel.isEmpty() && !defaultSentinel.equals(shown.jwt())) {
                return check(shown.withJwt(defaultSentinel), nonce, ip, type);
            }
            throw new JwtException(shown.jwt().isEmpty() ? "a user JWT is required" : "the user JWT " + e.getMessage());
        }
        try {
            return authenticate(new Proof(user, hasSigned(user, nonce, shown.signature()), ip, type, ""), shown);
        } catch (JwtException e) {
            throw e.delegated() != null
                    ? e
                    : new JwtException(
                            e.failure(),
                            "JWT User " + user.head().subject() + " - " + e.getMessage(),
                            e.missingAccount());
        }
    }

    @Override
    public JwtPrincipal accept(CalloutResponse response, String ip, ConnectionType type) throws JwtException {
        Instant now = clock.instant();
        String key = response.service().account();
        AccountJwt account = validJwtOf(key, now);
        if (!response.service().equals(account.callout())) {
            throw new JwtException("the auth callout settings of the account have changed during the login");
        }
        UserJwt user = CalloutResponseReader.readUser(response, now, signed -> isSignedBy(account, signed));
        List<String> allowed = response.service().allowedAccounts();
        if (!user.account().equals(key) && !allowed.contains(user.account()) && !allowed.equals(List.of("*"))) {
            throw new JwtException(
                    "the account " + user.account() + " is not in allowed_accounts of the auth callout account " + key);
        }
        return authenticate(new Proof(user, false, ip, type, key), Credentials.NONE);
    }

    private static boolean isSignedBy(AccountJwt account, Jwt response) {
        String key = account.head().subject();
        return (response.issuerAccount().isEmpty() || response.issuerAccount().equals(key))
                && (response.issuer().equals(key) || account.signingKeys().containsKey(response.issuer()));
    }

    /** @param account public key */
    public Imports importsOf(String account) {
        AccountJwt importer = accounts.find(account);
        return importer == null
                ? Imports.NONE
                : ImportValidator.find(trustedOperators, accounts, clock.instant(), importer);
    }

    private static boolean hasSigned(UserJwt user, String nonce, String signature) {
        Nkey key = Objects.requireNonNull(Nkey.parse(Role.USER, user.head().subject()));
        return key.hasSigned(nonce, signature);
    }

    @Override
    public void listen(Consumer<String> listener) {
        accounts.listen(listener);
    }

    @Override
    public JwtPrincipal renew(JwtPrincipal before) throws JwtException {
        if (!(before.proof() instanceof Proof proof)) {
            throw new JwtException("the server has changed to operator mode");
        }
        return authenticate(proof, Credentials.NONE);
    }

    /** @param shown for the auth callout service, if the account has one */
    private JwtPrincipal authenticate(Proof proof, Credentials shown) throws JwtException {
        Instant now = clock.instant();
        Jwt user = proof.user().head();
        checkTime(user, now, "the user JWT ", Failure.USER_EXPIRED);
        AccountJwt account = accountOf(proof.user(), now);
        UserPermissionsAndLimits userPermissions = permissionsOf(proof.user(), account);
        checkProof(proof, userPermissions, account);
        Set<ConnectionType> types = userPermissions.checkOrigin(proof.ip(), proof.type());
        Instant end = userPermissions.checkTimeOfDay(now);
        CalloutService callout = account.callout();
        if (callout != null && !proof.isFromCallout() && !callout.authUsers().contains(user.subject())) {
            throw new JwtException(new DelegatedLogin(
                    callout,
                    shown,
                    new DelegatedLogin.Sentinel(user.subject(), user.name(), user.tags()),
                    serverTags,
                    userPermissions.wantsProxy()));
        }
        Permissions own = userPermissions.permissions();
        Permissions permissions = Objects.requireNonNullElse(own == null ? account.defaults() : own, Permissions.ALL);
        if (callout != null) {
            permissions = proof.isFromCallout()
                    ? CalloutService.restrictClient(permissions)
                    : CalloutService.restrictAuthUser(permissions);
        }
        String name = proof.isFromCallout() ? CalloutResponseReader.nameOf(user) : user.subject();
        return new JwtPrincipal(
                new User(name, null, null, permissions, types, account.head().subject(), userPermissions.wantsProxy()),
                identityOf(name, proof, userPermissions),
                proof.isFromCallout() && name.equals(user.subject()),
                Collections.min(List.of(end, user.expiry(), account.head().expiry())),
                limits(userPermissions, account.limits(), proof.type()),
                proof);
    }

    /**
     * A bearer does not prove that it has the key in its JWT, so any signing key of the account could name the key of another user. An auth
     * callout service could do the same, or name a user of another service.
     */
    private static String identityOf(String name, Proof proof, UserPermissionsAndLimits userPermissions) {
        if (proof.isFromCallout()) {
            return name + "@callout:" + proof.calloutAccount();
        }
        return userPermissions.isBearer() ? name + "@" + proof.user().head().issuer() : name;
    }

    private static void checkProof(Proof proof, UserPermissionsAndLimits userPermissions, AccountJwt account)
            throws JwtException {
        if (!proof.isFromCallout()
                && userPermissions.isBearer()
                && account.limits().refuseBearers()) {
            throw new JwtException("the account does not allow bearer tokens");
        }
        if (!proof.isFromCallout() && !userPermissions.isBearer() && !proof.isSigned()) {
            throw new JwtException("the nonce is not signed with the key of the user");
        }
        if (account.hasRevoked(proof.user().head())) {
            throw new JwtException(Failure.REVOKED, "the account has revoked the user JWT");
        }
    }

    static void checkTime(Jwt jwt, Instant now, String what, Failure expired) throws JwtException {
        try {
            jwt.checkTime(now, expired);
        } catch (JwtException e) {
            throw new JwtException(e.failure(), what + e.getMessage());
        }
    }

    private AccountJwt accountOf(UserJwt user, Instant now) throws JwtException {
        if (!trustedOperators.allowsAccount(user.account())) {
            throw new JwtException("the account is not in resolver_pinned_accounts");
        }
        try {
            return validJwtOf(user.account(), now);
        } catch (JwtException e) {
            throw new JwtException(e.failure(), String.valueOf(e.getMessage()), user.account());
        }
    }

    private AccountJwt validJwtOf(String key, Instant now) throws JwtException {
        AccountJwt account = accounts.find(key);
        if (account == null) {
            throw new JwtException(Failure.ACCOUNT_EXPIRED, "there is no JWT of the account " + key);
        }
        if (!trustedOperators.issuers().contains(account.head().issuer())) {
            throw new JwtException("the account JWT is not signed by an operator of this server");
        }
        checkTime(account.head(), now, "the account JWT ", Failure.ACCOUNT_EXPIRED);
        return account;
    }

    /** The users of a scoped signing key have the key's permissions, and none of their own. */
    private UserPermissionsAndLimits permissionsOf(UserJwt user, AccountJwt account) throws JwtException {
        String issuer = user.head().issuer();
        if (!trustedOperators.isIssuer(account, issuer)) {
            throw new JwtException("the user JWT is not signed with a key of the account");
        }
        Optional<UserPermissionsAndLimits> scope = account.signingKeys().getOrDefault(issuer, Optional.empty());
        if (scope.isEmpty()) {
            return user.permissions();
        }
        if (!user.permissions().isEmpty()) {
            throw new JwtException("the user JWT has permissions of its own, but it is signed with a scoped key");
        }
        return SubjectTemplate.fill(scope.get(), user.head(), account.head());
    }

    private static JwtPrincipal.Limits limits(
            UserPermissionsAndLimits user, AccountJwt.Limits account, ConnectionType type) {
        return new JwtPrincipal.Limits(
                type == ConnectionType.LEAFNODE || type == ConnectionType.LEAFNODE_WS
                        ? account.leafLinks()
                        : account.connections(),
                lower(user.subscriptionsMax(), account.subscriptions()),
                lower(user.payloadMaxBytes(), account.payloadBytes()));
    }

    private static long lower(long one, long other) {
        return one < 0 || (other >= 0 && other < one) ? other : one;
    }
}
