package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.Tracer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Times how long the clients of one account take to answer requests that another server measures, and sends that server a
 * {@link ResponderReport}. As in nats-server, the reply subject marks such a request: {@code _R_.<...>.<tracker>.T}. Thread-safe.
 */
public final class ResponderTimer {
    static final String SUFFIX = ".T";

    private static final Pattern TRACKED = Pattern.compile("_R_\\.[\\w.-]{1,128}\\.(\\w{1,32})\\.T");
    private static final int VALUE_BYTES = 24;

    /** Only the other server knows the export's {@code response_threshold}. */
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final String account;
    private final Tracer tracer;
    private final LongSupplier nanoTime;

    /** The times of the deliveries, by reply subject. Guarded by this. */
    private final MemoryBoundedMap<Long> deliveries =
            new MemoryBoundedMap<>(ImportReplyRouter.OPEN_MAX, nanos -> VALUE_BYTES);

    ResponderTimer(String account, Tracer tracer, MemoryCharge charge, LongSupplier nanoTime) {
        this.account = account;
        this.tracer = tracer;
        this.nanoTime = nanoTime;
        deliveries.reset(charge);
    }

    /** A quick test for the hot path, which is true for every marked reply subject. */
    public static boolean isTracked(Subject subject) {
        int length = subject.length();
        return length > SUFFIX.length()
                && subject.byteAt(length - 2) == '.'
                && subject.byteAt(length - 1) == 'T'
                && subject.byteAt(0) == '_';
    }

    static boolean isFromOtherServer(Message message) {
        return message.sender() instanceof PublishingClient.Remote || message.sender() instanceof LinkAsSender;
    }

    /** A client of this node gets a request with this reply subject. */
    public void onDelivered(Message request, Subject reply) {
        if (isFromOtherServer(request)) {
            synchronized (this) {
                deliveries.putReportingEviction(RoutedReplyPrefix.strip(reply), nanoTime.getAsLong());
            }
        }
    }

    /** A client of this node publishes to a reply subject. */
    public void onAnswer(Subject reply, PublishingClient responder, Router system) {
        Long deliveredNanos;
        synchronized (this) {
            deliveredNanos = deliveries.remove(reply);
        }
        if (deliveredNanos == null) {
            return;
        }
        long elapsedNanos = nanoTime.getAsLong() - deliveredNanos;
        Matcher tracked = TRACKED.matcher(reply.toString());
        if (tracked.matches()) {
            tracer.sendWithinBudget(
                    ResponderReport.subjectOf(tracked.group(1)),
                    () -> ResponderReport.of(account, reply, responder, elapsedNanos)
                            .encode(),
                    system::publishOrQueue);
        }
    }

    synchronized void removeExpired() {
        deliveries.removeOldestWhile(nanos -> nanoTime.getAsLong() - nanos >= KEPT_NANOS);
    }
}
