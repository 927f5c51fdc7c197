package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.memory.LargeMessageMemory.Reservation;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeMessageMemoryTest {
    private final LargeMessageMemory memory = new LargeMessageMemory(
            new MemoryPlan(100L * MemoryPool.LARGE_FROM_CLIENTS.divisor()), MemoryPool.LARGE_FROM_CLIENTS);
    private final List<String> granted = new ArrayList<>();

    private Reservation reserve(String account, String user, int bytes) {
        return memory.reserve(ClientMemoryQuota.Owner.of(account, user, 0), bytes, reservation -> granted.add(user));
    }

    @Test
    void shouldAdmitAMessageThatExceedsTheMemoryAlone() {
        Reservation small = reserve("", "small", 10);
        Reservation huge = reserve("", "huge", 500);
        reserve("", "later", 10);
        assertThat(granted).containsExactly("small");

        small.release();
        assertThat(granted).containsExactly("small", "huge");
        huge.release();
        assertThat(granted).containsExactly("small", "huge", "later");
        assertThat(memory.limitCounters().count(Limit.LARGE_MESSAGE_MEMORY)).isEqualTo(2);
    }

    @Test
    void shouldLeaveHalfOfTheMemoryToOtherUsers() {
        for (int i = 0; i < 5; i++) {
            reserve("", "greedy", 20);
        }
        reserve("", "other", 50);

        assertThat(granted).containsExactly("greedy", "greedy", "other");
    }

    @Test
    void shouldLetUsersTakeTurns() {
        Reservation first = reserve("", "greedy", 100);
        Reservation second = reserve("", "greedy", 100);
        reserve("", "greedy", 100);
        reserve("", "other", 100);
        first.release();
        second.release();

        assertThat(granted).containsExactly("greedy", "greedy", "other");
    }

    @Test
    void shouldPreferTheAccountThatHoldsLeast() {
        reserve("A", "a1", 50);
        Reservation second = reserve("A", "a2", 50);
        reserve("A", "a3", 50);
        reserve("B", "b1", 50);
        second.release();

        assertThat(granted).containsExactly("a1", "a2", "b1");
    }

    @Test
    void shouldReturnMemoryOnceAndForgetAWaiterThatLeaves() {
        Reservation first = reserve("", "first", 100);
        reserve("", "gone", 100).release();
        reserve("", "second", 100);
        reserve("", "third", 100);
        first.release();
        first.release();

        assertThat(granted).containsExactly("first", "second");
    }

    @Test
    void shouldNameTheHeapForAMessageThatCannotBeHeld() {
        assertThat(MemoryPlan.ofWholeHeap().largeMessageProblem(2 << 20)).isEmpty();
        assertThat(MemoryPlan.ofWholeHeap().largeMessageProblem(Integer.MAX_VALUE))
                .contains("set STANCHION_HEAP to 65536m");
    }

    @Test
    void shouldTellWhetherAMessageDelaysAnotherAccount() {
        Reservation slow = reserve("A", "leaf", 50);
        reserve("B", "greedy", 40);
        reserve("B", "greedy", 40);
        reserve("A", "neighbour", 40);
        assertThat(slow.delaysAnotherAccount()).isFalse();

        Reservation other = reserve("C", "other", 40);
        assertThat(slow.delaysAnotherAccount()).isTrue();
        other.release();
        assertThat(slow.delaysAnotherAccount()).isFalse();
    }
}
