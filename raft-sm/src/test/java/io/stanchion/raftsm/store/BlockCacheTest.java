package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BlockCacheTest {
    private static final long EIGHT_BLOCKS = 8 * (64 << 10);

    private final BlockCache cache = new BlockCache(EIGHT_BLOCKS);

    @Test
    void shouldKeepTheBlocksOfOneAccountWhileAnotherReadsMuch() {
        add("quiet", 1);
        LongStream.rangeClosed(2, 100).forEach(sequence -> add("busy", sequence));

        assertThat(cached()).containsExactly(1L, 94L, 95L, 96L, 97L, 98L, 99L, 100L);
        assertThat(cache.bytes()).isEqualTo(EIGHT_BLOCKS);
    }

    @Test
    void shouldEvictTheLeastRecentlyUsedBlock() {
        LongStream.rangeClosed(1, 8).forEach(sequence -> add("first", sequence));
        assertThat(cache.at(1, 1)).isNotNull();
        add("second", 9);

        assertThat(cached()).containsExactly(1L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    }

    @Test
    void shouldShowMissingRunsAsHoles() {
        PutRun first = Runs.of(1, 1, 2, 7);
        PutRun second = Runs.of(1, 6, 3, 7);
        var entry = new BlockCache.Entry(block(1, 8), List.of(first, second), List.of(), "", "");

        assertThat(LongStream.of(1, 2, 4, 6, 8).mapToObj(entry::at))
                .containsExactly(first, first, RunStore.hole(1, 4, 6), second, second);
    }

    private static ObjectBlock block(long first, long last) {
        return new ObjectBlock(ObjectId.NONE, 1, first, last, 0, 0, 0);
    }

    private void add(String account, long sequence) {
        cache.add(new BlockCache.Entry(
                block(sequence, sequence), List.of(Runs.of(1, sequence, 1, 7)), List.of(), account, ""));
    }

    private LongStream cached() {
        return LongStream.rangeClosed(1, 100).filter(sequence -> cache.has(block(sequence, sequence)));
    }
}
