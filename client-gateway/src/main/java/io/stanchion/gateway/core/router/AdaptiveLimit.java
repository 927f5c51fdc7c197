package io.stanchion.gateway.core.router;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Adapts one send window to the rate at which its receipts return, because the bytes of a message do not tell how long the receiver takes for it.
 * Any thread may add and read; the sending thread calls the other methods.
 */
final class AdaptiveLimit {
    /** An item uses at least this much of a light publisher's allowance. Otherwise its 64 KB would hold 1000 empty messages, or four windows. */
    static final int ALLOWANCE_BYTES_MIN = 512;

    private static final int ITEMS_MIN = 256;
    private static final int ITEMS_PER_RECEIPT = 128;

    /** Beyond the minimum, the window holds what the receiver handles in this time and one round trip. */
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Added to the shortest round trip, because the threads at both ends take turns with other work. */
    private static final long SCHEDULING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After this time without a receipt, the window starts again at the minimum. */
    private static final long RATE_VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier roundTripNanos;
    private final LongSupplier nanoTime;
    private final AtomicLong items = new AtomicLong();
    private final ArrayDeque<PendingReceipt> pending = new ArrayDeque<>();
    private Baseline baseline = new Baseline(0, 0, 0);
    private int uncountedItems;
    private long confirmedItems;
    private long confirmedBytes;
    private volatile long extraItems;
    private volatile long transitBytes;
    private volatile long measuredNanos;

    /** The confirmed totals at the time when the first item of a receipt was sent. */
    private record Baseline(long nanos, long items, long bytes) {}

    private record PendingReceipt(int items, Baseline baseline) {}

    AdaptiveLimit(LongSupplier roundTripNanos, LongSupplier nanoTime) {
        this.roundTripNanos = roundTripNanos;
        this.nanoTime = nanoTime;
    }

    void add() {
        items.incrementAndGet();
    }

    /** Returns whether a receipt must follow this item. Items count again once a receipt is requested for them, as their bytes do. */
    boolean onSent(boolean isDueByBytes) {
        if (uncountedItems == 0) {
            baseline = new Baseline(nanoTime.getAsLong(), confirmedItems, confirmedBytes);
        }
        if (++uncountedItems < ITEMS_PER_RECEIPT && !isDueByBytes) {
            items.decrementAndGet();
            return false;
        }
        items.addAndGet(uncountedItems - 1L);
        pending.add(new PendingReceipt(uncountedItems, baseline));
        uncountedItems = 0;
        return true;
    }

    /** The rate is measured from the first item of the receipt, so neither a slow publisher nor receipts that arrive together inflate it. */
    void onReceipt(long bytes) {
        PendingReceipt receipt = pending.remove();
        confirmedItems += receipt.items;
        confirmedBytes += bytes;
        long now = nanoTime.getAsLong();
        long roundTrip = roundTripNanos.getAsLong();
        double waitedNanos = (double) Math.max(now - receipt.baseline.nanos, Math.max(1, roundTrip));
        extraItems = Math.round((confirmedItems - receipt.baseline.items) / waitedNanos * (roundTrip + QUEUE_NANOS));
        transitBytes =
                Math.round((confirmedBytes - receipt.baseline.bytes) / waitedNanos * (roundTrip + SCHEDULING_NANOS));
        measuredNanos = now;
        items.addAndGet(-receipt.items);
    }

    /** Only every second window adds the extra items. Light publishers fill four windows, which must take less time than the receiver tolerates. */
    boolean exceeds(int windows) {
        long excess = items.get() - (long) windows * ITEMS_MIN;
        long allowed = extraItems * ((windows + 1L) / 2);
        return excess >= 0 && (excess >= allowed || nanoTime.getAsLong() - measuredNanos > RATE_VALID_NANOS);
    }

    /** The bytes that are on the network, or wait for a thread to run: the bandwidth-delay product. */
    long transitBytes() {
        return transitBytes;
    }
}
