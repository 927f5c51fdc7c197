package io.stanchion.gateway.core.flow;

import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.SubscriptionOwner;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Protects the time of an account on one thread from the accounts that import its streams. Their subscriptions are in the exporter's router, so
 * 30 000 of them cost the exporter several milliseconds for each message. A queue in between would only postpone the problem.
 *
 * <p>An importer may always have one match on each of 4096 connections and 512 further matches, and any number while the exporter has time to
 * spare. If larger fan-outs take more than half of the exporter's time for a second, the importer is a slow consumer: its connections with the most
 * matches are closed until the others are within these limits. Owned by that thread.
 */
public final class ExportFanOutLimiter {
    static final int MATCHES_MAX = 512;
    static final int CONNECTIONS_MAX = 4096;

    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    // The present operation: its first message with a large fan-out, or else its latest one
    private @Nullable Object message;
    private int matches;

    /** The same matches by receiver. Null unless the exporter is overloaded, because counting them takes as long as delivering. */
    private @Nullable Map<SubscriptionOwner, Integer> sample;

    // The present window, which begins with a large fan-out
    private long beganNanos;
    private long fanOutNanos;
    private long waitedNanos;

    ExportFanOutLimiter() {}

    /**
     * Any thread: the caller serves subscriptions of an importer.
     *
     * @param exported the message or page that they match
     * @param receiver null if they belong to no connection
     */
    public static void onExported(Object exported, @Nullable SubscriptionOwner receiver, int subscriptions) {
        ResumableJob job = ResumableJob.running();
        if (job != null && receiver != null) {
            job.share().exports().onMatches(exported, receiver, subscriptions);
        }
    }

    @SuppressWarnings("ReferenceEquality") // one operation can publish many equal messages
    private void onMatches(Object exported, SubscriptionOwner receiver, int count) {
        if (exported != message) {
            if (matches > MATCHES_MAX) {
                return;
            }
            beginMessage(exported);
        }
        matches += count;
        if (sample != null) {
            sample.merge(receiver, count, Integer::sum);
        }
    }

    private void beginMessage(@Nullable Object next) {
        message = next;
        matches = 0;
        if (sample != null) {
            sample.clear();
        }
    }

    /** The exporter had work, but the thread served others. That is not time to spare. */
    void onWaited(long nanos) {
        waitedNanos += discountPause(nanos);
    }

    /** Called after each operation of the exporter. */
    void onOperation(long startNanos, long endNanos) {
        if (matches > MATCHES_MAX) {
            onLargeFanOut(startNanos, endNanos);
        }
        if (message != null) {
            beginMessage(null);
        }
    }

    private void onLargeFanOut(long startNanos, long endNanos) {
        if (fanOutNanos == 0) {
            beganNanos = startNanos;
            waitedNanos = 0;
        }
        fanOutNanos += discountPause(endNanos - startNanos);
        long elapsed = endNanos - beganNanos;
        if (2 * fanOutNanos <= elapsed - waitedNanos) {
            endWindow();
        } else if (sample != null) {
            disconnectLargest(sample);
            endWindow();
        } else if (elapsed >= WINDOW_NANOS) {
            sample = new HashMap<>();
        }
    }

    private void endWindow() {
        fanOutNanos = 0;
        sample = null;
    }

    private static void disconnectLargest(Map<SubscriptionOwner, Integer> counted) {
        Map<ImporterResubscribeLimit, Integer> connections = new HashMap<>();
        Map<ImporterResubscribeLimit, Integer> furtherMatches = new HashMap<>();
        counted.entrySet().stream().sorted(Map.Entry.comparingByValue()).forEachOrdered(each -> {
            SubscriptionOwner receiver = each.getKey();
            if (connections.merge(receiver.probation(), 1, Integer::sum) > CONNECTIONS_MAX
                    || furtherMatches.merge(receiver.probation(), each.getValue() - 1, Integer::sum) > MATCHES_MAX) {
                receiver.probation().begin();
                receiver.disconnectForFanOut();
            }
        });
    }

    /** A measured time may include a pause of the process. Returns the part that counts, and takes the rest out of the window. */
    private long discountPause(long nanos) {
        long counted = Math.min(nanos, TimeSliceScheduler.DEBT_NANOS_MAX);
        beganNanos += nanos - counted;
        return counted;
    }
}
