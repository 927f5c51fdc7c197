package io.stanchion.node.raft;

import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.raftsm.ratis.LogBudget;
import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;

/** The settings of Ratis, each with the reason why its default does not fit. */
final class RatisProperties {
    /** A leader that gets a larger entry steps down. */
    static final int ENTRY_BYTES_MAX = 4 << 20;

    /** Zeros that are added to the open segment at a time. The fsync of the entry that causes this waits for them. */
    private static final long PREALLOCATED_BYTES_MAX = 1 << 20;

    private static final long CACHED_BYTES = 8 << 20;

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings, LogBudget budget, Path storage) {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.storage.dir", storage.toString());
        elections(properties, settings);
        log(properties, settings.isLasting());
        segments(properties, budget.segmentBytes());
        snapshots(properties);
        limits(properties);
        return properties;
    }

    private static void elections(RaftProperties properties, RaftSettings settings) {
        ElectionTimeouts timeouts = settings.elections();
        properties.set("raft.server.rpc.timeout.min", timeouts.minMillis() + "ms");
        properties.set("raft.server.rpc.timeout.max", timeouts.maxMillis() + "ms");
        // A group of one elects itself, so it need not wait.
        boolean standalone = settings.voters().size() == 1;
        properties.set(
                "raft.server.rpc.first-election.timeout.min", standalone ? "10ms" : timeouts.firstMinMillis() + "ms");
        properties.set(
                "raft.server.rpc.first-election.timeout.max", standalone ? "20ms" : timeouts.firstMaxMillis() + "ms");
        // By default a leader that lost contact for a moment may not be a candidate again for ten seconds.
        properties.set("raft.server.leaderelection.leader.step-down.wait-time", "3s");
        properties.set("raft.server.read.option", "LINEARIZABLE");
        properties.set("raft.server.read.leader.lease.enabled", "true");
    }

    private static void log(RaftProperties properties, boolean isLasting) {
        // Writes an extra entry, with an fsync, for nearly every write. It only helps after the loss of a majority.
        properties.set("raft.server.log.log-metadata.enabled", "false");
        // Commit only what is on this node's own disk, so that the log survives a power failure.
        properties.set("raft.server.log.unsafe-flush.enabled", Boolean.toString(!isLasting));
        properties.set("raft.server.log.async-flush.enabled", "false");
        // Never truncate entries that this node has acknowledged.
        properties.set("raft.server.log.corruption.policy", "EXCEPTION");
        properties.set("raft.server.log.write.buffer.size", "8MB");
        properties.set("raft.server.log.appender.buffer.byte-limit", Integer.toString(ENTRY_BYTES_MAX));
    }

    /**
     * Entries of cached segments are on the heap: those of the open segment, and of some complete ones. When there are more, Ratis drops segments
     * that are applied and were sent to all followers. What a slow follower needs later is read from the disk again.
     */
    private static void segments(RaftProperties properties, long segmentBytes) {
        properties.set("raft.server.log.segment.size.max", Long.toString(segmentBytes));
        properties.set(
                "raft.server.log.preallocated.size", Long.toString(Math.min(segmentBytes, PREALLOCATED_BYTES_MAX)));
        long complete = Math.max(1, CACHED_BYTES / segmentBytes);
        properties.set("raft.server.log.segment.cache.num.max", Long.toString(complete));
        // The open segment counts too, and one may be a little larger than planned.
        properties.set("raft.server.log.segment.cache.size.max", Long.toString((complete + 2) * segmentBytes));
    }

    private static void snapshots(RaftProperties properties) {
        // A follower that lags too far pulls a checkpoint; Ratis' own transfer blocks its heartbeats.
        properties.set("raft.server.log.appender.install.snapshot.enabled", "false");
        // Snapshots are triggered by bytes and time, see LogBudget; entries alone say little.
        properties.set("raft.server.snapshot.auto.trigger.enabled", "false");
        properties.set("raft.server.snapshot.creation.gap", "1");
        // A dead member must not keep the log from being deleted forever.
        properties.set("raft.server.log.purge.upto.snapshot.index", "true");
        properties.set("raft.server.log.purge.gap", "1");
        properties.set("raft.server.staging.catchup.gap", "1000");
        properties.set("raft.server.staging.timeout", "60s");
    }

    private static void limits(RaftProperties properties) {
        properties.set("raft.server.write.element-limit", "4096");
        properties.set("raft.server.write.byte-limit", "64MB");
        properties.set("raft.server.retrycache.expirytime", "5s");
    }
}
