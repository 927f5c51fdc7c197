package io.stanchion.gateway.core.memory;

import static io.stanchion.gateway.core.memory.MemoryBoundedMapTest.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.UsedHeap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@InSuite(Suite.RESOURCES)
class ChargedMapCostTest {
    private final ClientMemoryQuota memory = new ClientMemoryQuota(64 << 20, () -> 0);

    @ParameterizedTest
    @ValueSource(ints = {8, 33, 500})
    void shouldChargeAtLeastTheMeasuredHeapAlsoWhenMostEntriesAreGone(int length) {
        int count = 40_000;
        long empty = UsedHeap.bytes();
        MemoryBoundedMap<Boolean> map = new MemoryBoundedMap<>(Integer.MAX_VALUE, value -> 0);
        map.reset(new MemoryCharge(memory, ClientMemoryQuota.Owner.of("SHOP", "ann", 0)));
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
