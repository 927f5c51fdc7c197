package io.stanchion.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardTest {
    private static final int WEIGHT_MAX = 9;
    private static final List<Integer> ITEMS = IntStream.range(0, 30).boxed().toList();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 7, 40})
    void shouldPutEachItemIntoOneShardAndBalanceTheWeights(int count) {
        List<List<Integer>> shards = IntStream.rangeClosed(1, count)
                .mapToObj(number -> Shard.parse(number + "/" + count).select(ITEMS, ShardTest::weightOf))
                .toList();

        assertThat(shards.stream().flatMap(List::stream)).containsExactlyInAnyOrderElementsOf(ITEMS);
        IntSummaryStatistics loads = shards.stream()
                .mapToInt(shard -> shard.stream().mapToInt(ShardTest::weightOf).sum())
                .summaryStatistics();
        assertThat(loads.getMax() - loads.getMin()).isLessThanOrEqualTo(count < 5 ? 1 : WEIGHT_MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/4", "5/4", "2", "", "a/b"})
    void shouldRefuseATextThatNamesNoShard(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Shard.parse(text)).withMessageContaining("no shard");
    }

    private static int weightOf(int item) {
        return 1 + item % WEIGHT_MAX;
    }
}
