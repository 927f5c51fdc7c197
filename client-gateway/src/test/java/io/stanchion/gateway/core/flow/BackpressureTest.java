package io.stanchion.gateway.core.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackpressureTest {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MESSAGE_BYTES = 2 * Backpressure.ALLOWANCE_BYTES;

    private final LimitCounters limitCounters = new LimitCounters();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private boolean isSilent;
    private long nanos;
    private final SendWindows windows =
            new SendWindows(64L * WINDOW_BYTES, WINDOW_BYTES, () -> isSilent, TimeUnit.SECONDS.toNanos(2), () -> nanos);
    private final SendWindows.Window window = windows.of("eve").plain();

    /** Offers 100 messages for a while, to a queue that nobody reads. Returns how many were sent. */
    private long flood(Backpressure.Policy policy, int millis, Runnable send) {
        loop.freezeTime();
        ResumableTaskQueue input = new ResumableTaskQueue(new TimeSliceScheduler(loop.eventLoop(), () -> nanos), policy)
                .reportingPauses(limitCounters, "tasks");
        Collections.nCopies(100, send).forEach(input::execute);
        for (int i = 0; i < millis; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(1);
            loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
        return windows.bytes() / MESSAGE_BYTES;
    }

    private void send() {
        window.add(MESSAGE_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, 8", "SERVER, 16", "SHARED_LINK, 70", "NEVER, 100"})
    void shouldStopAClientButOnlySlowAServerDown(Backpressure.Policy policy, int sent) {
        SendWindows toPeer = new SendWindows(64L * WINDOW_BYTES, WINDOW_BYTES, () -> false);

        flood(policy, 1_000, () -> toPeer.of("eve").plain().add(MESSAGE_BYTES));

        assertThat(toPeer.bytes() / MESSAGE_BYTES).isEqualTo(sent);
    }

    @Test
    void shouldNotLetALeafNodeSlowASharedLinkBelow64MegabytesPerSecond() {
        assertThat(flood(Backpressure.Policy.SHARED_LINK, 125, this::send)).isBetween(64L, 80L);
    }

    @ParameterizedTest
    @CsvSource({"SERVER, 1", "SHARED_LINK, 100"})
    void shouldNotPauseASharedLinkForASlowSubscriber(Backpressure.Policy policy, int sent) {
        AtomicInteger count = new AtomicInteger();

        flood(policy, 0, () -> {
            count.incrementAndGet();
            Backpressure.onSlowSubscriber(MESSAGE_BYTES);
        });

        assertThat(count).hasValue(sent);
        assertThat(limitCounters.count(Limit.SLOW_SUBSCRIBER)).isEqualTo(sent == 1 ? 1 : 0);
    }

    @Test
    void shouldNotLetTheLinkOfAnImporterStopTheExporter() {
        assertThat(flood(Backpressure.Policy.CLIENT, 50, () -> Backpressure.export(this::send)))
                .isEqualTo(18);
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, 8", "SERVER, 100"})
    void shouldPauseOnlyHeavyClientsForAReceiverThatStaysBehind(Backpressure.Policy policy, int sent) {
        assertThat(flood(policy, 2_100, this::send)).isEqualTo(sent);
        assertThat(window.isFull()).isFalse();

        window.release(windows.bytes());
        window.add(4 * WINDOW_BYTES);
        assertThat(window.isFull()).isTrue();
    }

    @Test
    void shouldQueueMoreForASilentReceiver() {
        isSilent = true;
        assertThat(flood(Backpressure.Policy.CLIENT, 10, this::send)).isEqualTo(64);
        assertThat(limitCounters.count(Limit.SEND_WINDOW)).isOne();
    }

    @Test
    void shouldLeaveRoomForOtherAccountsIfASenderCannotWait() {
        while (window.hasRoom()) {
            send();
        }
        assertThat(windows.bytes()).isEqualTo(48L * WINDOW_BYTES);
        assertThat(windows.of("ann").plain().hasRoom()).isTrue();
        assertThat(windows.of("ann").isWritable()).isTrue();
    }
}
