package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ChangeSet.Trim;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All runs of all channels: the newest in memory, the others in RocksDB. The apply thread adds and trims runs, the writer removes written
 * runs from memory, and any thread may read.
 */
public final class RunStore implements RunIndex, MessageReader {
    /** As a first sequence, marks the deletion of the channel itself. */
    static final long CHANNEL_GONE = Long.MAX_VALUE;

    private static final long PAGE_BYTES = 1 << 20;
    private static final long READAHEAD_BYTES = 2 << 20;
    private static final long LONG_READ_MESSAGES = 1_000;

    /**
     * This part of the memory for written runs is used while nothing is delivered. Without it, a channel that is
     * limited to one message would cost apply a database read per message, to trim the previous one.
     */
    private static final int QUIET_PART = 8;

    /** Number of headers that are read at a time. */
    private static final int AHEAD_RUNS = 64;

    private static final long AHEAD_BYTES = 256 << 10;

    private final Database database;
    private final long recentBytesMax;
    private final ReadCache readCache;
    private final BlockFetcher fetcher;
    private final ConcurrentHashMap<Long, StoredChannel> channels = new ConcurrentHashMap<>();

    /** Runs that are written and still in memory, oldest first. Owned by the writer. */
    private final ArrayDeque<PutRun> written = new ArrayDeque<>();

    private long writtenBytes;
    private volatile BooleanSupplier mayDeliver = () -> true;

    RunStore(Database database, StoreSettings settings) {
        this.database = database;
        recentBytesMax = settings.recentBytes();
        readCache = new ReadCache(settings.readCacheBytes());
        fetcher = new BlockFetcher(database);
    }

    /** A channel found in the database. */
    void restore(long channelId, long first, long last) {
        channels.put(channelId, new StoredChannel(first, last));
    }

    /** Makes these messages readable. They stay in memory until they are {@link #written}. */
    void add(PutRun run) {
        channels.computeIfAbsent(run.channelId(), id -> new StoredChannel(1, 0)).add(run);
    }

    /** Marks a channel whose runs may be deleted or rewritten after its first message. Then a missing run is no sign of corruption. */
    void allowHoles(long channelId) {
        channels.computeIfAbsent(channelId, id -> new StoredChannel(1, 0)).allowHoles();
    }

    /** Hides the single messages that a channel has deleted. */
    void hide(long channelId, SequenceRanges deleted) {
        StoredChannel channel = channels.get(channelId);
        if (channel != null) {
            channel.hide(deleted);
        }
    }

    /** Hides all messages below the new first sequence. */
    void trim(Trim trim) {
        StoredChannel channel =
                trim.newFirst() == CHANNEL_GONE ? channels.remove(trim.channelId()) : channels.get(trim.channelId());
        if (channel != null) {
            channel.trim(trim.newFirst());
        }
    }

    /**
     * Sets the condition for whether this node may deliver messages. If not, fewer runs stay in memory after they were
     * written. Any thread may call.
     *
     * @param condition evaluated by the writer after each write
     */
    public void keepForDelivery(BooleanSupplier condition) {
        mayDeliver = condition;
    }

    /** Called by the writer after it has written these runs. */
    void written(List<PutRun> runs) {
        for (PutRun run : runs) {
            written.add(run);
            writtenBytes += StoredChannel.bytesOf(run);
        }
        long bytesMax = mayDeliver.getAsBoolean() ? recentBytesMax : recentBytesMax / QUIET_PART;
        while (writtenBytes > bytesMax) {
            PutRun oldest = written.remove();
            writtenBytes -= StoredChannel.bytesOf(oldest);
            StoredChannel channel = channels.get(oldest.channelId());
            if (channel != null) {
                channel.evict(oldest);
            }
        }
    }

    /** The run with this sequence if it is among the newest, which may not be written yet. */
    @Nullable
    PutRun recentAt(long channelId, long sequence) {
        StoredChannel channel = channels.get(channelId);
        return channel == null ? null : channel.recentAt(sequence);
    }

    boolean isKnown(long channelId) {
        return channels.containsKey(channelId);
    }

    /** The first sequence of a channel that can be read; 1 if the channel is unknown. May be called from any thread. */
    public long first(long channelId) {
        StoredChannel channel = channels.get(channelId);
        return channel == null ? 1 : channel.first();
    }

    // Queries of apply

    @Override
    public @Nullable Run runAt(long channelId, long sequence) {
        StoredChannel channel = channels.get(channelId);
        if (channel == null) {
            return null;
        }
        PutRun recent = channel.recentAt(sequence);
        if (recent != null) {
            return summary(recent);
        }
        PutRun oldestRecent = channel.oldestRecent();
        Run found = null;
        if (oldestRecent == null || sequence < oldestRecent.first()) {
            found = writtenAt(channel, channelId, sequence);
        }
        if (oldestRecent == null || sequence > oldestRecent.first()) {
            return found;
        }
        return found != null && found.first() < oldestRecent.first() ? found : summary(oldestRecent);
    }

    private @Nullable Run writtenAt(StoredChannel channel, long channelId, long sequence) {
        for (Run run : writtenFrom(channel, channelId, sequence)) {
            if (run.last() >= sequence) {
                return run;
            }
        }
        return null;
    }

    /** Headers from the run that holds {@code sequence} on, and perhaps of some before it. Trimming comes back for the next ones. */
    private List<Run> writtenFrom(StoredChannel channel, long channelId, long sequence) {
        List<Run> known = channel.readAhead(sequence);
        if (!known.isEmpty()) {
            return known;
        }
        List<Run> headers = new ArrayList<>();
        long bytes = 0;
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(channelId, 0)) {
            for (boolean more = cursor.seek(sequence);
                    more && headers.size() < AHEAD_RUNS && bytes < AHEAD_BYTES;
                    more = cursor.next()) {
                Run run = cursor.run();
                headers.add(run);
                bytes += run.bytes();
            }
        } finally {
            open.unlock();
        }
        channel.setReadAhead(headers);
        return headers;
    }

    @Override
    public @Nullable Run firstRunSince(long channelId, long fromSequence, long timestampNanos) {
        StoredChannel channel = channels.get(channelId);
        if (channel == null) {
            return null;
        }
        PutRun recent = channel.recentSince(fromSequence, timestampNanos);
        if (recent != null && recent.first() <= fromSequence) {
            return summary(recent);
        }
        // A run that is evicted meanwhile is found in the database; unwritten runs were checked above.
        long end = recent == null ? channel.last() : recent.first() - 1;
        Run written = writtenSince(channel, channelId, fromSequence, end, timestampNanos);
        return written != null || recent == null ? written : summary(recent);
    }

    @Override
    public void readUpload(long dataId, Consumer<ByteString> chunks) {
        read(dataId, 1, Long.MAX_VALUE, (number, timestampNanos, chunk) -> chunks.accept(chunk));
    }

    /** Looks among the next few runs, and then with a binary search. */
    private @Nullable Run writtenSince(StoredChannel channel, long channelId, long from, long to, long timestampNanos) {
        long low = from;
        for (Run run : from > to ? List.<Run>of() : writtenFrom(channel, channelId, from)) {
            if (run.last() >= from && run.timestampNanos() >= timestampNanos) {
                return run.first() <= to ? run : null;
            }
            low = Math.max(low, run.last() + 1);
        }
        return low > to ? null : searchSince(channelId, low, to, timestampNanos);
    }

    private @Nullable Run searchSince(long channelId, long from, long to, long timestampNanos) {
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(channelId, 0)) {
            Run found = null;
            long low = from;
            long high = to;
            while (low <= high) {
                long middle = low + (high - low) / 2;
                Run run = cursor.seek(middle) ? cursor.run() : null;
                if (run == null || run.first() > high) {
                    high = middle - 1;
                } else if (run.timestampNanos() >= timestampNanos) {
                    found = run;
                    high = Math.min(run.first(), middle) - 1;
                } else {
                    low = run.last() + 1;
                }
            }
            return found;
        } finally {
            open.unlock();
        }
    }

    static Run summary(PutRun run) {
        return new Run(
                run.first(), run.count(), run.timestampNanos(), run.records().size());
    }

    // Reading

    /** Sets where offloaded messages are read from; null for nowhere. The caller closes the storage. */
    public void fetchFrom(@Nullable RemoteStorage storage) {
        fetcher.use(storage);
    }

    public FetchStats fetchStats() {
        return fetcher.stats();
    }

    @Override
    public long fetchWaitMillis(long channelId, long first, long last) {
        return fetcher.waitMillis(
                block -> block.channelId() == channelId && block.first() <= last && block.last() >= first);
    }

    @Override
    public void requireFetched(long channelId, long sequence) {
        if (lastInMemory(channelId, sequence, sequence) < sequence) {
            requireLocal(channelId, sequence);
        }
    }

    private void requireLocal(long channelId, long sequence) {
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(channelId, 0)) {
            if (cursor.seek(sequence)) {
                requireLocal(cursor, sequence);
            }
        } finally {
            open.unlock();
        }
    }

    /** @throws NotFetchedException if the cursor is at an offloaded run with this message */
    private void requireLocal(RunCursor cursor, long sequence) {
        ObjectBlock block = cursor.offloaded();
        Run run = cursor.run();
        if (block != null && run.first() <= sequence) {
            throw new NotFetchedException(fetcher, block, sequence, run.timestampNanos());
        }
    }

    @Override
    public void read(long channelId, long first, long last, Sink sink) {
        StoredChannel channel = channels.get(channelId);
        long next = first;
        while (channel != null) {
            SequenceRanges hidden = channel.hidden();
            next = hidden.nextAbsent(Math.max(next, channel.first()));
            long end = Math.min(Math.min(last, channel.last()), hidden.nextPresent(next) - 1);
            if (next > end) {
                return;
            }
            for (PutRun run : page(channel, channelId, next, end)) {
                LargeMessageReference large = largeRecordOf(run);
                if (large != null) {
                    readLarge(run, large, sink);
                } else if (!channel.mayHaveHoles()) {
                    RunValue.forEach(run, next, end, sink);
                } else if (!isHole(run)) {
                    RunValue.forEach(run, next, end, withoutRemoved(sink));
                }
                next = Math.max(next, Math.min(end, StoredChannel.lastOf(run)) + 1);
            }
        }
    }

    /** Reads a message that a stream has, unless it is large or only on the disk. */
    void readIfCached(long channelId, long sequence, Sink sink) {
        StoredChannel channel = channels.get(channelId);
        PutRun run = channel == null ? null : cachedAt(channel, channelId, sequence);
        if (run != null && !isHole(run) && largeRecordOf(run) == null) {
            RunValue.forEach(run, sequence, sequence, withoutRemoved(sink));
        }
    }

    private @Nullable PutRun cachedAt(StoredChannel channel, long channelId, long sequence) {
        PutRun recent = channel.recentAt(sequence);
        return recent != null ? recent : loadedAt(channelId, sequence);
    }

    private @Nullable PutRun loadedAt(long channelId, long sequence) {
        PutRun local = readCache.at(channelId, sequence);
        return local != null ? local : fetcher.at(channelId, sequence);
    }

    private static Sink withoutRemoved(Sink sink) {
        return (sequence, timestampNanos, record) -> {
            if (!RunValue.isRemoved(record)) {
                sink.onMessage(sequence, timestampNanos, record);
            }
        };
    }

    /** A large message is always a run of its own. A chunk may begin with any bytes. */
    private static @Nullable LargeMessageReference largeRecordOf(PutRun run) {
        return run.count() == 1 && run.channelId() < LargeMessageReference.DATA_ID_MIN
                ? LargeMessageReference.tryParseRun(run.records())
                : null;
    }

    private void readLarge(PutRun run, LargeMessageReference large, Sink sink) {
        if (sink instanceof ReferenceSink references) {
            references.onLargeMessage(run.first(), run.timestampNanos(), large);
            return;
        }
        readWhole(this, run.first(), run.timestampNanos(), large, sink);
    }

    static void readWhole(
            MessageReader reader, long sequence, long timestampNanos, LargeMessageReference large, Sink sink) {
        List<ByteString> parts = new ArrayList<>(List.of(large.prefix()));
        if (reader.readData(large, parts::add)) {
            sink.onMessage(sequence, timestampNanos, ByteString.copyFrom(parts).concat(large.suffix()));
        }
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        StoredChannel channel = channels.get(channelId);
        if (channel == null) {
            return last;
        }
        long next = Math.max(first, channel.first());
        while (next <= Math.min(last, channel.last()) && channel.recentAt(next) == null) {
            PutRun cached = loadedAt(channelId, next);
            if (cached == null) {
                return next - 1;
            }
            next = StoredChannel.lastOf(cached) + 1;
        }
        return last;
    }

    @Override
    public void preload(long channelId, long first, long last) {
        long known = lastInMemory(channelId, first, last);
        StoredChannel channel = channels.get(channelId);
        if (known < last && channel != null) {
            writtenPage(channel, channelId, known + 1, last).forEach(readCache::add);
        }
    }

    /** The next runs, at least one unless the messages were trimmed meanwhile. Memory is asked first: see {@link StoredChannel}. */
    private List<PutRun> page(StoredChannel channel, long channelId, long next, long end) {
        PutRun known = cachedAt(channel, channelId, next);
        if (known != null) {
            return List.of(known);
        }
        List<PutRun> page = writtenPage(channel, channelId, next, end);
        if (!page.isEmpty() && StoredChannel.lastOf(page.get(page.size() - 1)) > end) {
            readCache.add(page.get(page.size() - 1));
        }
        boolean isMissing = page.isEmpty() || page.get(0).first() > next;
        if (isMissing && next >= channel.first()) {
            throw new CorruptMessageException("message " + next + " of channel " + channelId + " is missing");
        }
        return isMissing ? List.of() : page;
    }

    private List<PutRun> writtenPage(StoredChannel channel, long channelId, long next, long end) {
        if (channel.mayHaveHoles()) {
            return pageWithHoles(
                    channelId, next, Math.min(Math.min(end, channel.last()), channel.recentAfter(next) - 1));
        }
        List<PutRun> page = new ArrayList<>();
        long bytes = 0;
        long expected = next;
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(channelId, readaheadBytes(next, end))) {
            for (boolean more = cursor.seek(next);
                    more && expected <= end && bytes < PAGE_BYTES;
                    more = cursor.next()) {
                PutRun run = cursor.read();
                if (run == null && page.isEmpty()) {
                    requireLocal(channelId, next); // a stub may have replaced the blob since this cursor was opened
                }
                if (run == null || (!page.isEmpty() && run.first() != expected)) {
                    break; // the next round finds out whether this is a hole
                }
                page.add(run);
                bytes += StoredChannel.bytesOf(run);
                expected = StoredChannel.lastOf(run) + 1;
            }
            return page;
        } finally {
            open.unlock();
        }
    }

    private static long readaheadBytes(long next, long end) {
        return end - next > LONG_READ_MESSAGES ? READAHEAD_BYTES : 0;
    }

    /**
     * Written runs from {@code next} on. A run without records stands for each hole, so that the page has no gap, and the cache can tell that
     * a hole needs no read.
     *
     * @param end all runs up to this sequence are written
     */
    private List<PutRun> pageWithHoles(long channelId, long next, long end) {
        List<PutRun> page = new ArrayList<>();
        long bytes = 0;
        long expected = next;
        Lock open = database.use();
        try (RunCursor cursor = database.consistentCursor(channelId, readaheadBytes(next, end))) {
            boolean more = cursor.seek(next);
            while (expected <= end && bytes < PAGE_BYTES) {
                long holeEnd = more ? Math.min(end + 1, cursor.run().first()) : end + 1;
                PutRun run = holeEnd > expected ? hole(channelId, expected, holeEnd) : cursor.read();
                if (run == null && !page.isEmpty()) {
                    break; // the next round finds out whether it is offloaded
                } else if (run == null) {
                    requireLocal(cursor, next);
                    throw new CorruptMessageException(
                            "the blob of message " + expected + " of channel " + channelId + " is missing");
                }
                page.add(run);
                bytes += StoredChannel.bytesOf(run);
                expected = StoredChannel.lastOf(run) + 1;
                if (!isHole(run) && expected <= end) {
                    more = cursor.next();
                }
            }
            return page;
        } finally {
            open.unlock();
        }
    }

    static PutRun hole(long channelId, long first, long end) {
        return new PutRun(channelId, first, (int) Math.min(Integer.MAX_VALUE, end - first), 0, ByteString.EMPTY);
    }

    private static boolean isHole(PutRun run) {
        return run.records().isEmpty();
    }
}
