package io.stanchion.gateway.link;

import io.stanchion.gateway.core.router.SendWindows.Window;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when the bytes that a link has sent leave their send window. Owned by the link's event loop.
 *
 * <p>By default, that is when the socket has taken them. But socket buffers can hold seconds of work for the other server. If that server drops
 * messages at such a delay ({@link LoadShedder}), a PING follows the bytes, and they also wait for its PONG.
 */
final class LinkReceipts {
    /** The flag in INFO with which a server asks for windows that end at its PONG. */
    static final String INFO_FLAG = "stanchion_pong_receipts";

    /** After this time without a PONG, only the socket counts. It then fills up, and {@code write_deadline} closes the link to a frozen server. */
    static final long SILENT_MILLIS = 2000;

    private final Target target;
    private final LongSupplier nanoTime;
    private final ArrayDeque<Receipt> receipts = new ArrayDeque<>();

    private boolean awaitsPongs;
    private long pings;
    private long pongs;
    private long roundTripNanosMin = Long.MAX_VALUE;
    private long waitingSinceNanos;
    private boolean isTimerArmed;
    private boolean isSilent;

    /** The link that is written. */
    interface Target {
        long writtenPosition();

        long roundTripNanos();

        void ping(Runnable onPong);

        void schedule(Runnable task, long delayMillis);
    }

    /** Bytes that end at this position of the output, and that this many PONGs confirm. */
    private record Receipt(long position, long pongs, Window window, long bytes) {}

    LinkReceipts(Target target, LongSupplier nanoTime) {
        this.target = target;
        this.nanoTime = nanoTime;
    }

    void awaitPongs() {
        awaitsPongs = true;
    }

    /** The link may measure its round trip again behind a flood. That value includes the queue, and must not enlarge the windows. */
    long shortestRoundTripNanos() {
        return Math.min(roundTripNanosMin, target.roundTripNanos());
    }

    void add(long position, Window window, long bytes) {
        if (awaitsPongs) {
            ping();
        }
        receipts.add(new Receipt(position, pings, window, bytes));
        releaseDue();
    }

    void releaseDue() {
        while (!receipts.isEmpty() && isDue(receipts.element())) {
            Receipt due = receipts.remove();
            due.window.release(due.bytes);
        }
    }

    private boolean isDue(Receipt receipt) {
        return receipt.position <= target.writtenPosition() && (isSilent || receipt.pongs <= pongs);
    }

    private void ping() {
        long sentNanos = nanoTime.getAsLong();
        if (pings == pongs) {
            waitingSinceNanos = sentNanos;
        }
        pings++;
        target.ping(() -> onPong(sentNanos));
        if (!isTimerArmed) {
            checkSilence();
        }
    }

    private void onPong(long sentNanos) {
        long now = nanoTime.getAsLong();
        pongs++;
        waitingSinceNanos = now;
        roundTripNanosMin = Math.min(shortestRoundTripNanos(), now - sentNanos);
        if (!isTimerArmed) {
            checkSilence();
        }
        releaseDue();
    }

    private void checkSilence() {
        long leftMillis = SILENT_MILLIS - TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - waitingSinceNanos);
        isSilent = pongs < pings && leftMillis <= 0;
        isTimerArmed = pongs < pings && !isSilent;
        if (isTimerArmed) {
            target.schedule(this::checkSilence, leftMillis);
        }
        releaseDue();
    }
}
