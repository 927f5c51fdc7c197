package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.LatencyMeasurement.Status;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.router.Router;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the sampled requests of one service import, and publishes one metric for each in the exporter's account. If the responder is on
 * another server, the metric needs both the answer and a {@link ResponderReport}, which arrive in any order. Thread-safe.
 */
final class LatencyTracker implements AutoCloseable {
    /** A server behind a leaf link, or a service without a connection, sends no report. */
    private static final long REPORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int EXPIRIES_PER_TURN = 32;
    private static final int HALF_BYTES = 160;

    private final LatencySampling sampling;
    private final long timeoutNanos;
    private final Account importer;
    private final Account exporter;
    private final LongSupplier nanoTime;
    private final String token = Nuid.next();
    private final SubscriptionHandle reports;

    // By the reply subject in the exporter's account, the oldest first. Guarded by this.
    private final MemoryBoundedMap<LatencyMeasurement> unanswered =
            new MemoryBoundedMap<>(ImportReplyRouter.OPEN_MAX, LatencyMeasurement::heapBytes);
    private final MemoryBoundedMap<Half> halves = new MemoryBoundedMap<>(ImportReplyRouter.OPEN_MAX, Half::heapBytes);

    private final AtomicBoolean isExpiring = new AtomicBoolean();

    /** An answer that waits for its report, or the reverse. */
    private sealed interface Half {
        long nanos();

        int heapBytes();
    }

    private record Answered(LatencyMeasurement request, long nanos) implements Half {
        @Override
        public int heapBytes() {
            return HALF_BYTES + request.heapBytes();
        }
    }

    private record Reported(ResponderReport report, long nanos) implements Half {
        @Override
        public int heapBytes() {
            return HALF_BYTES
                    + 2 * (report.responder().length() + report.account().length());
        }
    }

    LatencyTracker(Import.Responses rules, Account importer, Account exporter, Router system, LongSupplier nanoTime) {
        this.sampling = Objects.requireNonNull(rules.latency());
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(rules.millisMax());
        this.importer = importer;
        this.exporter = exporter;
        this.nanoTime = nanoTime;
        unanswered.reset(importer.newCharge());
        halves.reset(importer.newCharge());
        this.reports =
                system.subscribe(ResponderReport.subjectOf(token), null, SubscriptionScope.CLUSTER, this::onReport);
    }

    /** Returns the reply subject for the exporter's account, if the request has one. That of a measured request names this tracker. */
    @Nullable
    Subject open(Message request, String requester, ImportReplyRouter replies) {
        Subject reply = request.reply();
        Map<String, List<String>> headers = sampling.sample(request);
        if (headers == null) {
            return reply == null ? null : replies.open(reply, request.sender());
        }
        LatencyMeasurement measurement = new LatencyMeasurement(
                requester,
                LatencyMeasurement.encodeHeaders(headers),
                reply != null && importer.router().hasInterest(reply) ? reply : null,
                Instant.now(),
                nanoTime.getAsLong());
        if (reply == null) {
            publishFailure(measurement, Status.NO_REPLY_SUBJECT);
            return null;
        }
        Subject crossing = replies.open(reply, request.sender(), "." + token + ResponderTimer.SUFFIX);
        synchronized (this) {
            unanswered.put(crossing, measurement);
        }
        return crossing;
    }

    void onNoResponders(Subject crossing) {
        LatencyMeasurement request = take(crossing);
        if (request != null) {
            publishFailure(request, Status.NO_RESPONDERS);
        }
    }

    /** To be called before the answer is delivered, which may end the requester's subscription. */
    void onAnswer(Message answer) {
        Subject crossing = answer.subject();
        LatencyMeasurement request = ResponderTimer.isTracked(crossing) ? take(crossing) : null;
        if (request == null) {
            return;
        }
        Answered answered = new Answered(request, nanoTime.getAsLong());
        PublishingClient sender = answer.sender();
        if (isRequesterGone(request)) {
            publishFailure(request, Status.REQUESTER_GONE);
        } else if (sender == null || sender instanceof CrossAccountSender) {
            publish(answered, null); // the exporter must not see the clients of a third account
        } else if (!ResponderTimer.isFromOtherServer(answer)) {
            publish(
                    answered,
                    ResponderReport.of(exporter.name(), crossing, sender, answered.nanos - request.startNanos()));
        } else if (pair(crossing, answered) instanceof Reported reported) {
            publish(answered, reported.report);
        }
    }

    private boolean onReport(Message message) {
        ResponderReport report = ResponderReport.decode(message);
        if (report != null
                && report.account().equals(exporter.name())
                && pair(report.reply(), new Reported(report, nanoTime.getAsLong())) instanceof Answered answered) {
            publish(answered, report);
        }
        return true;
    }

    private synchronized @Nullable LatencyMeasurement take(Subject crossing) {
        return unanswered.remove(crossing);
    }

    /** Takes the other half, or keeps this one. Of several reports, the first counts. */
    private synchronized @Nullable Half pair(Subject crossing, Half half) {
        Half present = halves.get(crossing);
        if (present == null) {
            halves.putReportingEviction(crossing, half);
            return null;
        }
        return present instanceof Reported && half instanceof Reported ? null : halves.remove(crossing);
    }

    private boolean isRequesterGone(LatencyMeasurement request) {
        Subject inbox = request.inbox();
        return inbox != null && !importer.router().hasInterest(inbox);
    }

    /** Thousands of requests may expire together, so their metrics are published in the importer's turns on another thread. */
    void expireLater() {
        if (hasEntries() && !isExpiring.getAndSet(true)) {
            importer.router().executeLater(this::expire);
        }
    }

    private synchronized boolean hasEntries() {
        return !unanswered.isEmpty() || !halves.isEmpty();
    }

    private void expire() {
        isExpiring.set(false);
        long now = nanoTime.getAsLong();
        List<LatencyMeasurement> requests = takeExpired(unanswered, each -> now - each.startNanos() >= timeoutNanos);
        List<Half> unpaired = takeExpired(halves, each -> now - each.nanos() >= REPORT_WAIT_NANOS);
        requests.forEach(
                each -> publishFailure(each, isRequesterGone(each) ? Status.REQUESTER_GONE : Status.NO_ANSWER));
        for (Half half : unpaired) {
            if (half instanceof Answered answered) {
                publish(answered, null);
            }
        }
        if (requests.size() == EXPIRIES_PER_TURN || unpaired.size() == EXPIRIES_PER_TURN) {
            expireLater();
        }
    }

    private synchronized <V> List<V> takeExpired(MemoryBoundedMap<V> map, Predicate<V> isExpired) {
        List<V> taken = new ArrayList<>();
        map.removeOldestWhile(each -> taken.size() < EXPIRIES_PER_TURN && isExpired.test(each) && taken.add(each));
        return taken;
    }

    private void publishFailure(LatencyMeasurement request, Status status) {
        send(() -> request.encode(status, 0, null));
    }

    private void publish(Answered answered, @Nullable ResponderReport report) {
        send(() -> answered.request.encode(Status.OK, answered.nanos - answered.request.startNanos(), report));
    }

    private void send(Supplier<String> metric) {
        exporter.tracer()
                .sendWithinBudget(
                        sampling.results(),
                        metric,
                        event -> exporter.router().publishOrQueue(event.withSender(ServerSender.EVENTS)));
    }

    @Override
    public void close() {
        reports.close();
        synchronized (this) {
            unanswered.reset(null);
            halves.reset(null);
        }
    }
}
