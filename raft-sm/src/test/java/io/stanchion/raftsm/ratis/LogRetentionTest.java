package io.stanchion.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogRetentionTest {
    private static final long INTERVAL_NANOS = 1000;

    private final AtomicLong nanos = new AtomicLong();
    private boolean isDiskTight;
    private long index = 100;
    private long[] followers = {};
    private long storedBytes;

    private long release(LogRetention retention, OptionalLong checkpoint) {
        return retention.release(checkpoint, () -> followers, storedBytes);
    }

    /** Applies entries of 1000 bytes, and releases the log. One follower is up to date; the others have confirmed these indexes. */
    private long applyAndRelease(LogRetention retention, int entries, OptionalLong checkpoint, long... lagging) {
        for (int i = 0; i < entries; i++) {
            retention.applied(++index, 1000);
        }
        followers =
                LongStream.concat(LongStream.of(index), LongStream.of(lagging)).toArray();
        return release(retention, checkpoint);
    }

    private LogRetention retention(long bytesMax, int entriesMax) {
        return new LogRetention(
                new LogBudget(bytesMax, entriesMax, INTERVAL_NANOS), nanos::get, () -> isDiskTight, index);
    }

    /** Applies entries of this size, and returns how many it took until a snapshot was asked for. */
    private int applyUntilAsked(LogRetention retention, int entryBytes) {
        int count = 0;
        do {
            retention.applied(++index, entryBytes);
            count++;
        } while (!retention.tryRequestSnapshot());
        return count;
    }

    @Test
    void shouldAskAfterAQuarterOfTheBytesAndAgainIfNothingComesOfIt() {
        LogRetention retention = retention(4_000_000, 1_000_000);
        assertThat(applyUntilAsked(retention, 1000)).isEqualTo(1000);
        assertThat(applyUntilAsked(retention, 1000)).isEqualTo(1000);
        retention.applied(++index, 500_000);
        retention.snapshotTaken();
        assertThat(applyUntilAsked(retention, 1000)).isEqualTo(1000);
    }

    @Test
    void shouldAskAfterManySmallEntriesAndAfterALongTime() {
        LogRetention retention = retention(4_000_000, 1000);
        assertThat(applyUntilAsked(retention, 10)).isEqualTo(500);

        retention.snapshotTaken();
        nanos.addAndGet(INTERVAL_NANOS);
        assertThat(retention.tryRequestSnapshot()).as("nothing was applied").isFalse();
        assertThat(applyUntilAsked(retention, 10)).isEqualTo(1);
    }

    @Test
    void shouldKeepAQuarterOfTheBytesBehindASnapshot() {
        LogRetention retention = retention(4_000_000, 1_000_000);
        for (int i = 0; i < 5000; i++) {
            retention.applied(++index, 1000);
        }
        assertThat(release(retention, OptionalLong.empty())).isBetween(index - 1020, index - 1000);
    }

    @Test
    void shouldKeepNoMoreEntriesThanAllowedHoweverSmall() {
        LogRetention retention = retention(4_000_000, 1000);
        for (int i = 0; i < 5000; i++) {
            retention.applied(++index, 1);
        }
        assertThat(release(retention, OptionalLong.empty())).isBetween(index - 1005, index - 1000);
    }

    @Test
    void shouldKeepTheLogBehindAnOpenCheckpointButNotForEver() {
        LogRetention retention = retention(4_000_000, 1_000_000);
        for (int i = 0; i < 1500; i++) {
            retention.applied(++index, 1000);
        }
        OptionalLong checkpoint = OptionalLong.of(index - 1200);
        assertThat(release(retention, checkpoint)).isBetween(index - 1220, index - 1200);

        for (int i = 0; i < 3000; i++) {
            retention.applied(++index, 1000);
        }
        assertThat(release(retention, checkpoint)).as("half of the bytes").isBetween(index - 2020, index - 2000);
    }

    @Test
    void shouldKeepAsMuchLogAsTheDatabaseHoldsForItsCopyWhileTheDiskHasRoom() {
        LogRetention retention = retention(4_000_000, 1_000_000);
        storedBytes = 20_000_000;
        OptionalLong checkpoint = OptionalLong.of(index);
        assertThat(applyAndRelease(retention, 15_000, checkpoint, 0)).isEqualTo(checkpoint.getAsLong());
        assertThat(applyAndRelease(retention, 15_000, checkpoint, 0)).isBetween(index - 20_020, index - 20_000);

        isDiskTight = true;
        assertThat(release(retention, checkpoint)).isBetween(index - 1020, index - 1000);
    }

    @Test
    void shouldKeepNoMoreThanTenTimesTheEntriesForACopy() {
        LogRetention retention = retention(4_000_000, 1000);
        storedBytes = Long.MAX_VALUE;
        assertThat(applyAndRelease(retention, 15_000, OptionalLong.of(index), 0))
                .isBetween(index - 10_005, index - 10_000);
    }

    @Test
    void shouldKeepTheLogUntilARebuiltFollowerHasCaughtUpThoughAnotherOneIsDown() {
        LogRetention retention = retention(4_000_000, 1_000_000);
        storedBytes = 100_000_000;
        OptionalLong closed = OptionalLong.empty();
        assertThat(applyAndRelease(retention, 10_000, OptionalLong.of(100), 0, 0))
                .isEqualTo(100);
        nanos.addAndGet(LogRetentionLease.PATIENCE_NANOS);
        assertThat(applyAndRelease(retention, 1000, closed, 0, 0))
                .as("it installs")
                .isEqualTo(100);
        for (long confirmed = 3000; confirmed <= 9000; confirmed += 3000) {
            nanos.addAndGet(LogRetentionLease.PATIENCE_NANOS);
            assertThat(applyAndRelease(retention, 1000, closed, confirmed, 0)).isBetween(confirmed - 20, confirmed);
        }

        long caughtUp = index;
        applyAndRelease(retention, 0, closed, caughtUp, 0);
        assertThat(applyAndRelease(retention, 5000, closed, caughtUp + 1, 0))
                .as("from now on it is a follower like any other")
                .isBetween(index - 1020, index - 1000);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3000})
    void shouldStopWaitingForARebuiltFollowerThatMakesNoProgress(long confirmed) {
        LogRetention retention = retention(4_000_000, 1_000_000);
        storedBytes = 100_000_000;
        applyAndRelease(retention, 10_000, OptionalLong.of(100), 0);
        assertThat(applyAndRelease(retention, 1000, OptionalLong.empty(), confirmed))
                .isLessThanOrEqualTo(3000);

        nanos.addAndGet(LogRetentionLease.PATIENCE_NANOS);
        assertThat(applyAndRelease(retention, 1000, OptionalLong.empty(), confirmed))
                .isBetween(index - 1020, index - 1000);
    }

    @Test
    void shouldAskSoonerAndKeepLessWhileTheDiskIsTight() {
        LogRetention retention = retention(16_000_000, 1_000_000);
        for (int i = 0; i < 10_000; i++) {
            retention.applied(++index, 1000);
        }
        assertThat(release(retention, OptionalLong.empty())).as("a quarter").isBetween(index - 4100, index - 4000);

        isDiskTight = true;
        assertThat(release(retention, OptionalLong.of(index - 3000)))
                .as("what a node needs that copies a checkpoint")
                .isBetween(index - 3100, index - 3000);
        assertThat(release(retention, OptionalLong.empty())).as("a sixteenth").isBetween(index - 1100, index - 1000);

        retention.snapshotTaken();
        assertThat(applyUntilAsked(retention, 1000)).isEqualTo(1000);
    }

    @Test
    void shouldTakeAQuarterOfASmallDiskAtMostAndHaveSmallFilesThere() {
        LogBudget budget = LogBudget.defaults();
        assertThat(budget.onDisk(100L << 30)).isEqualTo(budget);
        assertThat(budget.segmentBytes()).isEqualTo(8 << 20);

        LogBudget small = budget.onDisk(320 << 20);
        assertThat(small.bytesMax()).isEqualTo(80 << 20);
        assertThat(small.segmentBytes()).isEqualTo(5 << 20);
        assertThat(budget.onDisk(1).bytesMax()).isEqualTo(16 << 20);
    }

    @Test
    void shouldFlushAfterSomeThousandEntriesThoughNoSnapshotIsDue() {
        LogRetention retention = retention(Long.MAX_VALUE, Integer.MAX_VALUE);
        int flushes = 0;
        for (int i = 0; i < 12_000; i++) {
            retention.applied(++index, 1);
            flushes += retention.tryFlush() ? 1 : 0;
        }
        assertThat(flushes).isEqualTo(2);
    }

    @Test
    void shouldKeepASmallLogWhereNobodyElseReadsIt() {
        LogBudget standalone = LogBudget.defaults().withoutFollowers();
        assertThat(standalone.bytesMax()).isEqualTo(256 << 20);
        assertThat(standalone.entriesMax()).isEqualTo(20_000);

        LogBudget small = new LogBudget(16 << 20, 1000, INTERVAL_NANOS);
        assertThat(small.withoutFollowers().bytesMax()).isEqualTo(small.bytesMax());
        assertThat(small.withoutFollowers().entriesMax()).isEqualTo(small.entriesMax());
    }

    @Test
    void shouldKeepNothingBehindASnapshotWhereNobodyElseReadsIt() {
        LogBudget standalone = new LogBudget(4_000_000, 1_000_000, INTERVAL_NANOS).withoutFollowers();
        LogRetention retention = new LogRetention(standalone, nanos::get, () -> isDiskTight, index);
        for (int i = 0; i < 1000; i++) {
            retention.applied(++index, 1000);
        }
        assertThat(release(retention, OptionalLong.empty())).isBetween(index - 20, index);
    }

    @Test
    void shouldNeverGoBackNorBeyondWhatWasApplied() {
        LogRetention retention = retention(4000, 0);
        assertThat(release(retention, OptionalLong.empty())).isEqualTo(100);
        long released = 100;
        for (int i = 0; i < 100; i++) {
            retention.applied(++index, 100);
            long next = release(retention, i % 3 == 0 ? OptionalLong.of(index - 50) : OptionalLong.empty());
            assertThat(next).isBetween(released, index);
            released = next;
        }
    }
}
