package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LowestSequencesTest {
    @Test
    void shouldKeepAllSequencesUpToTheOneThatItNames() {
        LowestSequences lowest = new LowestSequences(8, 100);

        LongStream.range(1, 101).map(i -> i * 37 % 101).forEach(lowest::add);

        assertThat(lowest.toSortedArray())
                .hasSizeBetween(4, 8)
                .containsExactly(
                        LongStream.rangeClosed(1, lowest.completeUntil()).toArray());
    }
}
