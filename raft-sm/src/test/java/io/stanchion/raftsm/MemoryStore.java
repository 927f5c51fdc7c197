package io.stanchion.raftsm;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.proto.stream.StreamRow;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A store that keeps all it is given in memory, and insists on being given it properly. */
public final class MemoryStore implements RunIndex, IndexStore {
    private final TreeMap<IndexKey, ByteString> index = new TreeMap<>();
    private final Map<ChangeSet.Table, TreeMap<String, ChangeSet.Row>> tables = new TreeMap<>();
    private final Map<Long, NavigableMap<Long, ChangeSet.PutRun>> channels = new TreeMap<>();

    /** By channel, the last run since the last write that came after a gap. */
    private final Map<Long, Long> afterGap = new TreeMap<>();

    private int indexReads;
    private int indexSeeks;
    private int scannedRows;

    public void write(ChangeSet changes) {
        changes.runs().forEach(this::put);
        changes.trims().forEach(trim -> {
            NavigableMap<Long, ChangeSet.PutRun> runs = runs(trim.channelId());
            while (!runs.isEmpty() && lastOf(runs.firstEntry().getValue()) < trim.newFirst()) {
                runs.pollFirstEntry();
            }
            if (trim.newFirst() == Long.MAX_VALUE) {
                channels.remove(trim.channelId());
            }
        });
        changes.rows().forEach(this::put);
        write(changes.index());
        checkGapsAreTrimmed();
    }

    private void write(StreamRowCache.Writes writes) {
        writes.rows().forEach(row -> index.compute(row.key(), (key, former) -> row.value()));
        writes.droppedSpaces()
                .forEach(space -> index.subMap(IndexKey.startOf(space), IndexKey.startOf(space + 1))
                        .clear());
    }

    public int indexReads() {
        return indexReads;
    }

    public int indexSeeks() {
        return indexSeeks;
    }

    /** Lookups, seeks and scanned rows. */
    public int rowsRead() {
        return indexReads + scannedRows;
    }

    public int indexRows() {
        return index.size();
    }

    @Override
    public @Nullable ByteString get(IndexKey key) {
        indexReads++;
        return index.get(key);
    }

    @Override
    public List<Entry> scan(IndexKey from, IndexKey to, Order order, int max, LongConsumer onDeleted) {
        indexSeeks++;
        NavigableMap<IndexKey, ByteString> range = index.subMap(from, true, to, false);
        List<Entry> found = (order == Order.ASCENDING ? range : range.descendingMap())
                .entrySet().stream()
                        .limit(max)
                        .map(row -> new Entry(row.getKey(), row.getValue()))
                        .toList();
        scannedRows += 1 + found.size();
        return found;
    }

    @Override
    public ByteString keyOf(ByteString name, int start, int end) {
        return name.substring(start, end);
    }

    @Override
    public boolean hashesNames() {
        return false;
    }

    @Override
    public long cacheBytesMax() {
        return EMPTY.cacheBytesMax();
    }

    /** An import may skip sequences once its channel is empty. The trim that has emptied it comes after the runs of the same write.
     * Only a mirror or a loaded stream may skip sequences at any time. */
    private void checkGapsAreTrimmed() {
        afterGap.forEach((channelId, first) -> {
            Long before = runs(channelId).lowerKey(first);
            if (before != null && !maySkip(channelId)) {
                throw new AssertionError("run " + first + " does not follow " + before + ", which was not trimmed");
            }
        });
        afterGap.clear();
    }

    private boolean maySkip(long channelId) {
        ChangeSet.Row row =
                tables.getOrDefault(ChangeSet.Table.CHANNELS, new TreeMap<>()).get(hex(RowKeys.of(channelId)));
        try {
            StreamRow stream = row == null
                    ? StreamRow.getDefaultInstance()
                    : ChannelRecord.parseFrom(row.value()).getStream();
            return stream.getConfig().hasMirror() || stream.hasLoad();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    public void put(ChangeSet.PutRun run) {
        NavigableMap<Long, ChangeSet.PutRun> runs = runs(run.channelId());
        long next = runs.isEmpty() ? run.first() : lastOf(runs.lastEntry().getValue()) + 1;
        if (run.first() < next) {
            throw new AssertionError("run " + run.first() + " begins before the end of run " + runs.lastKey());
        }
        if (run.first() > next) {
            afterGap.put(run.channelId(), run.first());
        }
        runs.put(run.first(), run);
    }

    private void put(ChangeSet.Row row) {
        Map<String, ChangeSet.Row> table = tables.computeIfAbsent(row.table(), t -> new TreeMap<>());
        String key = hex(row.key());
        if (row.value() == null) {
            table.remove(key);
        } else {
            table.put(key, row);
        }
    }

    /** Rows by table and key, for comparing. */
    public static Map<String, ByteString> byKey(Iterable<ChangeSet.Row> rows) {
        Map<String, ByteString> byKey = new TreeMap<>();
        rows.forEach(row -> byKey.put(row.table() + " " + hex(row.key()), row.value()));
        return byKey;
    }

    private static String hex(ByteString bytes) {
        StringBuilder hex = new StringBuilder();
        for (byte b : bytes.toByteArray()) {
            hex.append(Character.forDigit((b >> 4) & 15, 16)).append(Character.forDigit(b & 15, 16));
        }
        return hex.toString();
    }

    public List<ChangeSet.Row> rows() {
        List<ChangeSet.Row> rows = new ArrayList<>();
        tables.values().forEach(table -> rows.addAll(table.values()));
        return rows;
    }

    public MachineState restore() {
        return MachineState.restore(this, this, rows());
    }

    /** What the messages from {@code first} on weigh, a cut run counted by its part. */
    public long bytesFrom(long channelId, long first) {
        long bytes = 0;
        for (ChangeSet.PutRun run : runs(channelId).values()) {
            if (lastOf(run) >= first) {
                long size = run.records().size();
                bytes += size - size * Math.max(0, first - run.first()) / run.count();
            }
        }
        return bytes;
    }

    @Override
    public void readUpload(long dataId, Consumer<ByteString> chunks) {
        runs(dataId).values().forEach(run -> chunks.accept(RunRecordCursor.first(run.records())));
    }

    @Override
    public @Nullable Run runAt(long channelId, long sequence) {
        NavigableMap<Long, ChangeSet.PutRun> runs = runs(channelId);
        Map.Entry<Long, ChangeSet.PutRun> entry = runs.floorEntry(sequence);
        if (entry == null || lastOf(entry.getValue()) < sequence) {
            entry = runs.higherEntry(sequence);
        }
        return entry == null ? null : summary(entry.getValue());
    }

    @Override
    public @Nullable Run firstRunSince(long channelId, long fromSequence, long timestampNanos) {
        for (ChangeSet.PutRun run : runs(channelId).values()) {
            if (lastOf(run) >= fromSequence && run.timestampNanos() >= timestampNanos) {
                return summary(run);
            }
        }
        return null;
    }

    private NavigableMap<Long, ChangeSet.PutRun> runs(long channelId) {
        return channels.computeIfAbsent(channelId, id -> new TreeMap<>());
    }

    private static long lastOf(ChangeSet.PutRun run) {
        return run.first() + run.count() - 1;
    }

    private static Run summary(ChangeSet.PutRun run) {
        return new Run(
                run.first(), run.count(), run.timestampNanos(), run.records().size());
    }
}
