package io.stanchion.node.storage;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskSpaceMonitorTest {
    private final AtomicLong free = new AtomicLong();
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void shouldBeShortBelowOneThresholdUntilThereIsMoreThanAnother() {
        DiskSpaceMonitor space = new DiskSpaceMonitor(Path.of("data"), 100, free::get);
        assertThat(look(space, 100)).isFalse();
        assertThat(look(space, 99)).isTrue();
        assertThat(look(space, 149)).isTrue();
        assertThat(look(space, 150)).isFalse();
        assertThat(look(space, 101)).isFalse();
    }

    @Test
    void shouldFreeSpaceBeforePublishingHasToStop() {
        DiskSpaceMonitor space = new DiskSpaceMonitor(Path.of("data"), 100, free::get);
        assertThat(look(space, 300)).isFalse();
        assertThat(space.isTight()).isFalse();
        assertThat(attempts).hasValue(0);
        assertThat(look(space, 299)).isFalse();
        assertThat(look(space, 299)).isFalse();
        assertThat(space.isTight()).isTrue();
        assertThat(attempts).hasValue(1);
    }

    @Test
    void shouldTryToFreeSpaceAtOnceAndAgainWhileItIsShort() {
        DiskSpaceMonitor space = new DiskSpaceMonitor(Path.of("data"), 100, free::get);
        look(space, 50);
        assertThat(attempts).hasValue(1);
        for (int i = 0; i < 5; i++) {
            look(space, 50);
        }
        assertThat(attempts).hasValue(2);
    }

    @Test
    void shouldNeverBeShortWithoutAThreshold() {
        assertThat(look(new DiskSpaceMonitor(Path.of("data"), 0, free::get), 0)).isFalse();
    }

    @Test
    void shouldAnswerWhileTheDiskHangs() throws Exception {
        CountDownLatch measuring = new CountDownLatch(1);
        try (DiskSpaceMonitor space = new DiskSpaceMonitor(Path.of("data"), 100, () -> {
            measuring.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return 0;
        })) {
            space.start(attempts::incrementAndGet);
            assertThat(measuring.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(space.isShort()).isFalse();
            assertThat(space.freeBytes()).isEqualTo(Long.MAX_VALUE);
        }
    }

    @Test
    void shouldAdviseWhatHelps() {
        assertThat(DiskSpaceAdvisor.advice(3, 1, 2)).isEqualTo("lower the limits of channels, or use a larger disk");
        assertThat(DiskSpaceAdvisor.advice(1, 2, 3)).isEqualTo("delete other files, or use a larger disk");
        assertThat(DiskSpaceAdvisor.advice(2, 3, 1)).isEqualTo("delete the directories quarantined-*");
    }

    private boolean look(DiskSpaceMonitor space, long bytes) {
        free.set(bytes);
        space.poll(attempts::incrementAndGet);
        return space.isShort();
    }
}
