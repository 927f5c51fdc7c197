package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.trace.TraceSampling;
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
    private final InstantSource clock;
    private volatile AccountJwtFetcher source = AccountJwtFetcher.NONE;

    /**
     * The credentials and the address with which a client logged in.
     *
     * @param isSigned whether the client has signed the nonce with the key of the user
     */
    private record Proof(UserJwt user, boolean isSigned, String ip, ConnectionType type) {}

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
        this.trustedOperators = trustedOperators;
        this.accounts = accounts;
        this.clock = clock;
    }

    public TrustedOperators trustedOperators() {
        return trustedOperators;
    }

    public AccountJwtCache accounts() {
        return accounts;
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
        if (shown.jwt().isEmpty()) {
            throw new JwtException("a user JWT is required");
        }
        UserJwt user;
        try {
            user = UserJwt.decode(shown.jwt());
        } catch (JwtException e) {
            throw new JwtException("the user JWT " + e.getMessage());
        }
        try {
            return authenticate(new Proof(user, hasSigned(user, nonce, shown.signature()), ip, type));
        } catch (JwtException e) {
            throw new JwtException(
                    e.failure(), "JWT User " + user.head().subject() + " - " + e.getMessage(), e.missingAccount());
        }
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
        return authenticate((Proof) before.proof());
    }

    private JwtPrincipal authenticate(Proof proof) throws JwtException {
        Instant now = clock.instant();
        Jwt user = proof.user().head();
        checkTime(user, now, "the user JWT ", Failure.USER_EXPIRED);
        AccountJwt account = accountOf(proof.user(), now);
        UserPermissionsAndLimits userPermissions = permissionsOf(proof.user(), account);
        checkProof(proof, userPermissions, account);
        Set<ConnectionType> types = checkOrigin(proof, userPermissions);
        Instant end = userPermissions.times().end(now);
        if (end == null) {
            throw new JwtException(Failure.USER_EXPIRED, "the user may not connect at this time of day");
        }
        Permissions own = userPermissions.permissions();
        Permissions permissions = own == null ? account.defaults() : own;
        return new JwtPrincipal(
                new User(
                        user.subject(),
                        null,
                        null,
                        permissions == null ? Permissions.ALL : permissions,
                        types,
                        account.head().subject()),
                identityOf(user, userPermissions),
                Collections.min(List.of(end, user.expiry(), account.head().expiry())),
                limits(userPermissions, account.limits(), proof.type()),
                proof);
    }

    /** A bearer does not prove that it has the key in its JWT, so any signing key of the account could name the key of another user. */
    private static String identityOf(Jwt user, UserPermissionsAndLimits userPermissions) {
        return userPermissions.isBearer() ? user.subject() + "@" + user.issuer() : user.subject();
    }

    private static void checkProof(Proof proof, UserPermissionsAndLimits userPermissions, AccountJwt account)
            throws JwtException {
        Jwt user = proof.user().head();
        if (!account.externalUsers().isEmpty() && !account.externalUsers().contains(user.subject())) {
            throw new JwtException("the account delegates logins to a service (auth_callout), which is not supported");
        }
        if (userPermissions.isBearer() && account.limits().refuseBearers()) {
            throw new JwtException("the account does not allow bearer tokens");
        }
        if (!userPermissions.isBearer() && !proof.isSigned()) {
            throw new JwtException("the nonce is not signed with the key of the user");
        }
        if (account.hasRevoked(user)) {
            throw new JwtException(Failure.REVOKED, "the account has revoked the user JWT");
        }
    }

    /** Returns the connection types that the user may use; empty for all. */
    private static Set<ConnectionType> checkOrigin(Proof proof, UserPermissionsAndLimits userPermissions)
            throws JwtException {
        if (userPermissions.wantsProxy()) {
            throw new JwtException("the user may only connect through a trusted proxy, and there is none");
        }
        Set<ConnectionType> types = userPermissions.connectionTypes();
        if (!types.isEmpty() && !types.contains(proof.type())) {
            throw new JwtException("the user may not connect this way, only by " + types);
        }
        if (!userPermissions.sources().contain(proof.ip())) {
            throw new JwtException("the user may not connect from this address");
        }
        return types;
    }

    private static void checkTime(Jwt jwt, Instant now, String what, Failure expired) throws JwtException {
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
