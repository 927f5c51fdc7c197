package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cluster.TransfereeSelector.Candidate;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.DurationMeter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class SlowLeaderDetectorTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long SLOW = SlowLeaderDetector.SYNC_MICROS_MIN * 4;
    private static final long FAST = 2_000;

    private final SlowLeaderDetector slowLeaderDetector = new SlowLeaderDetector();
    private long now;

    @Test
    void shouldHandOverToAFollowerWhoseDiskIsMuchFasterForAWhile() {
        List<Candidate> followers = List.of(follower("b", 1_000, SLOW), follower("c", 1_000, FAST));
        for (int i = 1; i < SlowLeaderDetector.POLLS_MIN; i++) {
            assertThat(look(syncing(SLOW), followers)).isEmpty();
        }
        assertThat(look(syncing(SLOW), followers)).hasValueSatisfying(decision -> {
            assertThat(decision.transferee()).isEqualTo("c");
            assertThat(decision.reason()).isEqualTo("an fsync takes 160 ms here and 2 ms at node c");
        });
    }

    @Test
    void shouldStayIfItsDiskIsAsSlowAsThoseOfTheOthers() {
        List<Candidate> followers = List.of(follower("b", 1_000, SLOW / 4), follower("c", 1_000, SLOW));
        assertNeverYields(syncing(SLOW), followers);
    }

    @Test
    void shouldStayIfItIsManyTimesSlowerAndStillFast() {
        assertNeverYields(syncing(SlowLeaderDetector.SYNC_MICROS_MIN - 1), List.of(follower("b", 1_000, 100)));
    }

    @Test
    void shouldStayIfABadMomentPasses() {
        List<Candidate> followers = List.of(follower("b", 1_000, FAST));
        for (int round = 0; round < 10; round++) {
            for (int i = 1; i < SlowLeaderDetector.POLLS_MIN; i++) {
                assertThat(look(syncing(SLOW), followers)).isEmpty();
            }
            assertThat(look(syncing(FAST), followers)).isEmpty();
        }
    }

    @Test
    void shouldStayIfNobodyCanTakeOver() {
        NodeStats fast = new NodeStats(60_000, FAST, 10, false, false);
        assertNeverYields(
                syncing(SLOW),
                List.of(
                        new Candidate("b", 1_000, RaftNode.SILENT_MILLIS + 1, fast),
                        new Candidate("c", 1_000, 5, new NodeStats(60_000, FAST, 10, true, false)),
                        new Candidate("d", 1_000, 5, NodeStats.UNKNOWN),
                        new Candidate("e", 1_000, 5, new NodeStats(60_000, FAST, 10, false, true))));
    }

    @Test
    void shouldStayIfTheFastOneLacksMuchOfTheLog() {
        assertNeverYields(syncing(SLOW), List.of(follower("b", 5_000, SLOW), follower("c", 1_000, FAST)));
    }

    /** No fsync ends, so that nothing is measured, here and soon at the followers too. */
    @Test
    void shouldHandOverWhenItsDiskDoesNotAnswer() {
        DurationMeter meter = new DurationMeter(() -> now);
        MovingAverage syncs = new MovingAverage(() -> meter);
        LongSupplier unended = meter.begin();
        assertThat(syncs.sampleMicros()).isZero();
        List<Candidate> followers = List.of(follower("b", 1_000, 0));
        Optional<SlowLeaderDetector.Decision> verdict = Optional.empty();
        for (int i = 0; i < SlowLeaderDetector.POLLS_MIN; i++) {
            assertThat(verdict).isEmpty();
            now += SECOND;
            verdict = slowLeaderDetector.poll(now, syncing(syncs.sampleMicros()), followers, 1);
        }
        assertThat(verdict).hasValueSatisfying(given -> {
            assertThat(given.transferee()).isEqualTo("b");
            assertThat(given.reason()).isEqualTo("an fsync takes 4000 ms here, and node b waits");
        });
        assertThat(unended.getAsLong()).isEqualTo(SlowLeaderDetector.POLLS_MIN * SECOND);
        assertThat(meter.runningNanos()).isZero();
    }

    @Test
    void shouldStayIfTheDisksOfTheOthersDoNotAnswerEither() {
        assertNeverYields(syncing(10_000_000), List.of(follower("b", 1_000, 9_000_000)));
    }

    @Test
    void shouldHandOverIfApplyingEntriesIsSlow() {
        NodeStats own = new NodeStats(60_000, FAST, SlowLeaderDetector.APPLY_MICROS_MIN, false, false);
        Optional<SlowLeaderDetector.Decision> verdict = Optional.empty();
        for (int i = 0; i < SlowLeaderDetector.POLLS_MIN; i++) {
            verdict = look(own, List.of(follower("b", 1_000, FAST)));
        }
        assertThat(verdict)
                .hasValueSatisfying(given -> assertThat(given.reason()).startsWith("applying an entry"));
    }

    @Test
    void shouldNotHandOverAgainWithinAMinute() {
        List<Candidate> followers = List.of(follower("b", 1_000, FAST));
        int verdicts = 0;
        for (int i = 0; i < 59 + SlowLeaderDetector.POLLS_MIN; i++) {
            verdicts += look(syncing(SLOW), followers).isPresent() ? 1 : 0;
        }
        assertThat(verdicts).isEqualTo(1);
        now += SlowLeaderDetector.TRANSFER_INTERVAL_NANOS;
        assertThat(look(syncing(SLOW), followers)).isPresent();
    }

    @Test
    void shouldWatchForLongerWhileElectionsBackOff() {
        List<Candidate> followers = List.of(follower("b", 1_000, FAST));
        for (int i = 1; i < 4 * SlowLeaderDetector.POLLS_MIN; i++) {
            assertThat(slowLeaderDetector.poll(now, syncing(SLOW), followers, 4))
                    .isEmpty();
        }
        assertThat(slowLeaderDetector.poll(now, syncing(SLOW), followers, 4)).isPresent();
    }

    private void assertNeverYields(NodeStats own, List<Candidate> followers) {
        for (int i = 0; i < 100; i++) {
            assertThat(look(own, followers)).isEmpty();
        }
    }

    private Optional<SlowLeaderDetector.Decision> look(NodeStats own, List<Candidate> followers) {
        now += SECOND;
        return slowLeaderDetector.poll(now, own, followers, 1);
    }

    private static NodeStats syncing(long micros) {
        return new NodeStats(60_000, micros, 10, false, false);
    }

    private static Candidate follower(String id, long matchIndex, long syncMicros) {
        return new Candidate(id, matchIndex, 5, new NodeStats(60_000, syncMicros, 10, false, false));
    }
}
