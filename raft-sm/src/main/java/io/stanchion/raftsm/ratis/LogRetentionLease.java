package io.stanchion.raftsm.ratis;

import java.io.IOException;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/**
 * Tracks how much of the log a follower needs that is rebuilt from a checkpoint. The follower needs the log while it copies the checkpoint,
 * while it installs the copy, and until it has caught up. If the log is purged earlier, the follower must copy another checkpoint, and under
 * steady load it would never finish. Owned by the apply thread.
 */
final class LogRetentionLease {
    /** The time that a follower gets to install its checkpoint, and afterwards to confirm further entries. */
    static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;

    private OptionalLong index = OptionalLong.empty();
    private boolean isCopying;
    private long copiedNanos;
    private long progressNanos;

    LogRetentionLease(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The last index that each follower has confirmed; empty if this node does not lead. */
    static long[] matchIndexes(RaftServer server, RaftGroupId group) {
        try {
            long[] indexes = server.getDivision(group).getInfo().getFollowerMatchIndices();
            return indexes == null ? new long[0] : indexes;
        } catch (IOException e) {
            return new long[0]; // the division is gone
        }
    }

    /**
     * Returns the index after which a follower still needs the log; empty if no follower is being rebuilt.
     *
     * @param checkpoint last index in the oldest checkpoint that another node is copying
     * @param followers the last index that each follower has confirmed
     */
    OptionalLong update(OptionalLong checkpoint, Supplier<long[]> followers) {
        long now = nanoTime.getAsLong();
        if (isCopying) {
            copiedNanos = now;
            progressNanos = now;
        }
        isCopying = checkpoint.isPresent();
        if (index.isPresent()) {
            follow(index.getAsLong(), followers.get(), now);
        }
        if (checkpoint.isPresent() && checkpoint.getAsLong() < index.orElse(Long.MAX_VALUE)) {
            index = checkpoint;
        }
        return index;
    }

    /** A follower that is still behind the checkpoint after the time for the installation is down, or needs another checkpoint anyway. */
    private void follow(long held, long[] followers, long now) {
        boolean mayInstall = now - copiedNanos < PATIENCE_NANOS;
        OptionalLong slowest = Arrays.stream(followers)
                .filter(match -> mayInstall || match >= held)
                .min();
        if (slowest.isPresent() && slowest.getAsLong() > held) {
            index = slowest;
            progressNanos = now;
        } else if (slowest.isEmpty() || now - progressNanos >= PATIENCE_NANOS) {
            index = OptionalLong.empty();
        }
    }

    /** The log that is kept anyway covers what {@link #update} has returned. That ends the hold, unless a checkpoint is being copied. */
    void onCovered() {
        if (!isCopying) {
            index = OptionalLong.empty();
        }
    }
}
