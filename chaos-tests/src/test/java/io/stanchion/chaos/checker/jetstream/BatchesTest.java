package io.stanchion.chaos.checker.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Phase;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchesTest {
    @ParameterizedTest
    @CsvSource({
        "ATOMIC_BATCH, OK, 5 6 7, true",
        "ATOMIC_BATCH, OK, 4 6 7, false",
        "ATOMIC_BATCH, OK, 0 0 0, false",
        "ATOMIC_BATCH, INFO, 0 0 0, true",
        "ATOMIC_BATCH, INFO, 5 6 0, false",
        "ATOMIC_BATCH, FAIL, 5 6 7, false",
        "FAST_BATCH, OK, 2 4 7, true",
        "FAST_BATCH, OK, 4 2 7, false",
        "FAST_BATCH, OK, 4 7 0, false",
        "FAST_BATCH, INFO, 2 4 0, true",
        "FAST_BATCH, INFO, 2 0 7, false"
    })
    void shouldJudgeWhereTheMessagesOfABatchAreStored(Action kind, Phase outcome, String sequences, boolean isValid) {
        HistoryFixture history = new HistoryFixture();
        history.request(
                1,
                2,
                kind,
                UnaryOperator.identity(),
                outcome,
                event -> event.atSequence(7).withNote("3"));
        Operation batch = new Operation(history.events.get(0), history.events.get(1));

        assertThat(Batches.isValid(
                        batch,
                        Stream.of(sequences.split(" ")).map(Long::valueOf).toList()))
                .isEqualTo(isValid);
    }
}
