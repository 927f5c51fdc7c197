package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import org.junit.jupiter.api.Test;

final class HeapCheckTest {
    @Test
    void shouldAlwaysHoldABudgetThatThisNodeHasSet() {
        assertThat(HeapCheck.problem(MemoryPlan.ofWholeHeap().bytes(MemoryPool.REPLICATED_STATE)))
                .isEmpty();
        assertThat(HeapCheck.problem(MemoryPlan.ofWholeHeap().budgetBytesMax())).isEmpty();
    }

    @Test
    void shouldNameTheHeapThatIsNeeded() {
        assertThat(HeapCheck.problem(100 << 20, 128 << 20))
                .isEqualTo(
                        "100 MB, which is more than half of the heap of this node (128 MB); set STANCHION_HEAP to 450m");
        assertThatIOException().isThrownBy(() -> HeapCheck.check(1L << 45)).withMessageContaining("STANCHION_HEAP");
    }
}
