package io.stanchion.gateway.security.ocsp;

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

    boolean isCurrent(Instant now, OcspPeerSettings rules) {
        Instant end = nextUpdate == null ? thisUpdate.plus(rules.defaultLifetime()) : nextUpdate;
        return !thisUpdate.isAfter(now.plus(rules.clockSkew())) && !end.isBefore(now.minus(rules.clockSkew()));
    }
}
