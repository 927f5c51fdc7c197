package io.stanchion.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long YEAR = TimeUnit.DAYS.toNanos(365);
    private static final long START = 1_700_000_000L * SECOND;

    private final List<String> warnings = new ArrayList<>();
    private long wallNanos = START;
    private long nanos = -7; // an arbitrary origin, as System.nanoTime has
    private final LogClock clock = new LogClock(this::clocks, () -> nanos, warnings::add);

    private int otherNodes;

    /** How wrong the known clocks are, that of this node first. */
    private List<Long> errors = List.of(0L);

    private WallClocks clocks() {
        return new WallClocks(
                Instant.ofEpochSecond(0, wallNanos + errors.get(0)),
                errors.stream().skip(1).map(error -> wallNanos + error).toList(),
                otherNodes);
    }

    private void assertStepsAfter(long delay) {
        assertThat(clock.isStepDue()).isFalse();
        passWatched(delay - 1);
        assertThat(clock.isStepDue()).isFalse();
        pass(1);
        assertThat(clock.isStepDue()).isTrue();
        long applied = clock.now();
        clock.end();
        assertThat(clock.isStepDue()).isFalse();
        clock.begin(applied);
        assertThat(clock.now()).isEqualTo(wallNanos);
    }

    private void pass(long passed) {
        wallNanos += passed;
        nanos += passed;
    }

    /** Time passes while the clock is looked at once a second, as a leader does. */
    private void passWatched(long passed) {
        for (long left = passed; left > 0; left -= SECOND) {
            pass(Math.min(left, SECOND));
            clock.now();
        }
    }

    @Test
    void shouldBeTheWallClockWhileThatRunsEvenly() {
        clock.begin(0);
        pass(1);
        assertThat(clock.now()).isEqualTo(START + 1);
        pass(30 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 1 + 30 * SECOND);
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldFollowAWallClockThatIsCorrectedGently() {
        clock.begin(0);
        for (int i = 0; i < 100; i++) {
            pass(SECOND);
            wallNanos += SECOND / 2000;
            assertThat(clock.now()).isEqualTo(wallNanos);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldNotJumpAYearForwardWithTheWallClock() {
        clock.begin(START);
        wallNanos += YEAR;
        assertThat(clock.now()).isEqualTo(START);
        pass(30 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 33 * SECOND);
        assertThat(clock.isStepDue()).isFalse();
        assertThat(clock.status().logOffsetNanos()).isEqualTo(3 * SECOND - YEAR);
        assertThat(clock.status().warning()).contains("31535997 s behind the wall clock");
        wallNanos -= YEAR; // corrected
        passWatched(33 * SECOND);
        assertThat(clock.now()).isEqualTo(wallNanos).isEqualTo(START + 63 * SECOND);
        assertThat(clock.status()).isEqualTo(LogClock.Status.OK);
    }

    @Test
    void shouldRunOnWhenTheWallClockGoesBackAnHourUntilTheyAgree() {
        clock.begin(START);
        wallNanos -= HOUR;
        assertThat(clock.now()).isEqualTo(START);
        passWatched(30 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 27 * SECOND);
        passWatched(10 * HOUR - 31 * SECOND);
        assertThat(clock.now()).isGreaterThan(wallNanos);
        passWatched(SECOND);
        assertThat(clock.now()).isEqualTo(wallNanos);
        passWatched(HOUR);
        assertThat(clock.now()).isEqualTo(wallNanos);
    }

    @Test
    void shouldNeverGoBackNorLeaveTheBoundWhateverTheWallClockDoes() {
        for (long seed = 1; seed <= 20; seed++) {
            LogClock tossed = new LogClock(this::clocks, () -> nanos, warnings::add);
            SplittableRandom random = new SplittableRandom(seed);
            tossed.begin(START);
            long before = tossed.now();
            for (int i = 0; i < 1000; i++) {
                long passed = random.nextInt(5) == 0 ? 0 : random.nextLong(HOUR);
                nanos += passed;
                wallNanos = random.nextInt(3) == 0 ? random.nextLong(Long.MAX_VALUE) : wallNanos + passed;
                long now = tossed.now();
                assertThat(now - before)
                        .as("in %d ns, seed %d, step %d", passed, seed, i)
                        .isBetween(passed - passed / 10, passed + passed / 10);
                before = now;
            }
        }
    }

    @Test
    void shouldBeginAtTheWallClockAfterANightWithoutAWord() {
        clock.begin(START - 8 * HOUR);
        assertThat(clock.now()).isEqualTo(START);
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldBeginWithAStepBackAndWarnForAWhile() {
        clock.begin(START + YEAR);
        assertThat(clock.now()).isEqualTo(START);
        assertThat(clock.status().warning()).contains("set back by 31536000 s");
        pass(LogClock.WARNING_NANOS);
        assertThat(clock.status()).isEqualTo(LogClock.Status.OK);
    }

    @Test
    void shouldSlewInsteadOfASmallStepBack() {
        clock.begin(START + 10 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 10 * SECOND);
        passWatched(100 * SECOND);
        assertThat(clock.now()).isEqualTo(wallNanos);
    }

    @Test
    void shouldAskForANewTermWhenTheWallClockStaysElsewhere() {
        clock.begin(START);
        wallNanos += YEAR;
        assertStepsAfter(LogClock.FORWARD_STEP_DELAY_NANOS);
        wallNanos -= 2 * YEAR;
        assertStepsAfter(LogClock.STEP_DELAY_NANOS);
        wallNanos += YEAR;
        assertStepsAfter(LogClock.STEP_DELAY_NANOS);
    }

    @Test
    void shouldNotStepBeforeAMajorityOfTheClocksIsKnown() {
        otherNodes = 2;
        errors = List.of(YEAR);
        clock.begin(START - HOUR);
        passWatched(HOUR);
        assertThat(clock.now()).isEqualTo(START);
        errors = List.of(YEAR, 0L);
        assertStepsAfter(LogClock.STEP_DELAY_NANOS);
        assertThat(clock.status().warning()).contains("differ by 31536000 s, and no majority agrees");
        errors = List.of(YEAR, 0L, 0L);
        assertThat(clock.status().nodeOffsetNanos()).isEqualTo(YEAR);
        assertThat(clock.status().warning()).contains("this node is 31536000 s ahead of");
    }

    @Test
    void shouldIgnoreEachMinorityOfWrongClocksAlsoWhileAnotherMinorityIsDown() {
        for (otherNodes = 2; otherNodes <= 4; otherNodes++) {
            checkClocksThatBeginWith(List.of());
        }
    }

    @Test
    void shouldNotAdoptAClockThatIsFarAheadBecauseTheLogIsALittleAhead() {
        otherNodes = 2;
        errors = List.of(YEAR, 0L);
        clock.begin(START + HOUR);
        assertThat(clock.now()).isEqualTo(START + HOUR);
    }

    private void checkClocksThatBeginWith(List<Long> known) {
        if (known.size() > otherNodes + 1
                || known.stream().filter(error -> error != 0).count() > otherNodes / 2) {
            return;
        }
        if (known.size() > (otherNodes + 1) / 2) {
            errors = known;
            LogClock restarted = new LogClock(this::clocks, () -> nanos, warnings::add);
            restarted.begin(wallNanos - HOUR);
            pass(HOUR);
            assertThat(restarted.now()).as("%s of %d", known, otherNodes + 1).isEqualTo(wallNanos);
        }
        for (long next : List.of(-YEAR, 0L, YEAR)) {
            checkClocksThatBeginWith(
                    Stream.concat(known.stream(), Stream.of(next)).toList());
        }
    }

    @Test
    void shouldUseItsWallClockAndWarnWhenItTakesOverFromALeaderWithAnotherTime() {
        clock.observe(START - YEAR, true);
        pass(30 * SECOND);
        clock.begin(START - YEAR);
        assertThat(clock.now()).isEqualTo(START + 30 * SECOND);
        assertThat(warnings).singleElement().asString().contains("set forward by 31536000 s");
    }

    @Test
    void shouldTakeOverQuietlyAfterALongSilence() {
        clock.observe(START - SECOND, true); // the clocks of the nodes differ a little
        pass(8 * HOUR);
        clock.begin(START - SECOND);
        assertThat(clock.now()).isEqualTo(START + 8 * HOUR);
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldBeginATermOnce() {
        clock.begin(START);
        wallNanos += YEAR;
        pass(SECOND);
        clock.begin(START);
        clock.observe(START + 2 * YEAR, true);
        assertThat(clock.now()).isEqualTo(START + 11 * SECOND / 10);
    }

    @Test
    void shouldTakeTheStepInTheNextTermAndSaySoWhenTheWallClockJumpedInTheLast() {
        clock.begin(START);
        wallNanos += HOUR;
        assertThat(clock.now()).isEqualTo(START);
        clock.end();
        warnings.clear();
        pass(SECOND);
        clock.begin(START);
        assertThat(clock.now()).isEqualTo(START + HOUR + SECOND);
        assertThat(warnings).singleElement().asString().contains("set forward by 3600 s");
    }

    @Test
    void shouldTakeAnAbsurdWallClockForTheNextBestTime() {
        LogClock absurd = new LogClock(() -> WallClocks.ofSingleNode(Instant.MAX), () -> nanos, warnings::add);
        absurd.begin(0);
        nanos += SECOND;
        assertThat(absurd.now()).isBetween(4_000_000_000L * SECOND, 4_000_000_002L * SECOND);
        assertThat(WallClocks.ofSingleNode(Instant.MIN).ownNanos()).isZero();
    }
}
