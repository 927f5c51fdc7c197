package io.stanchion.gateway.security.ocsp;

import io.stanchion.limit.RateLimitedLogger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest status of a certificate of another node, from its staple, the last run or the responder. It never expires. Thread-safe. */
final class OcspNodeStatus {
    private static final Logger log = LoggerFactory.getLogger(OcspNodeStatus.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(log::warn);
    private static final Duration RENEWAL_MAX = Duration.ofHours(1);

    private final OcspService service;
    private final OcspCertificate certificate;
    private final @Nullable Path file;

    /** Completes with whether the first lookup has ended in time. */
    private final CompletableFuture<Boolean> firstLookup = new CompletableFuture<>();

    /** Changed under the lock of this. */
    private volatile @Nullable SignedOcspStatus latest;

    /** {@link Instant#MAX} while a lookup is in flight. */
    private volatile Instant renewal = Instant.MAX;

    OcspNodeStatus(OcspService service, OcspCertificate certificate, @Nullable Path file) {
        this.service = service;
        this.certificate = certificate;
        this.file = file;
    }

    /** Starts the first lookup, and returns at once. A good staple does not replace the lookup, because it may predate a revocation. */
    void start(OcspSettings.Stapling settings) {
        var unused = firstLookup.completeOnTimeout(false, OcspNodeCheck.WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
        service.executor().execute(() -> {
            readStored();
            renew(settings);
        });
    }

    CompletableFuture<Boolean> firstLookup() {
        return firstLookup;
    }

    @Nullable
    OcspStatus status() {
        SignedOcspStatus present = latest;
        return present == null ? null : present.status();
    }

    void onStaple(byte[] encoded) {
        certificate
                .tryVerify(encoded, service.now())
                .filter(staple -> isCurrent(staple.status()))
                .ifPresent(this::keep);
    }

    /** Returns at once. Called by one thread. */
    void renewIfDue(OcspSettings.Stapling settings) {
        Instant now = service.now();
        if (!now.isBefore(renewal) && CertificatePaths.isValidAt(certificate.certificate(), now)) {
            renewal = Instant.MAX;
            service.executor().execute(() -> renew(settings));
        }
    }

    private void renew(OcspSettings.Stapling settings) {
        var query = new OcspHttpClient.Query(
                certificate, settings.respondersFor(certificate), OcspStaple.TIMEOUT, this::isCurrent);
        var unused = service.http().fetch(query).whenComplete((fetched, failure) -> {
            if (failure == null) {
                keep(fetched);
                boolean isUnknown = fetched.status().value() == OcspStatus.Value.UNKNOWN;
                renewal = fetched.status().halfLife(service.now(), isUnknown ? OcspStaple.RETRY_MAX : RENEWAL_MAX);
            } else {
                FAILURES.write(
                        "cannot get the OCSP status of the node {}, so a new revocation has no effect: {}",
                        certificate.certificate().getSubjectX500Principal(),
                        String.valueOf(OcspLookupException.of(failure).getMessage()));
                renewal = service.now().plus(OcspStaple.RETRY_MAX);
            }
            firstLookup.complete(true);
        });
    }

    private boolean isCurrent(OcspStatus status) {
        return status.isCurrent(service.now(), OcspPeerSettings.ON);
    }

    private void keep(SignedOcspStatus next) {
        if (tryAdvance(next)) {
            service.executor().execute(() -> service.runUnlessClosed(this::store));
        }
    }

    /** An earlier response never replaces a later one. Of two with the same time, the bad one counts. */
    private synchronized boolean tryAdvance(SignedOcspStatus next) {
        OcspStatus known = status();
        Instant time = next.status().thisUpdate();
        boolean isNewer = known == null
                || time.isAfter(known.thisUpdate())
                || (time.equals(known.thisUpdate())
                        && known.isGood()
                        && !next.status().isGood());
        if (isNewer) {
            latest = next;
        }
        return isNewer;
    }

    private void readStored() {
        if (file != null) {
            certificate.tryVerify(OcspFiles.read(file), service.now()).ifPresent(this::tryAdvance);
        }
    }

    private void store() {
        readStored(); // a staple can arrive before the first lookup has read a later response
        SignedOcspStatus present = latest;
        if (file != null && present != null) {
            OcspFiles.tryWrite(file, present.encoded());
        }
    }
}
