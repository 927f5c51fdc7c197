package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows that changed since the last drain, each once. A row that replaces a deleted one under the same key was created later and is
 * listed later, so writing them in this order ends with the right one.
 */
public final class DirtyRows {
    /** Has null in place of a deleted row that is drained already. */
    private final List<@Nullable StoredRow> listed = new ArrayList<>();

    /** The positions in {@link #listed} of the rows that the present entry has deleted. */
    private final List<Integer> justDeleted = new ArrayList<>();

    // The beginning of the next change set
    private List<ChangeSet.Trim> trims = new ArrayList<>();
    private List<ChangeSet.Row> rows = new ArrayList<>();

    private final List<ChannelRuns> appended = new ArrayList<>();
    private final List<ChannelRuns> shrunk = new ArrayList<>();
    private final Fingerprint fingerprint = new Fingerprint();
    private final RollingDigest digest = new RollingDigest(fingerprint);
    private final MemoryBudget budget = new MemoryBudget();
    private final LargeMessages largeMessages = new LargeMessages(this);
    private final List<ChangeSet.PutRun> chunks = new ArrayList<>();

    private final List<ObjectBlock> offloaded = new ArrayList<>();
    private final StreamRowCache index;
    private final TreeMap<Long, SequenceRanges> deleted = new TreeMap<>();
    private Consumer<StoredRow> observer = row -> {};

    public DirtyRows(IndexStore store) {
        index = new StreamRowCache(store, fingerprint);
    }

    /** The rows of streams that are not on the heap. */
    public StreamRowCache index() {
        return index;
    }

    /** Reports each change from now on, as {@link StoredRow#aggregate} of its row. There is one observer. */
    public void observe(Consumer<StoredRow> newObserver) {
        observer = newObserver;
    }

    void onChanged(StoredRow row) {
        observer.accept(row.aggregate());
    }

    /** Every row is charged to it. */
    public MemoryBudget budget() {
        return budget;
    }

    public LargeMessages largeMessages() {
        return largeMessages;
    }

    void list(ChangeSet.PutRun chunk) {
        chunks.add(chunk);
    }

    /** Passes on the chunks of this data that the store does not have yet. */
    void readUndrained(long dataId, Consumer<ByteString> reader) {
        chunks.stream()
                .filter(run -> run.channelId() == dataId)
                .forEach(run -> reader.accept(RunRecordCursor.first(run.records())));
    }

    /** Tells the store to drop its copy of the runs of this block. */
    public void listOffloaded(ObjectBlock block) {
        offloaded.add(block);
    }

    void listDeleted(long channelId, SequenceRanges all) {
        deleted.put(channelId, all);
    }

    /** Passes on the ID and {@link ChannelMessageStats#deleted} of each channel that has deleted a message since the last call. */
    public void drainDeleted(BiConsumer<Long, SequenceRanges> store) {
        while (!deleted.isEmpty()) {
            Map.Entry<Long, SequenceRanges> next = deleted.pollFirstEntry();
            store.accept(next.getKey(), next.getValue());
        }
    }

    /** Returns the position of the row. */
    int list(StoredRow row) {
        listed.add(row);
        return listed.size() - 1;
    }

    void onDeleted(int position) {
        justDeleted.add(position);
    }

    void list(ChannelRuns runs) {
        appended.add(runs);
    }

    void listHoles(ChannelRuns runs) {
        shrunk.add(runs);
    }

    Fingerprint fingerprint() {
        return fingerprint;
    }

    public RollingDigest digest() {
        return digest;
    }

    /** Adds the changed rows to the digest. The next drain still lists them. */
    public void count() {
        index.commit();
        for (StoredRow row : listed) {
            if (row != null) {
                row.count();
            }
        }
    }

    public ChangeSet drain() {
        List<ChangeSet.PutRun> runs = drainRuns();
        StreamRowCache.Writes indexWrites =
                index.drain(); // first, because the rows of streams have the digests of the index
        List<ChangeSet.Holes> holes = new ArrayList<>();
        shrunk.forEach(channel -> channel.drainHolesTo(holes));
        shrunk.clear();
        for (int i = 0; i < listed.size(); i++) {
            drainRow(i);
        }
        listed.clear();
        List<ObjectBlock> blocks = List.copyOf(offloaded);
        offloaded.clear();
        ChangeSet changes = new ChangeSet(runs, blocks, holes, trims, rows, indexWrites);
        trims = new ArrayList<>();
        rows = new ArrayList<>();
        return changes;
    }

    private void drainRow(int position) {
        StoredRow row = listed.set(position, null);
        if (row != null) {
            row.drainTo(trims, rows);
        }
    }

    /**
     * Only the messages; their channels' rows stay listed. Of deleted objects, only the keys are kept from here on, because the memory budget no
     * longer covers them.
     */
    public List<ChangeSet.PutRun> drainRuns() {
        for (int i = 0; i < justDeleted.size(); i++) {
            drainRow(justDeleted.get(i));
        }
        justDeleted.clear();
        List<ChangeSet.PutRun> runs = new ArrayList<>(chunks);
        chunks.clear();
        appended.forEach(channel -> channel.drainTo(runs));
        appended.clear();
        return runs;
    }
}
