package io.stanchion.gateway.security.ocsp;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of OCSP, for monitoring.
 *
 * @param stapleExpiries when the first staple of each TLS block expires
 * @param cache null if no peers are checked, or the cache is off
 */
public record OcspStatistics(
        Map<String, Instant> stapleExpiries, @Nullable Cache cache) {
    public static final OcspStatistics NONE = new OcspStatistics(Map.of(), null);

    /** The lookups since the start, and the current entries by status. */
    public record Cache(long hits, long misses, long good, long revoked, long unknown) {}
}
