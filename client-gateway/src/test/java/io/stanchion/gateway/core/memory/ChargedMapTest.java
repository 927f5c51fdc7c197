package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.testkit.Soak;
import io.stanchion.testkit.UsedHeap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChargedMapTest {
    private static final long MEMORY_BYTES = 64 << 20;

    private final ClientMemory memory = new ClientMemory(MEMORY_BYTES, () -> 0);

    private ChargedMap<Boolean> newMap(String user) {
        ChargedMap<Boolean> map = new ChargedMap<>(Integer.MAX_VALUE, value -> 0);
        map.reset(new Charge(memory, ClientMemory.Owner.of("SHOP", user, 0)));
        return map;
    }

    private static Subject key(int number, int length) {
        return Subject.of(String.valueOf(10_000_000 + number) + "x".repeat(length - 8));
    }

    @Test
    void shouldEvictTheOldestEntriesOfAUserBeyondItsShareAndNotThoseOfOthers() {
        ChargedMap<Boolean> bob = newMap("bob");
        bob.put(key(0, 4000), true);
        for (int connection = 0; connection < 3; connection++) {
            ChargedMap<Boolean> ann = newMap("ann");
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
        ChargedMap<Boolean> map = new ChargedMap<>(10, value -> 0);
        map.put(key(0, 50), true);
        map.put(key(1, 50), true);
        assertThat(map.get(key(0, 50))).isTrue();

        map.put(key(2, ChargedMap.FREE_BYTES), true);
        assertThat(map.get(key(2, ChargedMap.FREE_BYTES))).isNull();
    }

    @Soak
    @ParameterizedTest
    @ValueSource(ints = {8, 33, 500})
    void shouldChargeAtLeastTheMeasuredHeapAlsoWhenMostEntriesAreGone(int length) {
        int count = 40_000;
        long empty = UsedHeap.bytes();
        ChargedMap<Boolean> map = newMap("ann");
        for (int i = 0; i < count; i++) {
            map.put(key(i, length), true);
        }
        long full = UsedHeap.bytes() - empty;
        long charged = memory.takenBytes();
        for (int i = 0; i < count; i++) {
            map.remove(key(i, length));
        }
        long emptied = UsedHeap.bytes() - empty; // before the first assertion, which loads classes

        assertThat(charged).isBetween(full, 2 * full);
        assertThat(emptied).as("less than a reference for each").isLessThan(4L * count);
        assertThat(map.get(key(0, length))).isNull(); // keeps the map reachable
    }
}
