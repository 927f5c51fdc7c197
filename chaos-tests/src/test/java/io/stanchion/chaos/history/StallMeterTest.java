package io.stanchion.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallMeterTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private long wall = 17;
    private long cpu = 4;
    private long wallPerCpu = 1;
    private long standstillInProbe;
    private final StallMeter meter = new StallMeter(() -> wall, this::compute);

    /** Each look at the CPU time costs a millisecond of it. */
    private long compute() {
        cpu += MILLI;
        wall += wallPerCpu * MILLI + standstillInProbe;
        standstillInProbe = 0;
        return cpu;
    }

    @Test
    void shouldRunLikeAnyClockOnABusyMachineThatIsNotSlow() {
        wallPerCpu = 2;
        pass(60);

        assertThat(meter.runningNanos()).isCloseTo(60 * SECOND, within(SECOND));
        assertThat(meter.stallsAfter(0)).isEmpty();
        assertThat(meter.currentSlowness()).isBetween(2.0, 2.5);
    }

    @Test
    void shouldRunAtAFifthOfTheSpeedWhenComputingTakesFiveTimesAsLong() {
        wallPerCpu = 5;
        pass(100);

        assertThat(meter.runningNanos()).isCloseTo(20 * SECOND, within(3 * SECOND));
        assertThat(meter.averageSlowness()).isBetween(4.0, 5.5);
        assertThat(meter.stallsAfter(0)).noneMatch(Stall::isStandstill);
        assertThat(meter.stallsAfter(0).stream().mapToLong(Stall::lostNanos).sum())
                .isCloseTo(80 * SECOND, within(4 * SECOND));
    }

    @Test
    void shouldLeaveOutAStandstillBeforeItsOwnThreadHasWokenUp() {
        pass(2);
        long before = meter.runningNanos();
        wall += 30 * SECOND;

        assertThat(meter.runningNanos() - before).isEqualTo(StallMeter.TICK_NANOS);
    }

    @Test
    void shouldNotTakeAStandstillDuringAProbeForStarvation() {
        standstillInProbe = 10 * SECOND;
        pass(20);

        assertThat(meter.stallsAfter(0)).singleElement().matches(Stall::isStandstill);
        assertThat(meter.runningNanos()).isCloseTo(10 * SECOND, within(SECOND));
    }

    @Test
    void shouldUseNoCpuTimeWhileItHasNoUser() {
        long before = cpu;
        for (int i = 0; i < 100; i++) {
            wall += StallMeter.TICK_NANOS;
            meter.tick();
        }

        assertThat(cpu).isEqualTo(before);
    }

    @Test
    void shouldRecordTheStallsFromTheStartOfARecorderToItsEnd(@TempDir Path directory) throws IOException {
        wall += 7 * SECOND;
        StallRecorder recorder = new StallRecorder(meter, directory, "client-1");
        try (recorder) {
            wall += 3 * SECOND + StallMeter.TICK_NANOS;
            meter.tick();
            assertThat(History.read(directory).events()).hasSize(1);
            wall += 2 * SECOND + StallMeter.TICK_NANOS;
        }
        wall += 9 * SECOND;
        meter.tick();

        assertThat(History.read(directory).events())
                .map(event -> event.toLine(0))
                .satisfiesExactly(
                        line -> assertThat(line).contains("client-1", "stood still for 3.0 s"),
                        line -> assertThat(line).contains("client-1", "stood still for 2.0 s"));
    }

    private void pass(int seconds) {
        for (long end = wall + seconds * SECOND; wall < end; ) {
            wall += StallMeter.TICK_NANOS;
            meter.runningNanos();
            meter.tick();
        }
    }
}
