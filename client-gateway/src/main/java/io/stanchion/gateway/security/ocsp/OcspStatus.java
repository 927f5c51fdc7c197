package io.stanchion.gateway.security.ocsp;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a verified response says about one certificate.
 *
 * @param nextUpdate null if the responder does not say when the response expires
 */
record OcspStatus(Value value, Instant thisUpdate, @Nullable Instant nextUpdate) {
    enum Value {
        GOOD,
        REVOKED,
        UNKNOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    boolean isGood() {
        return value == Value.GOOD;
    }

    boolean isRevoked() {
        return value == Value.REVOKED;
    }

    /** When half of the remaining validity has passed, or the limit if that comes first. */
    Instant halfLife(Instant now, Duration limit) {
        Duration half = nextUpdate == null || !now.isBefore(nextUpdate)
                ? limit
                : Duration.between(now, nextUpdate).dividedBy(2);
        return now.plus(half.compareTo(limit) < 0 ? half : limit);
    }

    boolean isCurrent(Instant now, OcspPeerSettings rules) {
        Instant end = nextUpdate == null ? thisUpdate.plus(rules.defaultLifetime()) : nextUpdate;
        return !thisUpdate.isAfter(now.plus(rules.clockSkew())) && !end.isBefore(now.minus(rules.clockSkew()));
    }
}
