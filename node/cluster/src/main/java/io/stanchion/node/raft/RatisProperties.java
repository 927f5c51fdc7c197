package io.stanchion.node.raft;

import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.raftsm.ratis.LogBudget;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.RaftServerConfigKeys.Write;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis, each with the reason why its default does not fit. */
final class RatisProperties {
    /** A leader that gets a larger entry steps down. */
    static final int ENTRY_BYTES_MAX = 4 << 20;

    /** Zeros that are added to the open segment at a time. The fsync of the entry that causes this waits for them. */
    private static final long PREALLOCATED_BYTES_MAX = 1 << 20;

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings, LogBudget budget, Path storage) {
        RaftProperties properties = withStorage(storage);
        elections(properties, settings);
        log(properties, settings.isLasting());
        segments(properties, budget);
        snapshots(properties);
        limits(properties);
        return properties;
    }

    /** {@code setStorageDir} keeps a list of directories as text, and would split a path at its commas. */
    private static RaftProperties withStorage(Path storage) {
        return new RaftProperties() {
            @Override
            public List<File> getFiles(String name, List<File> defaults) {
                return name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
                        ? List.of(storage.toFile())
                        : super.getFiles(name, defaults);
            }
        };
    }

    private static void elections(RaftProperties properties, RaftSettings settings) {
        ElectionTimeouts timeouts = settings.elections();
        Rpc.setTimeoutMin(properties, millis(timeouts.minMillis()));
        Rpc.setTimeoutMax(properties, millis(timeouts.maxMillis()));
        // A group of one elects itself, so it need not wait.
        boolean standalone = settings.voters().size() == 1;
        Rpc.setFirstElectionTimeoutMin(properties, millis(standalone ? 10 : timeouts.firstMinMillis()));
        Rpc.setFirstElectionTimeoutMax(properties, millis(standalone ? 20 : timeouts.firstMaxMillis()));
        // By default a leader that lost contact for a moment may not be a candidate again for ten seconds.
        LeaderElection.setLeaderStepDownWaitTime(properties, millis(3_000));
        // By default a server closes itself after a pause of a minute, so suspending a machine would end all nodes on
        // it.
        RaftServerConfigKeys.setCloseThreshold(properties, millis(Long.MAX_VALUE / 1_000_000));
        Read.setOption(properties, Read.Option.LINEARIZABLE);
        Read.setLeaderLeaseEnabled(properties, true);
    }

    private static void log(RaftProperties properties, boolean isLasting) {
        // Writes an extra entry, with an fsync, for nearly every write. It only helps after the loss of a majority.
        Log.setLogMetadataEnabled(properties, false);
        // Commit only what is on this node's own disk, so that the log survives a power failure.
        Log.setUnsafeFlushEnabled(properties, !isLasting);
        Log.setAsyncFlushEnabled(properties, false);
        // Never truncate entries that this node has acknowledged.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf("8MB"));
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
    }

    /**
     * Entries of cached segments are on the heap: those of the open segment, and of some complete ones. When there are more, Ratis drops segments
     * that are applied and were sent to all followers. What a slow follower needs later is read from the disk again.
     */
    private static void segments(RaftProperties properties, LogBudget budget) {
        long segmentBytes = budget.segmentBytes();
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf(Math.min(segmentBytes, PREALLOCATED_BYTES_MAX)));
        long complete = Math.max(1, budget.cacheBytes() / 2 / segmentBytes); // the open segment has the other half
        Log.setSegmentCacheNumMax(properties, Math.toIntExact(complete));
        // The open segment counts too, and one may be a little larger than planned.
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf((complete + 2) * segmentBytes));
    }

    private static void snapshots(RaftProperties properties) {
        // A follower that lags too far pulls a checkpoint; Ratis' own transfer blocks its heartbeats.
        Log.Appender.setInstallSnapshotEnabled(properties, false);
        // Snapshots are triggered by bytes and time, see LogBudget; entries alone say little.
        Snapshot.setAutoTriggerEnabled(properties, false);
        Snapshot.setCreationGap(properties, 1);
        // A dead member must not keep the log from being deleted forever.
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.setStagingCatchupGap(properties, 1000);
        RaftServerConfigKeys.setStagingTimeout(properties, millis(60_000));
    }

    private static void limits(RaftProperties properties) {
        Write.setElementLimit(properties, 4096);
        Write.setByteLimit(properties, SizeInBytes.valueOf("64MB"));
        // This cache keeps each reply on the heap, without a size limit. No call ID is used twice, so nobody reads it.
        RetryCache.setExpiryTime(properties, millis(250));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
