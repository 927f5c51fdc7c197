package io.stanchion.gateway.security.ocsp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OCSP response that handshakes present with one certificate of this node. It is renewed in the background. Thread-safe. */
public final class OcspStaple {
    private static final Logger log = LoggerFactory.getLogger(OcspStaple.class);
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RENEWAL_MAX = Duration.ofDays(1);
    static final Duration RETRY_MAX = Duration.ofMinutes(2);

    /** Handshakes fail without a staple, so the responder is asked more often then. */
    private static final Duration RETRY_WITHOUT_STAPLE = Duration.ofSeconds(10);

    private final OcspService service;
    private final OcspHttpClient http;
    private final Source source;
    private final OcspHttpClient.Query query;
    private final @Nullable Path file;
    private final boolean mustBeGood;
    private volatile @Nullable SignedOcspStatus response;

    /** {@link Instant#MAX} while a request is in flight. */
    private volatile Instant renewal = Instant.MIN;

    /** What a port needs of its staple. */
    public enum Need {
        /** A current response. With the modes must and always, its status must be good. */
        RESPONSE,
        /** No response, but a response that arrives counts as for {@link #RESPONSE}. */
        NO_OBJECTION,
        NOTHING
    }

    /** @param block the name of the TLS block, and {@code file} its certificate file, for messages */
    public record Source(String block, String file, List<X509Certificate> chain, Need need) {
        boolean isRequired() {
            return need == Need.RESPONSE;
        }

        @Override
        public String toString() {
            return block + ".cert_file " + file;
        }
    }

    private OcspStaple(OcspService service, OcspSettings settings, Source source, OcspCertificate certificate) {
        this.service = service;
        this.http = service.http();
        this.source = source;
        List<String> configured =
                settings.stapling().responders().stream().map(URI::toString).toList();
        this.query = new OcspHttpClient.Query(
                certificate, configured.isEmpty() ? certificate.responders() : configured, TIMEOUT, this::isCurrent);
        this.file = settings.fileOf(certificate);
        this.mustBeGood = source.need() != Need.NOTHING && settings.stapling().mode() != OcspSettings.Mode.AUTO;
    }

    /**
     * Blocks until a required staple has a response: from a port, from the last run, or else from the responder.
     *
     * @return empty if the staple is not required, and the certificate cannot have one
     * @throws IOException with one line that names the setting
     */
    public static Optional<OcspStaple> load(
            OcspService service, OcspSettings settings, Source source, CertificatePaths paths) throws IOException {
        OcspStaple staple;
        try {
            JsseStapling.checkAvailable();
            X509Certificate issuer = paths.findIssuer(source.chain(), service.now())
                    .orElseThrow(
                            () -> new IOException(
                                    "OCSP stapling needs the certificate of the issuer; append it to this file, or add it to ca_file"));
            staple = new OcspStaple(
                    service,
                    settings,
                    source,
                    new OcspCertificate(source.chain().get(0), issuer));
            staple.loadResponse();
        } catch (IOException | IllegalArgumentException e) {
            if (source.isRequired()) {
                throw new IOException(source + ": " + e.getMessage(), e);
            }
            log.warn("{} is presented without an OCSP staple: {}", source, e.getMessage());
            return Optional.empty();
        }
        Optional<String> problem = staple.stopReason();
        if (problem.isPresent()) {
            throw new IOException(source + ": " + problem.get());
        }
        return Optional.of(staple);
    }

    private void loadResponse() throws IOException {
        if (query.responders().isEmpty()) {
            throw new IOException("the certificate names no OCSP responder; set ocsp.url");
        }
        Optional<SignedOcspStatus> known = service.staples()
                .filter(other -> other.certificate().equals(certificate()))
                .flatMap(other -> other.current().stream())
                .findFirst()
                .or(this::readStored)
                .filter(found -> isCurrent(found.status()) && (found.status().isGood() || !mustBeGood));
        if (known.isPresent()) {
            present(known.get()); // the renewal stays due, so a restart or a reload notices a revocation
        } else if (source.isRequired()) {
            try {
                onFetched(http.fetch(query).get());
            } catch (ExecutionException e) {
                throw new IOException(
                        "no OCSP staple: " + OcspLookupException.of(e).getMessage()
                                + "; check the responder, or set ocsp: false",
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the OCSP responder");
            }
        } else if (source.need() == Need.NO_OBJECTION) {
            // So that a renewed certificate with a bad status is refused, and does not come into force and stop the
            // node.
            renew().copy()
                    .completeOnTimeout(false, OcspNodeCheck.WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private Optional<SignedOcspStatus> readStored() {
        return file == null ? Optional.empty() : certificate().tryVerify(OcspFiles.read(file), service.now());
    }

    /** The clock of the responder may be ahead. There is no such tolerance at the end, where clients would refuse the staple. */
    private boolean isCurrent(OcspStatus status) {
        Instant now = service.now();
        Instant end = status.nextUpdate();
        return !status.thisUpdate().isAfter(now.plus(OcspPeerSettings.ON.clockSkew()))
                && (end == null || now.isBefore(end));
    }

    /** Returns at once. Called by one thread. */
    void renewIfDue() {
        if (!service.now().isBefore(renewal)) {
            var unused = renew();
        }
    }

    /** Completes with whether a response has arrived. */
    private CompletableFuture<Boolean> renew() {
        renewal = Instant.MAX;
        return http.fetch(query)
                .handleAsync(
                        (fetched, failure) -> {
                            if (failure == null) {
                                onFetched(fetched);
                            } else {
                                onRenewalFailed(OcspLookupException.of(failure));
                            }
                            return failure == null;
                        },
                        service.executor());
    }

    private void onFetched(SignedOcspStatus fetched) {
        if (file != null) {
            service.runUnlessClosed(() -> OcspFiles.tryWrite(
                    Objects.requireNonNull(file), fetched.encoded())); // first: the node may stop next
        }
        present(fetched);
        Instant next = halfLife(fetched.status().isGood() ? RENEWAL_MAX : RETRY_MAX);
        if (fetched.status().isGood()) {
            log.info("OCSP status of {}: good, next check at {}", source, next);
        } else if (!mustBeGood) { // otherwise the stop or the failed load reports it, once
            log.error(
                    "OCSP status of {}: {}; replace the certificate",
                    source,
                    fetched.status().value());
        }
        renewal = next;
    }

    private void present(SignedOcspStatus next) {
        response = next;
        JsseStapling.offer(this);
    }

    private void onRenewalFailed(OcspLookupException cause) {
        if (permitsHandshakes()) {
            log.warn("cannot renew the OCSP staple of {}: {}", source, cause.getMessage());
            renewal = halfLife(RETRY_MAX);
        } else {
            log.error(
                    "TLS handshakes fail, because the OCSP staple of {} has expired: {}; check the responder, or reload with ocsp: false",
                    source,
                    cause.getMessage());
            renewal = service.now().plus(RETRY_WITHOUT_STAPLE);
        }
    }

    private Instant halfLife(Duration limit) {
        SignedOcspStatus present = response;
        return present == null ? service.now().plus(limit) : present.status().halfLife(service.now(), limit);
    }

    Optional<SignedOcspStatus> current() {
        return Optional.ofNullable(response).filter(present -> isCurrent(present.status()));
    }

    Optional<Instant> expiry() {
        return Optional.ofNullable(response).map(present -> present.status().nextUpdate());
    }

    /** Why the node must not run with this certificate; empty if it may. */
    Optional<String> stopReason() {
        return Optional.ofNullable(response)
                .filter(present -> mustBeGood && !present.status().isGood())
                .map(present -> "the OCSP status of the certificate is "
                        + present.status().value() + "; replace the certificate");
    }

    /** As in nats-server, a certificate that needs a staple is not presented without one. */
    public boolean permitsHandshakes() {
        return !source.isRequired() || current().isPresent();
    }

    public boolean isFor(X509Certificate own) {
        return certificate().certificate().equals(own);
    }

    /** The chain to present. Java staples only if the issuer is its second certificate. */
    public List<X509Certificate> chain() {
        X509Certificate issuer = certificate().issuer();
        return Stream.concat(
                        Stream.of(certificate().certificate(), issuer),
                        source.chain().stream().skip(1).filter(other -> !other.equals(issuer)))
                .toList();
    }

    OcspCertificate certificate() {
        return query.certificate();
    }

    Source source() {
        return source;
    }
}
