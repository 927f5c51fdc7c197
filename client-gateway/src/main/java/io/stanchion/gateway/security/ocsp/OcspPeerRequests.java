package io.stanchion.gateway.security.ocsp;

import io.stanchion.gateway.security.ocsp.OcspLookupException.Reason;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The requests for the status of peers that are in flight. Connections with the same certificate share one request. Thread-safe. */
final class OcspPeerRequests {
    private static final int REQUESTS_MAX = 1024;

    /** The certificates of an issuer with a slow responder leave room for the others. */
    private static final int REQUESTS_PER_ISSUER_MAX = 128;

    private final OcspHttpClient http;
    private final OcspPeerCache cache;
    private final LimitCounters limitCounters;

    // Guarded by this.
    private final Map<Key, CompletableFuture<OcspStatus>> inFlight = new HashMap<>();
    private final Map<List<PublicKey>, Integer> countBelowAuthority = new HashMap<>();
    private final Map<X509Certificate, Integer> countByIssuer = new HashMap<>();

    private record Key(String fingerprint, List<String> responders, OcspPeerSettings rules) {}

    OcspPeerRequests(OcspHttpClient http, OcspPeerCache cache, LimitCounters limitCounters) {
        this.http = http;
        this.cache = cache;
        this.limitCounters = limitCounters;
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
        List<List<PublicKey>> paths = pathsOf(authorities);
        CompletableFuture<OcspStatus> result = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<OcspStatus> running = inFlight.get(key);
            if (running != null) {
                return running;
            } else if (countByIssuer.getOrDefault(issuer, 0) >= REQUESTS_PER_ISSUER_MAX || !hasRoomBelow(paths)) {
                limitCounters.record(
                        Limit.OCSP_REQUESTS,
                        "too many certificates wait for their OCSP responder issuer={}",
                        issuer.getSubjectX500Principal());
                return CompletableFuture.failedFuture(new OcspLookupException(
                        Reason.OVERLOADED, "too many certificates wait for their responder; connect again"));
            }
            inFlight.put(key, result);
            paths.forEach(authority -> countBelowAuthority.merge(authority, 1, Integer::sum));
            countByIssuer.merge(issuer, 1, Integer::sum);
        }
        var unused = http.fetch(query).whenComplete((signed, failure) -> {
            if (failure == null) {
                cache.put(key.fingerprint(), signed.status());
                end(key, issuer, paths);
                result.complete(signed.status());
            } else {
                end(key, issuer, paths);
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Identifies each authority by the keys from the trusted authority down to it, because one key can have many certificates. */
    private static List<List<PublicKey>> pathsOf(List<X509Certificate> authorities) {
        List<PublicKey> keys = new ArrayList<>();
        List<List<PublicKey>> paths = new ArrayList<>();
        for (int i = authorities.size() - 1; i >= 0; i--) {
            keys.add(authorities.get(i).getPublicKey());
            paths.add(List.copyOf(keys));
        }
        return paths;
    }

    /**
     * An authority can make any number of issuers, so they count together. They get half of the room that the other authorities have left in
     * the share above. For example, of a share of 512, three stalled authorities take 256, 128 and 64, and 64 stay free.
     */
    private boolean hasRoomBelow(List<List<PublicKey>> paths) {
        int free = REQUESTS_MAX - inFlight.size();
        for (List<PublicKey> authority : paths) {
            int used = countBelowAuthority.getOrDefault(authority, 0);
            free = (free + used + 1) / 2 - used;
            if (free <= 0) {
                return false;
            }
        }
        return true;
    }

    private synchronized void end(Key key, X509Certificate issuer, List<List<PublicKey>> paths) {
        inFlight.remove(key);
        decrement(countByIssuer, issuer);
        paths.forEach(authority -> decrement(countBelowAuthority, authority));
    }

    private static <K> void decrement(Map<K, Integer> counts, K key) {
        if (counts.merge(key, -1, Integer::sum) == 0) {
            counts.remove(key);
        }
    }
}
