package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The runs of one channel: older ones are in the store, the newest ones wait here until the store takes them over. */
public final class ChannelRuns {
    private final DirtyRows changeLog;
    private final RunIndex stored;
    private final long channelId;
    private final List<PutRun> waiting = new ArrayList<>();

    /** By the last sequence of their run; null if there were none since the last drain. */
    private @Nullable TreeMap<Long, ChangeSet.Holes> holes;

    public ChannelRuns(DirtyRows changeLog, RunIndex stored, long channelId) {
        this.changeLog = changeLog;
        this.stored = stored;
        this.channelId = channelId;
    }

    /** Returns the bytes that the run counts for, which include the chunks of a large message. */
    public int append(long first, int count, long timestampNanos, ByteString records) {
        if (waiting.isEmpty()) {
            changeLog.list(this);
        }
        waiting.add(new PutRun(channelId, first, count, timestampNanos, records));
        return records.size() + (count == 1 ? changeLog.largeMessages().onStored(channelId, first, records) : 0);
    }

    /** The channel has deleted its messages below {@code first}. */
    void onTrimmed(long first) {
        changeLog.largeMessages().onRemoved(channelId, 0, first);
        if (holes != null) {
            holes.headMap(first).clear();
        }
    }

    /** A stream has removed messages of a run, after its first message. See {@link ChangeSet.Holes}. */
    public void shrink(long first, int count, BitSet kept) {
        if (holes == null) {
            holes = new TreeMap<>();
            changeLog.listHoles(this);
        }
        holes.put(first + count - 1, new ChangeSet.Holes(channelId, first, kept));
        if (kept.isEmpty()) {
            changeLog.largeMessages().onRemoved(channelId, first, first + count);
        }
    }

    void drainHolesTo(List<ChangeSet.Holes> drained) {
        drained.addAll(Objects.requireNonNull(holes).values());
        holes = null;
    }

    /** The channel has deleted another single message. */
    void onDeleted(SequenceRanges all) {
        changeLog.listDeleted(channelId, all);
    }

    void drainTo(List<PutRun> runs) {
        runs.addAll(waiting);
        waiting.clear();
    }

    /** The run that holds {@code sequence}. The sequence must be stored; a missing run means lost messages, and throws. */
    public Run runContaining(long sequence) {
        Run run = isWaiting(sequence) ? summary(waiting.get(waitingAt(sequence))) : stored.runAt(channelId, sequence);
        if (run == null || run.first() > sequence || run.last() < sequence) {
            throw new IllegalStateException(
                    "channel " + channelId + ": no run holds " + sequence + ", the next is " + run);
        }
        int dataBytes = changeLog.largeMessages().bytesAt(channelId, run.first());
        return dataBytes == 0 ? run : new Run(run.first(), 1, run.timestampNanos(), run.bytes() + dataBytes);
    }

    /** The first run at or after {@code from} that is not older than {@code timestampNanos}. */
    public @Nullable Run firstSince(long from, long timestampNanos) {
        Run run = isWaiting(from) ? null : stored.firstRunSince(channelId, from, timestampNanos);
        if (run != null) {
            return run;
        }
        for (PutRun put : waiting) {
            if (put.timestampNanos() >= timestampNanos && put.first() + put.count() > from) {
                return summary(put);
            }
        }
        return null;
    }

    /** Whether the store has a run in {@code first..last}. Not for commands: the caches of a store may still have runs that were deleted. */
    public boolean isAnyStored(long first, long last) {
        Run run = stored.runAt(channelId, first);
        return run != null && run.first() <= last;
    }

    private boolean isWaiting(long sequence) {
        return !waiting.isEmpty() && waiting.get(0).first() <= sequence;
    }

    private int waitingAt(long sequence) {
        int low = 0;
        int high = waiting.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (waiting.get(middle).first() <= sequence) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private static Run summary(PutRun put) {
        return new Run(
                put.first(), put.count(), put.timestampNanos(), put.records().size());
    }
}
