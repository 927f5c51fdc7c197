package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import org.junit.jupiter.api.Test;

class MemoryBoundedMapTest {
    private static final long MEMORY_BYTES = 64 << 20;

    private final ClientMemoryQuota memory = new ClientMemoryQuota(MEMORY_BYTES, () -> 0);

    private MemoryBoundedMap<Boolean> newMap(String user) {
        MemoryBoundedMap<Boolean> map = new MemoryBoundedMap<>(Integer.MAX_VALUE, value -> 0);
        map.reset(new MemoryCharge(memory, ClientMemoryQuota.Owner.of("SHOP", user, 0)));
        return map;
    }

    static Subject key(int number, int length) {
        return Subject.of(String.valueOf(10_000_000 + number) + "x".repeat(length - 8));
    }

    @Test
    void shouldEvictTheOldestEntriesOfAUserBeyondItsShareAndNotThoseOfOthers() {
        MemoryBoundedMap<Boolean> bob = newMap("bob");
        bob.put(key(0, 4000), true);
        for (int connection = 0; connection < 3; connection++) {
            MemoryBoundedMap<Boolean> ann = newMap("ann");
            for (int i = 0; i < 10_000; i++) {
                ann.put(key(i, 4000), true);
            }
            assertThat(ann.get(key(0, 4000))).isNull();
            assertThat(ann.get(key(9_999, 4000))).isTrue();
        }
        bob.put(key(1, 4000), true);

        assertThat(memory.takenBytes()).isLessThan(MEMORY_BYTES * 7 / 10);
        assertThat(bob.get(key(0, 4000))).isTrue();
    }

    @Test
    void shouldKeepAFewShortEntriesWithoutAnyShare() {
        MemoryBoundedMap<Boolean> map = new MemoryBoundedMap<>(10, value -> 0);
        map.put(key(0, 50), true);
        map.put(key(1, 50), true);
        assertThat(map.get(key(0, 50))).isTrue();

        map.put(key(2, MemoryBoundedMap.FREE_BYTES), true);
        assertThat(map.get(key(2, MemoryBoundedMap.FREE_BYTES))).isNull();
    }
}
