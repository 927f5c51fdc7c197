package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.peer.PeerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterMemoryBudgetTest {
    private final Map<String, PeerVersion> members = new TreeMap<>();
    private final List<Long> budgets = new ArrayList<>();
    private final ClusterMemoryBudget budget =
            new ClusterMemoryBudget(members::keySet, members::get, heap -> heap / 3, budgets::add);

    private void run(String member, long heapBytes) {
        members.put(member, new PeerVersion("0.1.0", 1, heapBytes));
        budget.poll();
    }

    @Test
    void shouldFollowTheSmallestHeapUntilItsMemberGrowsOrIsRemoved() {
        run("a", 900);
        run("b", 300);
        members.put("b", PeerVersion.UNKNOWN);
        budget.poll();
        assertThat(budgets).containsExactly(300L, 100L);

        run("b", 600);
        members.remove("b");
        budget.poll();
        assertThat(budgets).containsExactly(300L, 100L, 200L, 300L);
    }
}
