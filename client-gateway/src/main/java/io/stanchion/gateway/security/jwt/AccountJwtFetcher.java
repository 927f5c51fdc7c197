package io.stanchion.gateway.security.jwt;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Fetches the JWT of an account on demand, into the {@link AccountJwtCache}. Thread-safe. */
@FunctionalInterface
public interface AccountJwtFetcher {
    /** For servers that know all their accounts. */
    AccountJwtFetcher NONE = (key, ip) -> null;

    /**
     * Does not block. The caller cancels the result when it no longer waits.
     *
     * @param key the public key of an account
     * @param ip the address of the client that needs the account
     * @return completes within seconds, with the reason of a failure or an empty text; null if this source fetches nothing
     */
    @Nullable
    CompletableFuture<String> tryFetch(String key, String ip);
}
