package io.stanchion.gateway.security;

import java.time.Duration;
import java.time.Instant;

/**
 * The identity and limits of a client that logged in with a JWT, or got one from an auth callout service.
 *
 * @param identity the name under which the client owns streaming sessions
 * @param isNameless whether an auth callout service has named no user, so that the next login has another identity
 * @param until when the login must be rechecked; {@link Instant#MAX} if never
 * @param limits the limits of this client
 * @param proof opaque state of the verifier that created this principal
 */
public record JwtPrincipal(User user, String identity, boolean isNameless, Instant until, Limits limits, Object proof) {
    /** The start of the identities that the server gives to MQTT sessions. */
    public static final String RESERVED_PREFIX = "$MQTT";

    private static final Duration RENEWAL_MAX = Duration.ofDays(1);

    /**
     * Negative values mean no limit.
     *
     * @param connections for the whole account; for the login of a leaf node, the number of leaf links
     */
    public record Limits(long connections, long subscriptions, long payloadBytes) {
        public static final Limits NONE = new Limits(-1, -1, -1);
    }

    public boolean expires() {
        return !until.equals(Instant.MAX);
    }

    /** The delay for the timer that rechecks the login. It is at most a day, so the timer may have to be set again. */
    public long millisToRenewal(Instant now) {
        Duration left = Duration.between(now, until);
        return left.compareTo(RENEWAL_MAX) < 0 ? Math.max(0, left.toMillis()) + 1 : RENEWAL_MAX.toMillis();
    }
}
