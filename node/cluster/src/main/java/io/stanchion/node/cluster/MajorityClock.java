package io.stanchion.node.cluster;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The latest time that the wall clocks of a majority of the nodes have reached. If all clocks are known, this is the median, so a minority
 * of wrong clocks has no effect. If fewer than a majority are known, it is the clock of this node. Thread-safe.
 */
public final class MajorityClock implements InstantSource {
    private final InstantSource own;
    private final Supplier<List<Long>> others;
    private final IntSupplier otherNodes;

    /**
     * @param others the clocks of other nodes, as far as they are known, in Unix nanoseconds
     * @param otherNodes the number of other nodes, whether or not their clocks are known
     */
    public MajorityClock(InstantSource own, Supplier<List<Long>> others, IntSupplier otherNodes) {
        this.own = own;
        this.others = others;
        this.otherNodes = otherNodes;
    }

    /** Called for each log entry and each ack. */
    @Override
    public Instant instant() {
        Instant here = own.instant();
        int majority = (otherNodes.getAsInt() + 1) / 2 + 1;
        List<Long> known = others.get();
        int count = known.size() + 1;
        if (count < majority || count == 1) {
            return here;
        }
        long[] clocks = new long[count];
        for (int i = 1; i < count; i++) {
            clocks[i] = known.get(i - 1);
        }
        clocks[0] = TimeUnit.SECONDS.toNanos(here.getEpochSecond()) + here.getNano();
        Arrays.sort(clocks);
        return Instant.ofEpochSecond(0, clocks[count - majority]);
    }
}
