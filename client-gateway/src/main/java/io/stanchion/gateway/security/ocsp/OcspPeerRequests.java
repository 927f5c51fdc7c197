package io.stanchion.gateway.security.ocsp;

import io.stanchion.gateway.security.ocsp.OcspLookupException.Reason;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The requests for the status of peers that are in flight. Connections with the same certificate share one request. Thread-safe. */
final class OcspPeerRequests {
    private static final int REQUESTS_MAX = 512;

    /** The certificates of an issuer with a slow responder leave room for the others. */
    private static final int REQUESTS_PER_ISSUER_MAX = 128;

    private final OcspHttpClient http;
    private final OcspPeerCache cache;

    // Guarded by this.
    private final Map<Key, CompletableFuture<OcspStatus>> inFlight = new HashMap<>();
    private final Map<X509Certificate, Integer> countBelowAuthority = new HashMap<>();
    private final Map<X509Certificate, Integer> countByIssuer = new HashMap<>();

    private record Key(String fingerprint, List<String> responders, OcspPeerSettings rules) {}

    OcspPeerRequests(OcspHttpClient http, OcspPeerCache cache) {
        this.http = http;
        this.cache = cache;
    }

    OcspPeerCache cache() {
        return cache;
    }

    /**
     * Fails with an {@link OcspLookupException}.
     *
     * @param authorities from the issuer of the certificate up to the trusted one
     */
    CompletableFuture<OcspStatus> fetch(
            OcspHttpClient.Query query, OcspPeerSettings rules, List<X509Certificate> authorities) {
        Key key = new Key(query.certificate().fingerprint(), query.responders(), rules);
        X509Certificate issuer = query.certificate().issuer();
        CompletableFuture<OcspStatus> result = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<OcspStatus> running = inFlight.get(key);
            if (running != null) {
                return running;
            } else if (inFlight.size() >= REQUESTS_MAX
                    || countByIssuer.getOrDefault(issuer, 0) >= REQUESTS_PER_ISSUER_MAX
                    || !hasRoomBelow(authorities)) {
                return CompletableFuture.failedFuture(new OcspLookupException(
                        Reason.OVERLOADED, "too many certificates wait for their responder; connect again"));
            }
            inFlight.put(key, result);
            authorities.forEach(authority -> countBelowAuthority.merge(authority, 1, Integer::sum));
            countByIssuer.merge(issuer, 1, Integer::sum);
        }
        var unused = http.fetch(query).whenComplete((signed, failure) -> {
            if (failure == null) {
                cache.put(key.fingerprint(), signed.status());
                end(key, issuer, authorities);
                result.complete(signed.status());
            } else {
                end(key, issuer, authorities);
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** An authority can make any number of issuers. So all below it get three quarters of what the authority above it gets. */
    private boolean hasRoomBelow(List<X509Certificate> authorities) {
        int share = REQUESTS_MAX;
        for (int i = authorities.size() - 1; i >= 0; i--) {
            share -= share / 4;
            if (countBelowAuthority.getOrDefault(authorities.get(i), 0) >= share) {
                return false;
            }
        }
        return true;
    }

    private synchronized void end(Key key, X509Certificate issuer, List<X509Certificate> authorities) {
        inFlight.remove(key);
        decrement(countByIssuer, issuer);
        authorities.forEach(authority -> decrement(countBelowAuthority, authority));
    }

    private static void decrement(Map<X509Certificate, Integer> counts, X509Certificate key) {
        if (counts.merge(key, -1, Integer::sum) == 0) {
            counts.remove(key);
        }
    }
}
