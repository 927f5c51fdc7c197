package io.stanchion.gateway.security;

import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.wire.Credentials;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authenticates clients by JWT, when the configuration has no users. Thread-safe. */
public interface JwtVerifier {
    /**
     * Authenticates a client. Takes about 1 ms of CPU time.
     *
     * @param nonce the nonce sent to this client in INFO
     * @param ip the IP address of the client
     */
    JwtPrincipal check(Credentials shown, String nonce, String ip, ConnectionType type) throws JwtException;

    /** Authenticates a client by the response to a {@link JwtException#delegated} login. Takes about 2 ms of CPU time. */
    JwtPrincipal accept(CalloutResponse response, String ip, ConnectionType type) throws JwtException;

    /**
     * Starts to fetch the JWT that a {@link JwtException#missingAccount} names. Does not block.
     *
     * @return completes within seconds, with the reason of a failure or an empty text; null if accounts are not fetched
     */
    @Nullable
    CompletableFuture<String> tryFetchAccount(String key, String ip);

    /** Calls the listener, on any thread, for each account whose clients must be rechecked. The listener must not block. */
    void listen(Consumer<String> listener);

    /** Rechecks a connected client against the current JWTs. Does not block. */
    JwtPrincipal renew(JwtPrincipal before) throws JwtException;
}
