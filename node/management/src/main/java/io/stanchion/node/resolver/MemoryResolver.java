package io.stanchion.node.resolver;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import java.time.Instant;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Accepts new JWTs of the accounts in {@code resolver_preload} if the resolver has no directory, as nats-server does. They stay in effect
 * until a restart, or until a reload brings a later JWT. Thread-safe.
 */
final class MemoryResolver implements AccountResolver {
    private final ClaimEndpoints endpoints;
    private final ClaimUpdates updates;
    private final Lock lock = new ReentrantLock();

    // Guarded by the lock
    private final AccountJwtCache pushed = new AccountJwtCache();
    private @Nullable JwtVerifier tokens;

    MemoryResolver(Router system, ClaimReplies claimReplies, JwtVerifier tokens) {
        this.endpoints = new ClaimEndpoints(system);
        this.updates = new ClaimUpdates(endpoints, claimReplies, this::save);
        this.tokens = tokens;
    }

    @Override
    public void start(ScheduledExecutorService timers) {
        updates.serveEachAccount();
    }

    /** Pushed JWTs replace earlier preloaded ones, so that revoked users stay revoked. */
    @Override
    public void change(@Nullable JwtVerifier reloaded) {
        lock.lock();
        try {
            tokens = reloaded;
            if (reloaded instanceof JwtAuthenticator jwtAuthenticator) {
                putPushedInto(jwtAuthenticator);
            }
        } finally {
            lock.unlock();
        }
    }

    private void putPushedInto(JwtAuthenticator jwtAuthenticator) {
        for (AccountJwt account : pushed.all()) {
            if (jwtAuthenticator.accounts().find(account.head().subject()) != null
                    && jwtAuthenticator
                            .trustedOperators()
                            .issuers()
                            .contains(account.head().issuer())) {
                jwtAuthenticator.accounts().put(account);
            }
        }
    }

    private AccountJwt save(String token) throws JwtException {
        lock.lock();
        try {
            AccountJwt account = putInForce(token);
            pushed.put(account);
            return account;
        } finally {
            lock.unlock();
        }
    }

    private AccountJwt putInForce(String token) throws JwtException {
        if (!(tokens instanceof JwtAuthenticator jwtAuthenticator)) {
            throw new JwtException("is of no use, because this node has no operator");
        }
        AccountJwt account = jwtAuthenticator.trustedOperators().read(token, Instant.now());
        if (jwtAuthenticator.accounts().find(account.head().subject()) == null) {
            throw new JwtException("is that of an account that is not in resolver_preload");
        }
        if (!jwtAuthenticator.accounts().put(account)) {
            throw new JwtException("was issued before the one that is in use");
        }
        return account;
    }

    @Override
    public void close() {
        endpoints.close();
    }
}
