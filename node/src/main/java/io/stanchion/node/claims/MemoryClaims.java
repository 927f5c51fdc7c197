package io.stanchion.node.claims;

import io.stanchion.gateway.core.Router;
import io.stanchion.gateway.security.TokenCheck;
import io.stanchion.gateway.security.TokenException;
import io.stanchion.gateway.security.jwt.AccountBook;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.Operators;
import java.time.Instant;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Takes new JWTs of the accounts in {@code resolver_preload} if the resolver has no folder, as nats-server does. They hold until a restart, or
 * until a reload brings a later JWT. Thread-safe.
 */
public final class MemoryClaims implements AutoCloseable {
    private final Endpoints endpoints;
    private final Lock lock = new ReentrantLock();

    // Guarded by the lock
    private final AccountBook pushed = new AccountBook();
    private @Nullable TokenCheck tokens;

    private MemoryClaims(Router system, TokenCheck tokens) {
        this.endpoints = new Endpoints(system);
        this.tokens = tokens;
    }

    public static MemoryClaims serve(Router system, Answers answers, TokenCheck tokens) {
        MemoryClaims claims = new MemoryClaims(system, tokens);
        new ClaimUpdates(claims.endpoints, answers, claims::save).serveEachAccount();
        return claims;
    }

    /** Called at a reload, before clients are checked. Pushed JWTs replace earlier preloaded ones, so that revoked users stay revoked. */
    public void change(@Nullable TokenCheck reloaded) {
        lock.lock();
        try {
            tokens = reloaded;
            if (reloaded instanceof Operators operators) {
                putPushedInto(operators);
            }
        } finally {
            lock.unlock();
        }
    }

    private void putPushedInto(Operators operators) {
        for (AccountJwt account : pushed.all()) {
            if (operators.accounts().find(account.head().subject()) != null
                    && operators.trust().issuers().contains(account.head().issuer())) {
                operators.accounts().put(account);
            }
        }
    }

    private AccountJwt save(String token) throws TokenException {
        lock.lock();
        try {
            AccountJwt account = putInForce(token);
            pushed.put(account);
            return account;
        } finally {
            lock.unlock();
        }
    }

    private AccountJwt putInForce(String token) throws TokenException {
        if (!(tokens instanceof Operators operators)) {
            throw new TokenException("is of no use, because this node has no operator");
        }
        AccountJwt account = operators.trust().read(token, Instant.now());
        if (operators.accounts().find(account.head().subject()) == null) {
            throw new TokenException("is that of an account that is not in resolver_preload");
        }
        if (!operators.accounts().put(account)) {
            throw new TokenException("was issued before the one that is in use");
        }
        return account;
    }

    @Override
    public void close() {
        endpoints.close();
    }
}
