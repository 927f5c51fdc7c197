package io.stanchion.gateway.core.router;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptiveLimitTest {
    private long nanos;
    private final SendWindows windows = new SendWindows(64 << 20, 1 << 20, () -> false, Long.MAX_VALUE, () -> nanos);

    @ParameterizedTest
    @CsvSource({"0, 256, 1, 20480", "0, 64, 50, 1280", "0, 64, 500, 384", "0, 262144, 10000, 6", "100, 262144, 1, 20"})
    void shouldFitTheWindowToTheReceiverAndTheRoundTrip(int roundTripMillis, int bytes, int costMicros, int expected) {
        windows.adaptToReceipts(() -> MILLISECONDS.toNanos(roundTripMillis));
        for (int i = 0; i < 20; i++) {
            sendWindow(roundTripMillis, bytes, costMicros);
        }

        assertThat(sendWindow(roundTripMillis, bytes, costMicros)).isEqualTo(expected);
    }

    @Test
    void shouldStartSmallAlsoAfterAPause() {
        windows.adaptToReceipts(() -> 0);
        assertThat(sendWindow(0, 64, 1)).isEqualTo(256);

        nanos += MILLISECONDS.toNanos(1001);

        assertThat(sendWindow(0, 64, 1)).isEqualTo(256);
    }

    @Test
    void shouldStopLightPublishersBeforeTheQueueTakesAQuarterOfASecond() {
        windows.adaptToReceipts(() -> 0);
        assertThat(sendWindow(0, 64, 100)).isEqualTo(256);
        SendWindows.Window window = windows.of("A").plain();

        int queued = 0;
        while (!window.isFull()) {
            window.add(64);
            queued++;
        }

        assertThat(queued).isEqualTo(2024);
    }

    @Test
    void shouldNotTakeTheQuickReceiptOfASlowPublisherForAFastReceiver() {
        windows.adaptToReceipts(() -> 0);
        SendWindows.Window window = windows.of("A").plain();
        long awaited = 0;
        while (awaited == 0) {
            window.add(64);
            awaited = window.onSent(64);
            nanos += MILLISECONDS.toNanos(1);
        }
        window.release(awaited);

        assertThat(sendWindow(0, 64, 1)).isEqualTo(384);
    }

    @Test
    void shouldPauseAPublisherOfEmptyMessagesSoonAfterTheFirstWindow() {
        windows.adaptToReceipts(() -> 0);
        ResumableTaskQueue publisher = new ResumableTaskQueue(
                new TimeSliceScheduler(new EmbeddedChannel().eventLoop(), () -> nanos), Backpressure.Policy.CLIENT);
        for (int i = 0; i < 2000; i++) {
            publisher.add(() -> windows.of("A").plain().add(64));
        }

        publisher.run();

        assertThat(windows.bytes() / 64).isEqualTo(384);
    }

    /** Fills the window, and then confirms all of it at once. Returns the number of messages. */
    private int sendWindow(int roundTripMillis, int bytes, int costMicros) {
        SendWindows.Window window = windows.of("A").plain();
        List<Long> awaited = new ArrayList<>();
        while (!window.isCongested()) {
            window.add(bytes);
            awaited.add(window.onSent(bytes));
        }
        nanos += MILLISECONDS.toNanos(roundTripMillis) + 1000L * costMicros * awaited.size();
        awaited.stream().filter(receipt -> receipt > 0).forEach(window::release);
        return awaited.size();
    }
}
