package io.stanchion.raftsm.model.row;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexStore.Entry;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SparseKeyRangeCacheTest {
    private static final int KEYS = 2_000;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldFindTheRowsThatExistWhileRowsComeAndGo(long seed) {
        Random random = new Random(seed);
        WriteBuffer stored = new WriteBuffer(IndexStore.EMPTY);
        WriteBuffer rows = new WriteBuffer(stored);
        NavigableSet<IndexKey> existing = new TreeSet<>();
        for (int i = 0; i < KEYS; i++) {
            stored.put(IndexKey.startOf(i), ByteString.EMPTY);
            if (random.nextInt(100) == 0) {
                existing.add(IndexKey.startOf(i));
            } else {
                (random.nextBoolean() ? stored : rows).delete(IndexKey.startOf(i));
            }
        }
        SparseKeyRangeCache sparse = new SparseKeyRangeCache();
        for (int step = 0; step < 2_000; step++) {
            sparse = step % 100 == 0 ? new SparseKeyRangeCache() : sparse;
            IndexKey key = IndexKey.startOf(random.nextInt(KEYS));
            IndexKey next = existing.ceiling(key);
            if (next != null && existing.size() > 20) {
                existing.remove(next);
                rows.delete(next);
                sparse.onRemoved(next);
            } else if (existing.add(key)) {
                rows.add(key, ByteString.EMPTY);
                sparse.onAdded(key);
            }
            long from = random.nextInt(KEYS);
            KeyRange range = new KeyRange(
                    IndexKey.startOf(from),
                    IndexKey.startOf(from + random.nextInt(500)),
                    random.nextBoolean() ? Order.ASCENDING : Order.DESCENDING);
            int max = 1 + random.nextInt(4);

            assertThat(sparse.scan(rows, range, max))
                    .isEqualTo(range.select(existing).stream()
                            .limit(max)
                            .map(each -> new Entry(each, ByteString.EMPTY))
                            .toList());
        }
    }
}
