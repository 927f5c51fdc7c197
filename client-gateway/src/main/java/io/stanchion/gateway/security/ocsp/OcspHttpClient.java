package io.stanchion.gateway.security.ocsp;

import io.stanchion.gateway.security.ocsp.OcspLookupException.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Asks responders over HTTP. No thread waits for a response, so a slow responder delays only its own certificates. Thread-safe. */
final class OcspHttpClient {
    private static final int RESPONSE_BYTES_MAX = 32 << 10;
    private static final int RESPONDERS_MAX = 8;

    private final HttpClient http;
    private final Executor executor;
    private final InstantSource clock;

    /** @param timeout for each responder */
    record Query(
            OcspCertificate certificate, List<String> responders, Duration timeout, Predicate<OcspStatus> isCurrent) {}

    OcspHttpClient(Executor executor, InstantSource clock) {
        this.executor = executor;
        this.clock = clock;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .executor(executor)
                .build();
    }

    /** The first usable response of the responders, in their order. Fails with an {@link OcspLookupException}. */
    CompletableFuture<SignedOcspStatus> fetch(Query query) {
        CompletableFuture<SignedOcspStatus> result = CompletableFuture.failedFuture(
                new OcspLookupException(Reason.UNREACHABLE, "the certificate names no OCSP responder; set ocsp.url"));
        for (String responder :
                query.responders().stream().distinct().limit(RESPONDERS_MAX).toList()) {
            result = orElse(result, () -> ask(query, responder));
        }
        return result;
    }

    /** If both fail, a bad response outranks a missing one, because {@code allow_when_ca_unreachable} excuses only the latter. */
    private CompletableFuture<SignedOcspStatus> orElse(
            CompletableFuture<SignedOcspStatus> first, Supplier<CompletableFuture<SignedOcspStatus>> second) {
        return first.exceptionallyComposeAsync(
                failure -> OcspLookupException.of(failure).reason() == Reason.UNREACHABLE
                        ? second.get()
                        : second.get().exceptionallyCompose(later -> first),
                executor);
    }

    /** Some responders support only one of POST and GET. Both attempts share the timeout. */
    private CompletableFuture<SignedOcspStatus> ask(Query query, String responder) {
        long deadlineNanos = System.nanoTime() + query.timeout().toNanos();
        try {
            URI url = OcspSettings.parseResponder(responder)
                    .orElseThrow(
                            () -> new OcspLookupException(Reason.UNREACHABLE, "the URL of the responder is malformed"));
            byte[] request = query.certificate().newRequest();
            Duration backstop = query.timeout().plusSeconds(1); // also ends an attempt to connect
            HttpRequest post = HttpRequest.newBuilder(url)
                    .timeout(backstop)
                    .header("Content-Type", "application/ocsp-request")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                    .build();
            String path = URLEncoder.encode(Base64.getEncoder().encodeToString(request), StandardCharsets.US_ASCII);
            HttpRequest get = HttpRequest.newBuilder(
                            URI.create(responder + (responder.endsWith("/") ? "" : "/") + path))
                    .timeout(backstop)
                    .build();
            CompletableFuture<SignedOcspStatus> posted = send(query, post, deadlineNanos);
            return orElse(
                    posted, () -> deadlineNanos - System.nanoTime() > 0 ? send(query, get, deadlineNanos) : posted);
        } catch (OcspLookupException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The timeout of a request does not cover its body, so the exchange is cancelled instead. That closes its connection. */
    private CompletableFuture<SignedOcspStatus> send(Query query, HttpRequest request, long deadlineNanos) {
        CompletableFuture<HttpResponse<byte[]>> exchange = http.sendAsync(request, head -> new BoundedBody());
        return exchange.copy()
                .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .handleAsync(
                        (response, failure) -> {
                            try {
                                if (failure != null) {
                                    exchange.cancel(true);
                                    throw new OcspLookupException(
                                            Reason.UNREACHABLE,
                                            failure instanceof TimeoutException
                                                    ? "no response within "
                                                            + query.timeout().toMillis() + " ms"
                                                    : "no response ("
                                                            + Objects.requireNonNullElse(failure.getCause(), failure)
                                                            + ")");
                                }
                                return read(query, response);
                            } catch (OcspLookupException e) {
                                URI url = request.uri();
                                String address = url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
                                throw new CompletionException(new OcspLookupException(
                                        e.reason(), "responder " + address + ": " + e.getMessage()));
                            }
                        },
                        executor);
    }

    private SignedOcspStatus read(Query query, HttpResponse<byte[]> response) throws OcspLookupException {
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new OcspLookupException(Reason.UNREACHABLE, "HTTP status " + response.statusCode());
        }
        SignedOcspStatus signed = query.certificate().verify(response.body(), clock.instant());
        OcspStatus status = signed.status();
        if (!query.isCurrent().test(status)) {
            throw new OcspLookupException(
                    Reason.NOT_CURRENT,
                    "the response of " + status.thisUpdate() + " has expired or is not valid yet; compare the clocks");
        }
        return signed;
    }

    private static final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
        private final CompletableFuture<byte[]> body = new CompletableFuture<>();
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private Runnable cancel = () -> {};

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            cancel = subscription::cancel;
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                if (received.size() + buffer.remaining() > RESPONSE_BYTES_MAX) {
                    onError(new IOException("the body is longer than " + RESPONSE_BYTES_MAX + " bytes"));
                    cancel.run();
                    return;
                }
                byte[] bytes = new byte[buffer.remaining()];
                buffer.get(bytes);
                received.writeBytes(bytes);
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            body.complete(received.toByteArray());
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return body;
        }
    }
}
