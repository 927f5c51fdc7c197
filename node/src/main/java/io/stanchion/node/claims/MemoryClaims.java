package io.stanchion.node.claims;

import io.stanchion.gateway.core.Router;
import io.stanchion.gateway.security.TokenCheck;
import io.stanchion.gateway.security.TokenException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.Operators;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes new JWTs of the accounts in {@code resolver_preload} if the resolver has no folder, as nats-server does. They hold until the next reload or
 * restart. Thread-safe.
 */
public final class MemoryClaims implements AutoCloseable {
    private final Endpoints endpoints;
    private final Supplier<@Nullable TokenCheck> tokens;

    private MemoryClaims(Router system, Supplier<@Nullable TokenCheck> tokens) {
        this.endpoints = new Endpoints(system);
        this.tokens = tokens;
    }

    /** @param tokens asked for each request, because a reload replaces them */
    public static MemoryClaims serve(Router system, Answers answers, Supplier<@Nullable TokenCheck> tokens) {
        MemoryClaims claims = new MemoryClaims(system, tokens);
        new ClaimUpdates(claims.endpoints, answers, claims::save).serveEachAccount();
        return claims;
    }

    private AccountJwt save(String token) throws TokenException {
        if (!(tokens.get() instanceof Operators operators)) {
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
