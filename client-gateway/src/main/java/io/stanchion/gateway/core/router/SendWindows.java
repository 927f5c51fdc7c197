package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.limit.Limit;
import io.stanchion.memory.FairShare;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides the queue to another node or server between the accounts. Each account has a small window, beyond which its publishers wait. So the
 * queue stays short, and can keep its order. Thread-safe.
 *
 * <p>The deliveries of a leader have a window of their own, so that they and the plain messages of their account cannot starve each other. So
 * have the requests of each account that imports a service.
 */
public final class SendWindows {
    /** The heap that a queued item takes besides its bytes. */
    public static final int ITEM_BYTES = 128;

    /** In windows. */
    private static final int FULL_FACTOR = 4;

    /** A pause would also hold up the messages for other receivers, and a short queue gains nothing while nobody reads it. */
    private static final int SILENT_FACTOR = 8;

    private static final FairShare ACCOUNT_SHARE = new FairShare(3);

    private static final int RECEIPTS_PER_WINDOW = 4;

    /** In windows: the most that counts as in transit. Socket buffers hold about as much. */
    private static final int TRANSIT_FACTOR = 4;

    private final long bytesMax;
    private final long windowBytes;
    private final BooleanSupplier isSilent;
    private final long overdueNanos;
    private final LongSupplier nanoTime;
    private final AtomicLong totalBytes = new AtomicLong();
    private final Map<String, OfAccount> accounts = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** Null if the windows have a fixed size. */
    private volatile @Nullable LongSupplier roundTripNanos;

    /** @param isSilent whether the receiver seems to be frozen or cut off */
    public SendWindows(long bytesMax, long windowBytes, BooleanSupplier isSilent) {
        this(bytesMax, windowBytes, isSilent, Long.MAX_VALUE, () -> 0);
    }

    /**
     * @param overdueNanos how long a leaf node may be behind until a window {@link OutputBacklog#pausesOnlyClients pauses only clients}; otherwise
     *     {@code Long.MAX_VALUE}
     */
    public SendWindows(
            long bytesMax, long windowBytes, BooleanSupplier isSilent, long overdueNanos, LongSupplier nanoTime) {
        this.overdueNanos = overdueNanos;
        this.nanoTime = nanoTime;
        this.bytesMax = bytesMax;
        this.windowBytes = windowBytes;
        this.isSilent = isSilent;
    }

    /** Gives each new window an {@link AdaptiveLimit}. The sending thread must then release the receipts itself, in order. */
    public void adaptToReceipts(LongSupplier shortestRoundTripNanos) {
        roundTripNanos = shortestRoundTripNanos;
    }

    public OfAccount of(String account) {
        OfAccount known = accounts.get(account);
        return known == null ? accounts.computeIfAbsent(account, name -> new OfAccount()) : known;
    }

    /** The bytes in all windows. */
    public long bytes() {
        return totalBytes.get();
    }

    /** The connection, as one account sees it. */
    public final class OfAccount implements NextHop.Path {
        private final Window plain = new Window();
        private final Window deliveries = new Window();
        private final Map<String, Window> byImporter = new ConcurrentHashMap<>();

        private OfAccount() {}

        /** For interest, and for all messages but the deliveries of a leader and the requests of importers. */
        public Window plain() {
            return plain;
        }

        public Window windowOf(Message message) {
            return windowOf(message.term() != null, message.importer());
        }

        /** @param importer see {@link Message#importer} */
        public Window windowOf(boolean ofDeliveries, String importer) {
            if (!importer.isEmpty()) {
                return byImporter.computeIfAbsent(importer, name -> new Window());
            }
            return ofDeliveries ? deliveries : plain;
        }

        /** Deliveries also wait while the receiver is silent. If they were sent, they would count as failed and end as dead letters. */
        @Override
        public boolean isWritable() {
            return !deliveries.exceeds(2) && !plain.exceeds(2 * FULL_FACTOR) && !isSilent.getAsBoolean();
        }

        @Override
        public boolean hasRoomForResponses() {
            return !plain.pausesAt(FULL_FACTOR) || plain.isOverdue();
        }
    }

    /** Counts bytes from when they are queued until their receipt. */
    public final class Window implements OutputBacklog {
        private final AtomicLong bytes = new AtomicLong();

        /** Sent, but too few for a receipt. They do not count, so an idle account holds nothing. Owned by the sending thread. */
        private long uncountedBytes;

        /** Since when the window has held at least the bytes of one receipt. */
        private volatile long behindSinceNanos;

        private final @Nullable AdaptiveLimit limit;

        private Window() {
            LongSupplier roundTrip = roundTripNanos;
            limit = roundTrip == null ? null : new AdaptiveLimit(roundTrip, nanoTime);
        }

        /** False if a message must be dropped. Only senders that cannot wait get this far. */
        public boolean hasRoom() {
            return !exceeds(1) || ACCOUNT_SHARE.allows(bytes.get() + 1, bytesMax - totalBytes.get());
        }

        public void add(int itemBytes) {
            change(itemBytes);
            if (limit != null) {
                limit.add();
            }
            Backpressure.onAdded(
                    this, limit == null ? itemBytes : Math.max(itemBytes, AdaptiveLimit.ALLOWANCE_BYTES_MIN));
        }

        /** Returns the bytes for which the caller must now ask a receipt, and then call {@link #release}; mostly 0. Sending thread. */
        public long onSent(int itemBytes) {
            uncountedBytes += itemBytes;
            boolean isDue = uncountedBytes >= windowBytes / RECEIPTS_PER_WINDOW;
            if (limit != null) {
                isDue = limit.onSent(isDue);
            }
            long awaited = isDue ? uncountedBytes : 0;
            uncountedBytes -= awaited;
            change(awaited - itemBytes);
            return awaited;
        }

        public void release(long receivedBytes) {
            if (limit != null) {
                limit.onReceipt(receivedBytes);
            }
            change(-receivedBytes);
        }

        private void change(long by) {
            long after = bytes.addAndGet(by);
            if (isBehind(after) && !isBehind(after - by)) {
                behindSinceNanos = nanoTime.getAsLong();
            }
            totalBytes.addAndGet(by);
        }

        private boolean isBehind(long heldBytes) {
            return heldBytes >= windowBytes / RECEIPTS_PER_WINDOW;
        }

        private boolean exceeds(int windows) {
            long transitBytes = limit == null ? 0 : Math.min(limit.transitBytes(), TRANSIT_FACTOR * windowBytes);
            return bytes.get() - transitBytes >= windows * windowBytes || (limit != null && limit.exceeds(windows));
        }

        private boolean pausesAt(int windows) {
            return !isClosed && exceeds(windows) && (exceeds(SILENT_FACTOR * windows) || !isSilent.getAsBoolean());
        }

        @Override
        public boolean isCongested() {
            return pausesAt(1);
        }

        @Override
        public Limit limit() {
            return Limit.SEND_WINDOW;
        }

        @Override
        public boolean isFull() {
            return pausesAt(totalBytes.get() > bytesMax / 2 ? 1 : FULL_FACTOR) && !isOverdue();
        }

        @Override
        public boolean isOfLeafLink() {
            return overdueNanos != Long.MAX_VALUE;
        }

        @Override
        public boolean pausesOnlyClients() {
            return isOverdue();
        }

        private boolean isOverdue() {
            return isBehind(bytes.get()) && nanoTime.getAsLong() - behindSinceNanos > overdueNanos;
        }
    }

    /** The connection has ended, so nobody waits for it any longer. */
    public void close() {
        isClosed = true;
    }
}
