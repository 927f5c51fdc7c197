package io.stanchion.raftsm.correction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Reads the leader's log for one follower. The latest entries are in memory. Older ones may be on disk only, and are read on a thread of
 * their own: the event loop that asks for them also serves the other followers.
 */
public final class LogReader {
    /** Ratis has at least 8 MB of the log in memory. Unless entries are larger than most, these are among them. */
    private static final int LATEST_ENTRIES = 16;

    /** Of the entries that are read together, if they are more than one. */
    private static final int BYTES_MAX = 4 << 20;

    private final RaftLog log;
    private final Executor disk;

    /** @param disk runs what may wait for the disk */
    public LogReader(RaftLog log, Executor disk) {
        this.log = log;
        this.disk = disk;
    }

    /** Whether {@link #read} returns without waiting for the disk. */
    public boolean isInMemory(long first) {
        return log.getNextIndex() - first <= LATEST_ENTRIES;
    }

    /** {@code LogAppenderBase.newAppendEntriesRequest} keeps the entries that it has read when it fails, and then fails forever. */
    public List<LogEntryProto> read(long first) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long end = log.getNextIndex();
        int bytes = 0;
        for (long index = first; index < end && bytes < BYTES_MAX; index++) {
            LogEntryProto entry = log.get(index);
            if (entry == null || (!entries.isEmpty() && bytes + entry.getSerializedSize() > BYTES_MAX)) {
                break;
            }
            entries.add(entry);
            bytes += entry.getSerializedSize();
        }
        return entries;
    }

    public CompletableFuture<List<LogEntryProto>> readFromDisk(long first) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read(first);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                disk);
    }
}
