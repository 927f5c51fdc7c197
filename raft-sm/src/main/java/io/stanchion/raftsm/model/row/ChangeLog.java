package io.stanchion.raftsm.model.row;

import io.stanchion.raftsm.budget.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The rows that changed since the last drain, each once. A row that replaces a deleted one under the same key was created later and is
 * listed later, so writing them in this order ends with the right one.
 */
public final class ChangeLog {
    private final List<StoredRow> listed = new ArrayList<>();
    private final List<ChannelRuns> appended = new ArrayList<>();
    private final Fingerprint fingerprint = new Fingerprint();
    private final RollingDigest digest = new RollingDigest(fingerprint);
    private final MemoryBudget budget = new MemoryBudget();
    private final LargeMessages largeMessages = new LargeMessages(this);
    private final List<Changes.PutRun> chunks = new ArrayList<>();

    private Consumer<StoredRow> observer = row -> {};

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

    void list(Changes.PutRun chunk) {
        chunks.add(chunk);
    }

    void list(StoredRow row) {
        listed.add(row);
    }

    void list(ChannelRuns runs) {
        appended.add(runs);
    }

    Fingerprint fingerprint() {
        return fingerprint;
    }

    public RollingDigest digest() {
        return digest;
    }

    /** Adds the changed rows to the digest. The next drain still lists them. */
    public void count() {
        listed.forEach(StoredRow::count);
    }

    public Changes drain() {
        List<Changes.PutRun> runs = drainRuns();
        List<Changes.Trim> trims = new ArrayList<>();
        List<Changes.Row> rows = new ArrayList<>(listed.size());
        for (StoredRow row : listed) {
            row.drainTo(trims, rows);
        }
        listed.clear();
        return new Changes(runs, trims, rows);
    }

    /** Only the messages; their channels' rows stay listed. */
    public List<Changes.PutRun> drainRuns() {
        List<Changes.PutRun> runs = new ArrayList<>(chunks);
        chunks.clear();
        appended.forEach(channel -> channel.drainTo(runs));
        appended.clear();
        return runs;
    }
}
