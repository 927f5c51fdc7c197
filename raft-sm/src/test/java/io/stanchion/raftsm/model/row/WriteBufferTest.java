package io.stanchion.raftsm.model.row;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.stanchion.raftsm.model.row.IndexStore.Entry;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteBufferTest {
    private static final int KEYS = 1_500;
    private static final IndexSpace SPACE = new IndexSpace(2);

    private static IndexKey key(long number) {
        return IndexKey.of(SPACE, 'k', number);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepTheRowsOfEachCopyWhileTheBufferChanges(long seed) {
        Random random = new Random(seed);
        TreeMap<IndexKey, ByteString> expected = new TreeMap<>();
        WriteBuffer stored = new WriteBuffer(IndexStore.EMPTY);
        random.ints(KEYS / 2, 0, KEYS).forEach(number -> expected.put(key(number), ByteString.EMPTY));
        expected.forEach(stored::put);
        WriteBuffer buffer = new WriteBuffer(stored);
        List<Runnable> checksOfCopies = new ArrayList<>();
        for (int step = 0; step < 4 * KEYS; step++) {
            IndexKey key = key(random.nextInt(KEYS));
            ByteString value = ByteString.copyFromUtf8("v" + step);
            if (expected.put(key, value) == null) {
                buffer.add(key, value);
            } else if (random.nextBoolean()) {
                buffer.put(key, value);
            } else {
                buffer.delete(key);
                expected.remove(key);
            }
            IndexSpace neighbor = new IndexSpace(random.nextBoolean() ? 1 : 3);
            buffer.add(IndexKey.of(neighbor, 'k', step), value);
            if (random.nextInt(400) == 0) {
                IndexStore copy = buffer.copy(SPACE, stored);
                TreeMap<IndexKey, ByteString> then = new TreeMap<>(expected);
                checksOfCopies.add(() -> compare(copy, then, random));
                buffer.discard(neighbor);
            }
        }
        compare(buffer, expected, random);
        List.of(new IndexSpace(1), SPACE, new IndexSpace(3)).forEach(buffer::discard);

        checksOfCopies.forEach(Runnable::run);
        assertThat(buffer.entries()).isEmpty();
        assertThat(buffer.bytes()).isZero();
    }

    private static void compare(IndexStore rows, NavigableMap<IndexKey, ByteString> expected, Random random) {
        for (int i = 0; i < 30; i++) {
            long from = random.nextInt(KEYS);
            Order order = random.nextBoolean() ? Order.ASCENDING : Order.DESCENDING;
            KeyRange range = new KeyRange(key(from), key(from + random.nextInt(KEYS)), order);
            int max = 1 << random.nextInt(10);

            assertThat(rows.get(range.from())).isEqualTo(expected.get(range.from()));
            assertThat(rows.scan(range.from(), range.to(), order, max, deleted -> {}))
                    .isEqualTo(range.select(expected.navigableKeySet()).stream()
                            .limit(max)
                            .map(key -> new Entry(key, expected.get(key)))
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 30_000})
    void shouldAllocateLessThanAByteForEachChangeThatACopyHas(int changes) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        WriteBuffer buffer = new WriteBuffer(IndexStore.EMPTY);
        for (int i = 0; i < changes; i++) {
            buffer.add(key(i), ByteString.EMPTY);
        }
        buffer.copy(SPACE, IndexStore.EMPTY); // loads classes

        long before = threads.getCurrentThreadAllocatedBytes();
        buffer.copy(SPACE, IndexStore.EMPTY);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(allocated).isLessThan(changes);
    }
}
