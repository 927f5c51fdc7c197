package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.router.SendWindows;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkReceiptsTest {
    private final SendWindows windows = new SendWindows(256, 4, () -> false);
    private final ArrayDeque<Runnable> pongs = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private long millis;
    private long roundTripMillis = 500;
    private long position;
    private long written = Long.MAX_VALUE;
    private final LinkReceipts receipts =
            new LinkReceipts(new FakeTarget(), () -> TimeUnit.MILLISECONDS.toNanos(millis));

    private final class FakeTarget implements LinkReceipts.Target {
        @Override
        public long writtenPosition() {
            return written;
        }

        @Override
        public long roundTripNanos() {
            return TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
        }

        @Override
        public void ping(Runnable onPong) {
            pongs.add(onPong);
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            timers.add(task);
        }
    }

    @Test
    void shouldWaitOnlyForTheSocketByDefault() {
        written = 2;

        send(3);

        assertThat(windows.bytes()).isEqualTo(1);
        assertThat(pongs).isEmpty();
    }

    @Test
    void shouldHoldBytesUntilTheirPong() {
        receipts.awaitPongs();
        send(10);

        answerAfter(100);
        answerAfter(10);
        answerAfter(10);

        assertThat(windows.bytes()).isEqualTo(7);
        assertThat(receipts.shortestRoundTripNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
    }

    @Test
    void shouldWaitOnlyForTheSocketWhileTheOtherServerIsSilent() {
        receipts.awaitPongs();
        send(3);
        answerAfter(LinkReceipts.SILENT_MILLIS);
        timers.remove().run();
        assertThat(windows.bytes()).isEqualTo(2);

        millis += LinkReceipts.SILENT_MILLIS;
        timers.remove().run();
        send(1);
        assertThat(windows.bytes()).isZero();

        answerAfter(10);
        send(1);
        assertThat(windows.bytes()).isEqualTo(1);
        assertThat(timers).hasSize(1);
    }

    @Test
    void shouldKeepTheShortestRoundTripWhenTheLinkMeasuresAgainBehindAFlood() {
        receipts.awaitPongs();
        roundTripMillis = 2;
        send(1);
        answerAfter(180);

        roundTripMillis = 200;

        assertThat(receipts.shortestRoundTripNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(2));
    }

    private void send(int count) {
        SendWindows.Window window = windows.of("A").plain();
        for (int i = 0; i < count; i++) {
            window.add(1);
            receipts.add(++position, window, window.onSent(1));
        }
    }

    private void answerAfter(long delayMillis) {
        millis += delayMillis;
        pongs.remove().run();
    }
}
