package io.stanchion.node.cluster;

import io.stanchion.node.peer.PeerVersion;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Keeps the memory budget within what the member with the smallest heap can hold. A member that is down counts with the heap that it had,
 * so that it can start again. Owned by one thread.
 */
public final class ClusterMemoryBudget {
    private final Supplier<? extends Collection<String>> members;
    private final Function<String, PeerVersion> programs;
    private final LongUnaryOperator budgetOfHeap;
    private final LongConsumer onChange;
    private final Map<String, Long> heaps = new HashMap<>();
    private long maxBytes = Long.MAX_VALUE;

    /**
     * @param members node IDs of the group, this node's included
     * @param programs returns the version and heap size of a connected member
     * @param budgetOfHeap returns the largest budget for a member with this heap
     * @param onChange receives the largest budget that all members can hold
     */
    public ClusterMemoryBudget(
            Supplier<? extends Collection<String>> members,
            Function<String, PeerVersion> programs,
            LongUnaryOperator budgetOfHeap,
            LongConsumer onChange) {
        this.members = members;
        this.programs = programs;
        this.budgetOfHeap = budgetOfHeap;
        this.onChange = onChange;
    }

    /** To be called once a second. */
    public void poll() {
        Collection<String> present = members.get();
        heaps.keySet().retainAll(present);
        for (String member : present) {
            long heapBytes = programs.apply(member).heapBytes();
            if (heapBytes > 0) {
                heaps.put(member, heapBytes);
            }
        }
        long common = heaps.values().stream()
                .mapToLong(budgetOfHeap::applyAsLong)
                .min()
                .orElse(Long.MAX_VALUE);
        if (common != maxBytes) {
            maxBytes = common;
            onChange.accept(common);
        }
    }
}
