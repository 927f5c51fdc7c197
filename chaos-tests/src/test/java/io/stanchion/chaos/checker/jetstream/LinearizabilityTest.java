package io.stanchion.chaos.checker.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.testkit.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
    private static final long UNKNOWN = Event.NONE;
    private static final long ANY = Event.NONE;
    private static final int REVISION_MAX = 3;

    private final HistoryFixture history = new HistoryFixture();

    @Test
    void shouldLetReadsDuringAWriteSeeTheOldAndThenTheNewValue() {
        history.put(1, 9, 1, 4);
        history.get(2, 3, 0, 0);
        history.get(4, 7, 1, 4);
        history.get(5, 8, 0, 0);

        assertLinearizable();
    }

    @Test
    void shouldFindAReadThatMissesACompletedWrite() {
        history.put(1, 2, 1, 1);
        history.get(3, 4, 0, 0);

        assertFound("a read of revision 0 began after a client had seen revision 1");
    }

    @Test
    void shouldFindAReadThatGoesBackDuringAWriteWithUnknownOutcome() {
        history.put(1, 2, 1, 1);
        history.put(3, 4, 2, UNKNOWN);
        history.get(5, 6, 2, 7);
        history.get(7, 8, 1, 1);

        assertFound("a read of revision 1 began after a client had seen revision 7");
    }

    @Test
    void shouldFindAReadOfAWriteThatHadNotBegun() {
        history.get(1, 2, 1, 1);
        history.put(3, 4, 1, 1);

        assertFound("the write of revision 1 began after");
    }

    @Test
    void shouldLetAWriteWithUnknownOutcomeTakeEffectLateOrNever() {
        history.put(1, 2, 1, UNKNOWN);
        history.put(1, 2, 2, UNKNOWN);
        history.put(3, 4, 3, 1);
        history.get(5, 6, 3, 1);
        history.get(7, 8, 1, 2);

        assertLinearizable();
    }

    @Test
    void shouldFindAWriteThatTookEffectTwice() {
        history.put(1, 2, 1, 1);
        history.get(3, 4, 1, 2);

        assertFound("one write has the revisions 1 and 2");
    }

    @Test
    void shouldFindARevisionWithTwoValues() {
        history.put(1, 2, 1, 1);
        history.put(3, 4, 2, 1);

        assertFound("revision 1 has two values");
    }

    @Test
    void shouldFindTwoWinnersOfACompareAndSet() {
        history.write(1, 4, 1, 0, Phase.OK, 1);
        history.write(2, 3, 2, 0, Phase.OK, 2);

        assertFound("expected revision 0, but replaced 1 with 2");
    }

    @Test
    void shouldFindTheValueOfARefusedCompareAndSet() {
        history.put(1, 2, 1, 1);
        history.write(3, 4, 2, 0, Phase.FAIL, 1);
        history.get(5, 6, 2, 2);

        assertFound("revision 2 has a value that was refused or never written");
    }

    @Test
    void shouldExplainEachRevisionInARefusalByAWriteWithUnknownOutcomeOfItsOwn() {
        history.put(1, 2, 1, UNKNOWN);
        history.write(3, 4, 2, 0, Phase.FAIL, 5);
        assertLinearizable();

        history.write(5, 6, 3, 0, Phase.FAIL, 6);
        assertFound("no write can have made revision 5");

        history.write(4.5, 9, 4, 5, Phase.INFO, UNKNOWN);
        assertLinearizable();
    }

    @Test
    void shouldTakeAWatchForAReadThatMayBeOld() {
        history.put(1, 2, 1, 1);
        history.put(3, 4, 2, UNKNOWN);
        history.get(5, 6, 2, 2);
        history.watch(7, "watch", 1, 1);
        assertLinearizable();

        history.put(8, 9, 3, UNKNOWN);
        history.watch(10, "watch", 3, 3);
        history.get(11, 12, 2, 2);
        assertFound("a read of revision 2 began after a client had seen revision 3");
    }

    /** An operation of a random history. The value of a write is its index. */
    private record Step(int from, int to, boolean isGet, long value, long expected, Phase outcome, long revision) {
        boolean isUnknown() {
            return outcome == Phase.INFO;
        }
    }

    @SeededTest
    void shouldAgreeWithAnExhaustiveSearch(long seed) {
        Random random = new Random(seed);
        int valid = 0;
        for (int i = 0; i < 2_000; i++) {
            List<Step> steps = randomSteps(random);
            HistoryFixture small = new HistoryFixture();
            for (Step step : steps) {
                if (step.isGet) {
                    small.get(step.from, step.to, step.value, step.revision);
                } else {
                    small.write(step.from, step.to, step.value, step.expected, step.outcome, step.revision);
                }
            }
            boolean isValid = search(steps, 0, 0);
            assertThat(small.checkedBy(new Linearizability()).isEmpty())
                    .as("%s", steps)
                    .isEqualTo(isValid);
            valid += isValid ? 1 : 0;
        }
        assertThat(valid).isBetween(100, 1_900);
    }

    private static List<Step> randomSteps(Random random) {
        List<Step> steps = new ArrayList<>();
        List<Long> named = new ArrayList<>(List.of(0L));
        int count = random.nextInt(2, 6);
        for (int value = 0; value < count; value++) {
            int from = random.nextInt(6);
            int to = from + random.nextInt(1, 5);
            long expected = named.get(random.nextInt(named.size()));
            long revision = random.nextInt(REVISION_MAX + 1);
            Step step = switch (random.nextInt(7)) {
                case 0 -> new Step(from, to, true, random.nextInt(count), ANY, Phase.OK, revision);
                case 1 -> new Step(from, to, false, value, ANY, Phase.OK, Math.max(1, revision));
                case 2 -> new Step(from, to, false, value, expected, Phase.OK, Math.max(1, revision));
                case 3 -> new Step(from, to, false, value, expected, Phase.FAIL, revision);
                case 4 -> new Step(from, to, false, value, expected, Phase.INFO, UNKNOWN);
                default -> new Step(from, to, false, value, ANY, Phase.INFO, UNKNOWN);
            };
            steps.add(step);
            named.add(Math.max(0, step.revision));
        }
        return steps;
    }

    /** Tries every order of the remaining steps, and every revision for those with an unknown outcome. */
    private static boolean search(List<Step> left, long value, long revision) {
        if (left.stream().allMatch(Step::isUnknown)) {
            return true;
        }
        for (Step step : left) {
            List<Step> rest = new ArrayList<>(left);
            rest.remove(step);
            if (rest.stream().noneMatch(other -> !other.isUnknown() && other.to < step.from)
                    && searchAfter(step, rest, value, revision)) {
                return true;
            }
        }
        return false;
    }

    private static boolean searchAfter(Step step, List<Step> rest, long value, long revision) {
        if (step.isGet || step.outcome == Phase.FAIL) {
            boolean fits = step.isGet ? revision == 0 || step.value == value : step.expected != revision;
            return fits && step.revision == revision && search(rest, value, revision);
        }
        return (step.expected == ANY || step.expected == revision)
                && LongStream.rangeClosed(revision + 1, REVISION_MAX)
                        .filter(next -> step.isUnknown() || next == step.revision)
                        .anyMatch(next -> search(rest, step.value, next));
    }

    private void assertLinearizable() {
        assertThat(history.checkedBy(new Linearizability())).isEmpty();
    }

    private void assertFound(String what) {
        assertThat(history.checkedBy(new Linearizability())).anyMatch(finding -> finding.contains(what));
    }
}
