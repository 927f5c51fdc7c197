package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.BitSet;
import java.util.List;

/**
 * The sequences, size and age of the messages of one channel. They are a part of the channel's row. Owned by the apply thread.
 *
 * <p>Invariant: the stored messages are {@code first..last}; if there are none, first = last + 1. Sequences start at 1 and are never reused.
 * Only a stream has holes in between.
 */
public final class ChannelMessageStats {
    private static final long UNKNOWN = -1;

    private final StoredRow row;
    private final long channelId;
    private final ChannelRuns runs;
    private StoreTotals totals;

    private long first = 1;
    private long last;
    private long bytes;
    private long offloadedLast;
    private long offloadedBytes;
    private long lastTimestampNanos;
    private ClockSteps clockSteps = ClockSteps.NONE;

    /** Chained fingerprint of all runs since the chains began, including runs that were deleted since. */
    private long chain;

    /** Timestamp of the message at {@code first}; a cache that is filled when needed. */
    private long firstTimestampNanos = UNKNOWN;

    private long firstDrained = 1;
    private SequenceRanges deleted = SequenceRanges.EMPTY;
    private long deletedCount;

    public ChannelMessageStats(StoredRow row, long channelId, ChannelRuns runs, StoreTotals totals) {
        this.row = row;
        this.channelId = channelId;
        this.runs = runs;
        this.totals = totals;
    }

    public void restore(ChannelRecord stored) {
        first = stored.getFirstSequence();
        last = stored.getLastSequence();
        bytes = stored.getBytes();
        offloadedLast = stored.getOffloadedLast();
        addOffloaded(stored.getOffloadedBytes());
        lastTimestampNanos = stored.getLastTimestampNanos();
        clockSteps = stored.getClockStepsCount() == 0 ? ClockSteps.NONE : new ClockSteps(stored.getClockStepsList());
        chain = stored.getChain();
        firstDrained = first;
        deleted = SequenceRanges.fromPairs(stored.getDeletedList());
        deletedCount = deleted.size();
        totals.add(count(), bytes);
    }

    public ChannelRecord.Builder toRecord() {
        return ChannelRecord.newBuilder()
                .setFirstSequence(first)
                .setLastSequence(last)
                .setBytes(bytes)
                .setOffloadedLast(offloadedLast)
                .setOffloadedBytes(offloadedBytes)
                .addAllDeleted(deleted.toPairs())
                .setLastTimestampNanos(lastTimestampNanos)
                .addAllClockSteps(clockSteps.steps())
                .setChain(chain);
    }

    public long first() {
        return first;
    }

    public long last() {
        return last;
    }

    /** The number of stored messages. */
    public long count() {
        return last - first + 1 - deletedCount;
    }

    /** The messages from {@link #first} on that JetStream has deleted one by one. Their bytes count until they are trimmed. */
    public SequenceRanges deleted() {
        return deleted;
    }

    /** The first of the newest {@code count} messages; before {@link #first} if there are fewer. */
    public long firstOfNewest(long count) {
        return deleted.firstOfLastAbsent(last, count);
    }

    /** Deletes a stored message after the first one. */
    public void delete(long sequence) {
        deleted = deleted.with(sequence);
        deletedCount++;
        totals.add(-1, 0);
        runs.onDeleted(deleted);
        row.changed();
    }

    public long bytes() {
        return bytes;
    }

    /** The messages up to this sequence are in object storage. */
    public long offloadedLast() {
        return offloadedLast;
    }

    /** The part of {@link #bytes} that is not in object storage. */
    public long localBytes() {
        return bytes - offloadedBytes;
    }

    public void onOffloaded(long sequence, long moreBytes) {
        offloadedLast = sequence;
        addOffloaded(moreBytes);
        row.changed();
    }

    private void addOffloaded(long moreBytes) {
        offloadedBytes += moreBytes;
        totals.addOffloaded(moreBytes);
    }

    public long lastTimestampNanos() {
        return lastTimestampNanos;
    }

    /** Timestamps stay sorted if clocks differ a little, as those of a mirror and its origin do. A wrong timestamp is not passed on. */
    public long nextTimestamp(long nanos) {
        return nanos < lastTimestampNanos - ClockSteps.SKEW_NANOS_MAX ? nanos : Math.max(nanos, lastTimestampNanos);
    }

    public ClockSteps clockSteps() {
        return clockSteps;
    }

    /** A new term has moved the log's clock, forward or back. */
    public void onClockSet(long byNanos, long nowNanos) {
        if (clockSteps.last() > 0) {
            clockSteps = clockSteps.afterClockSet(byNanos, nowNanos);
            row.changed();
        }
        if (byNanos < 0) {
            continueAt(nowNanos, nowNanos);
        }
    }

    /** Records a step if the next message, with this timestamp, looks older than the last message. */
    public void continueAt(long timestampNanos, long nowNanos) {
        if (timestampNanos < lastTimestampNanos && first <= last) {
            clockSteps = clockSteps.with(last, timestampNanos, nowNanos);
            row.changed();
        }
    }

    public ChannelRuns runs() {
        return runs;
    }

    public void beginChain() {
        chain = 0;
        row.changed();
    }

    /** Sets the next sequence, while no message is stored. */
    public void beginAt(long sequence) {
        if (first <= last || sequence < first) {
            throw new IllegalStateException("channel " + channelId + " has begun already, and is at " + last);
        }
        first = sequence;
        last = sequence - 1;
        row.changed();
    }

    /** Sets the next sequence of a stream, which must append a message now. */
    public void skipTo(long sequence) {
        totals.add(sequence - 1 - last, 0);
        last = sequence - 1;
    }

    public void append(int count, long timestampNanos, ByteString records) {
        int size = runs.append(last + 1, count, timestampNanos, records);
        chain = row.fingerprint().next(chain, last + 1, count, timestampNanos, records);
        if (first > last) {
            firstTimestampNanos = timestampNanos;
        }
        last += count;
        bytes += size;
        totals.add(count, size);
        lastTimestampNanos = timestampNanos;
        row.changed();
    }

    /** Deletes all messages, as part of deleting the channel. */
    public void clear() {
        addOffloaded(-offloadedBytes);
        totals.add(-count(), -bytes);
        runs.onTrimmed(last + 1);
    }

    /** From now on, the messages count among the totals of streams, and the index of a stream knows the gaps. */
    public void leaveToStream(StoreTotals ofStreams) {
        totals.add(-count(), -bytes);
        deleted = SequenceRanges.EMPTY;
        deletedCount = 0;
        runs.onDeleted(deleted);
        totals.addOffloaded(-offloadedBytes);
        totals = ofStreams;
        totals.addOffloaded(offloadedBytes);
        totals.add(count(), bytes);
        row.changed();
    }

    /** Adopts the first sequence and the size from a stream, which decides itself what it keeps, and knows the exact sizes. */
    public void keep(long newFirst, long newBytes, long newOffloadedBytes) {
        addOffloaded(newOffloadedBytes - offloadedBytes);
        totals.add(first - newFirst, newBytes - bytes);
        bytes = newBytes;
        if (newFirst > first) {
            first = newFirst;
            firstTimestampNanos = UNKNOWN;
            clockSteps = clockSteps.within(first, last);
            runs.onTrimmed(first);
        }
        row.changed();
    }

    /**
     * Deletes the messages below a sequence.
     *
     * @param runsMax how many runs may be deleted now
     * @return how many runs may still be deleted afterwards
     */
    public int dropBelow(long keepFrom, int runsMax) {
        int left = runsMax;
        long end = deleted.nextAbsent(keepFrom);
        while (first < end && first <= last && left > 0) {
            left--;
            Run run = runs.runContaining(first);
            long next = Math.min(end, run.last() + 1);
            long countBefore = count();
            long dropped = run.bytesBefore(next) - run.bytesBefore(first);
            if (first <= offloadedLast) {
                addOffloaded(-dropped);
            }
            bytes -= dropped;
            first = next;
            deleted = deleted.from(first);
            deletedCount = deleted.size();
            totals.add(count() - countBefore, -dropped);
            firstTimestampNanos = next <= run.last() ? run.timestampNanos() : UNKNOWN;
            clockSteps = clockSteps.within(first, last);
            runs.onTrimmed(first);
            row.changed();
        }
        return left;
    }

    /** As {@link #dropBelow}, for the oldest messages up to this time. */
    public int dropUntil(long nanos, int runsMax) {
        int left = runsMax;
        while (left > 0 && first <= last && clockSteps.agingSinceNanos(first, firstTimestampNanos()) <= nanos) {
            left = dropBelow(runs.runContaining(first).last() + 1, left);
        }
        return left;
    }

    /** As {@link #dropBelow}, for the oldest messages of this size. The newest message stays. */
    public int dropBytes(long excess, int runsMax) {
        long left = excess;
        long keepFrom = first;
        int runsLeft = runsMax;
        while (left > 0 && keepFrom < last && runsLeft > 0) {
            runsLeft--;
            Run run = runs.runContaining(keepFrom);
            long used = run.bytesBefore(keepFrom);
            if (run.bytes() - used <= left && run.last() < last) {
                left -= run.bytes() - used;
                keepFrom = run.last() + 1;
            } else {
                keepFrom = Math.min(last, run.firstAfterBytes(used + left));
                left = 0;
            }
        }
        return dropBelow(keepFrom, runsMax);
    }

    /** Deletes the newest run, so that its sequences are used again. Not for apply: the store must be reopened before the next append. */
    public void dropLastRun() {
        Run run = runs.runContaining(last);
        long from = Math.max(first, run.first());
        long dropped = run.bytes() - run.bytesBefore(from);
        runs.shrink(run.first(), run.count(), new BitSet());
        totals.add(from - 1 - last, -dropped);
        bytes -= dropped;
        last = from - 1;
        clockSteps = clockSteps.within(first, last);
        lastTimestampNanos = first > last ? 0 : runs.runContaining(last).timestampNanos();
        row.changed();
    }

    /** Requires a stored message. */
    public long firstTimestampNanos() {
        if (firstTimestampNanos == UNKNOWN) {
            firstTimestampNanos = runs.runContaining(first).timestampNanos();
        }
        return firstTimestampNanos;
    }

    /** The first stored message with this timestamp or a later one; last + 1 if there is none. */
    public long firstSince(long timestampNanos) {
        return clockSteps.firstSince(first, last, timestampNanos, this::search);
    }

    private long search(long from, long to, long timestampNanos) {
        if (to <= clockSteps.last()) {
            return searchBeforeStep(from, to, timestampNanos);
        } else if (timestampNanos > lastTimestampNanos) {
            return last + 1;
        }
        Run run = runs.firstSince(from, timestampNanos);
        if (run == null) {
            throw new IllegalStateException("channel " + channelId + ": nothing since " + timestampNanos
                    + ", but the last message is of " + lastTimestampNanos);
        }
        return Math.max(from, run.first());
    }

    /** The search of the store is faster, but among unsorted timestamps its result would depend on the cache of this replica. */
    private long searchBeforeStep(long from, long to, long timestampNanos) {
        long low = from;
        long high = to;
        while (low <= high) {
            Run run = runs.runContaining(low + (high - low) / 2);
            if (run.timestampNanos() >= timestampNanos) {
                high = run.first() - 1;
            } else {
                low = run.last() + 1;
            }
        }
        return low;
    }

    public void drainTrims(List<ChangeSet.Trim> trims) {
        if (row.isDeleted()) {
            trims.add(new ChangeSet.Trim(channelId, Long.MAX_VALUE));
        } else if (first > firstDrained) {
            trims.add(new ChangeSet.Trim(channelId, first));
            firstDrained = first;
        }
    }
}
