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
    private final Map<X509Certificate, Integer> countByIssuer = new HashMap<>();

    private record Key(String fingerprint, List<String> responders, OcspPeerSettings rules) {}

    OcspPeerRequests(OcspHttpClient http, OcspPeerCache cache) {
        this.http = http;
        this.cache = cache;
    }

    OcspPeerCache cache() {
        return cache;
    }

    /** Fails with an {@link OcspLookupException}. */
    CompletableFuture<OcspStatus> fetch(OcspHttpClient.Query query, OcspPeerSettings rules) {
        Key key = new Key(query.certificate().fingerprint(), query.responders(), rules);
        X509Certificate issuer = query.certificate().issuer();
        CompletableFuture<OcspStatus> result = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<OcspStatus> running = inFlight.get(key);
            if (running != null) {
                return running;
            } else if (inFlight.size() >= REQUESTS_MAX
                    || countByIssuer.getOrDefault(issuer, 0) >= REQUESTS_PER_ISSUER_MAX) {
                return CompletableFuture.failedFuture(new OcspLookupException(
                        Reason.OVERLOADED, "too many certificates wait for their responder; connect again"));
            }
            inFlight.put(key, result);
            countByIssuer.merge(issuer, 1, Integer::sum);
        }
        var unused = http.fetch(query).whenComplete((signed, failure) -> {
            if (failure == null) {
                cache.put(key.fingerprint(), signed.status());
                end(key, issuer);
                result.complete(signed.status());
            } else {
                end(key, issuer);
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private synchronized void end(Key key, X509Certificate issuer) {
        inFlight.remove(key);
        if (countByIssuer.merge(issuer, -1, Integer::sum) == 0) {
            countByIssuer.remove(issuer);
        }
    }
}
