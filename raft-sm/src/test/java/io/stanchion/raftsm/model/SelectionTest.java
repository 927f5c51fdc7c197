package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SelectionTest {
    @Test
    void shouldCountAllMessagesAndListThoseUpToTheOneThatItNames() {
        long prime = 1_299_709;
        Selection selection = new Selection(1, 11, prime);
        LongStream.range(1, prime).map(i -> i * 37 % prime).forEach(selection::add);
        assertThat(selection.count()).isEqualTo(prime - 11);
        assertThat(selection.toSortedArray())
                .hasSizeBetween(1 << 19, 1 << 20)
                .isEqualTo(LongStream.rangeClosed(1, selection.listedUntil()).toArray());
    }
}
