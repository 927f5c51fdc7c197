package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientMemoryQuotaTest {
    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000})
    void shouldLeaveRoomForALargeItemWhenAnotherAccountHasFilledItsQueue(int itemBytes) {
        ClientMemoryQuota memory = ClientMemoryQuota.forQueuedItems(8 << 20);
        for (int i = 0; i < 10_000; i++) {
            memory.tryTake(Owner.of("eve", "user" + i % 20, 0), itemBytes, 0);
        }

        assertThat(memory.tryTake(Owner.of("ann", "user", 0), 1 << 20, 0)).isTrue();
    }

    @Test
    void shouldLeaveRoomForASmallItemWhenSeveralAccountsHaveFilledTheirQueues() {
        ClientMemoryQuota memory = ClientMemoryQuota.forQueuedItems(8 << 20);
        for (int i = 0; i < 50_000; i++) {
            memory.tryTake(Owner.of("eve" + i / 10_000, "user" + i % 20, 0), 1_000, 0);
        }

        assertThat(memory.tryTake(Owner.of("ann", "user", 0), 1_000, 0)).isTrue();
    }
}
