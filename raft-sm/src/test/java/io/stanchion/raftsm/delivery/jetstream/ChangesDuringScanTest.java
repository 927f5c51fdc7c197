package io.stanchion.raftsm.delivery.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.testkit.SeededTest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;

class ChangesDuringScanTest {
    private static final int SCANNED = 200;
    private static final int LISTED = 100;

    @SeededTest
    void shouldUpdateAScanExactlyHoweverManyChangesHappenMeanwhile(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        ChangesDuringScan changes = new ChangesDuringScan(2_000, 0);
        TreeSet<Long> matching =
                new TreeSet<>(LongStream.rangeClosed(1, SCANNED).boxed().toList());
        long last = SCANNED;
        for (int version = 1, end = random.nextInt(30, 2_000); version <= end; version++) {
            matching.add(++last);
            long victim = random.nextLong(2, last);
            List<SequenceRanges> removed =
                    matching.remove(victim) ? List.of(SequenceRanges.of(victim, victim)) : List.of();
            assertThat(changes.tryAdd(new FilteredStreamChange(
                            version, 1, last, false, List.of(SequenceRanges.of(last, last)), removed)))
                    .isTrue();
        }
        PendingMessages found = new PendingMessages();
        found.addAfterSettled(new PendingMessages.Range(1, LISTED, 0, 0, 0));
        MatchWindow window = new MatchWindow(0, 0, null, new MatchListCache(new ScanMemory(8 << 20, 160 << 20)));

        window.install(
                new ScanRequest(1, SubjectFilter.ALL, 1, ScanRequest.Selection.ALL, 0, true, LISTED, List.of()),
                new ScanResult(0, SCANNED, found, LISTED, SCANNED, ScanResult.Verification.NONE),
                changes);

        assertThat(changes.early()).hasSizeLessThan(10);
        assertThat(changes.canUpdate(changes.early().size())).isTrue();
        assertThat(changes.canUpdate(changes.early().size() + 1L)).isFalse();
        assertThat(window.count()).isEqualTo(matching.size());
        assertThat(window.scannedUntil()).isGreaterThan(10);
        assertThat(window.matches().ranges().stream()
                        .flatMapToLong(range -> LongStream.rangeClosed(range.first(), range.last())
                                .filter(range.span()::contains)))
                .containsExactlyElementsOf(matching.headSet(window.scannedUntil(), true));
    }
}
