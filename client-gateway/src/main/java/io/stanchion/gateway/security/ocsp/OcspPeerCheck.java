package io.stanchion.gateway.security.ocsp;

import io.stanchion.gateway.security.ocsp.OcspLookupException.Reason;
import io.stanchion.gateway.wire.Json;
import io.stanchion.limit.RateLimitedLogger;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether the certificates of a peer are still in force, by the rules of one TLS block. Never blocks. Thread-safe. */
public final class OcspPeerCheck {
    private static final Logger log = LoggerFactory.getLogger(OcspPeerCheck.class);
    private static final RateLimitedLogger EXCUSED = new RateLimitedLogger(log::warn);

    private final OcspService service;
    private final OcspPeerRequests requests;
    private final OcspPeerKind kind;
    private final OcspPeerSettings rules;
    private final CertificatePaths paths;
    private final OcspSettings.Stapling stapling;

    /** @param reason for events; the detail is for the log */
    private record Objection(X509Certificate certificate, String reason, String detail) {
        @Override
        public String toString() {
            return Json.quote(certificate.getSubjectX500Principal().getName()) + ": " + detail;
        }
    }

    /**
     * Blocks to read the cache at its first use.
     *
     * @param stapling has the responders for the servers at routes and gateways
     */
    public OcspPeerCheck(
            OcspService service,
            OcspPeerKind kind,
            OcspPeerSettings rules,
            CertificatePaths paths,
            OcspSettings.Stapling stapling) {
        this.service = service;
        this.requests = service.peerRequests();
        this.kind = kind;
        this.rules = rules;
        this.paths = paths;
        this.stapling = stapling;
    }

    /**
     * Completes on any thread, with the reason to refuse the peer; empty if it may connect.
     *
     * @param presented the chain of a completed handshake, not empty
     */
    public CompletableFuture<Optional<String>> check(List<X509Certificate> presented) {
        X509Certificate peer = presented.get(0);
        CompletableFuture<Optional<Objection>> result = CompletableFuture.completedFuture(Optional.empty());
        try {
            // From the top: the holder of a revoked authority must not choose the URLs that this node requests.
            List<OcspCertificate> path = paths.verifiedPath(presented, service.now());
            for (int i = kind == OcspPeerKind.SERVER ? Math.min(1, path.size()) : path.size(); i > 0; i--) {
                OcspCertificate certificate = path.get(i - 1);
                List<String> responders = respondersOf(certificate);
                if (kind == OcspPeerKind.SERVER || !responders.isEmpty()) {
                    List<X509Certificate> authorities = path.stream()
                            .skip(i - 1L)
                            .map(OcspCertificate::issuer)
                            .toList();
                    result = result.thenCompose(found -> found.isPresent()
                            ? CompletableFuture.completedFuture(found)
                            : lookUp(certificate, responders, authorities));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
            String reason = "the chain is malformed, or leads to no trusted authority";
            result = CompletableFuture.completedFuture(Optional.of(new Objection(peer, reason, reason)));
        }
        return result.thenApply(found -> found.flatMap(objection -> conclude(peer, objection)));
    }

    private List<String> respondersOf(OcspCertificate certificate) {
        return kind == OcspPeerKind.SERVER ? stapling.respondersFor(certificate) : certificate.responders();
    }

    private CompletableFuture<Optional<Objection>> lookUp(
            OcspCertificate certificate, List<String> responders, List<X509Certificate> authorities) {
        Instant now = service.now();
        OcspStatus cached = requests.cache().get(certificate.fingerprint(), status -> status.isCurrent(now, rules));
        if (cached != null && cached.isCurrent(now, rules)) {
            return CompletableFuture.completedFuture(judge(certificate, cached));
        }
        boolean excusesSilence = rules.allowsUnreachable() && (cached == null || !cached.isRevoked());
        var query = new OcspHttpClient.Query(
                certificate, responders, rules.timeout(), status -> status.isCurrent(service.now(), rules));
        return requests.fetch(query, rules, authorities).handle((status, failure) -> {
            if (failure == null) {
                return judge(certificate, status);
            }
            OcspLookupException cause = OcspLookupException.of(failure);
            Objection objection =
                    new Objection(certificate.certificate(), cause.reason().text, String.valueOf(cause.getMessage()));
            if (excusesSilence && cause.reason() == Reason.UNREACHABLE) {
                EXCUSED.write("ocsp_peer.allow_when_ca_unreachable admits {}", objection);
                return Optional.empty();
            }
            return Optional.of(objection);
        });
    }

    private Optional<Objection> judge(OcspCertificate certificate, OcspStatus status) {
        return status.isGood() || (!status.isRevoked() && rules.allowsUnknown())
                ? Optional.empty()
                : Optional.of(new Objection(
                        certificate.certificate(),
                        "Invalid OCSP response status: " + status.value(),
                        "the status is " + status.value()));
    }

    private Optional<String> conclude(X509Certificate peer, Objection objection) {
        if (rules.warnsOnly()) {
            EXCUSED.write("ocsp_peer.warn_only admits {}", objection);
            return Optional.empty();
        }
        OcspRejection rejection = new OcspRejection(kind, peer, objection.certificate(), objection.reason());
        if (kind != OcspPeerKind.SERVER) {
            service.report(rejection);
        }
        return Optional.of(rejection.summary() + ": " + objection);
    }
}
