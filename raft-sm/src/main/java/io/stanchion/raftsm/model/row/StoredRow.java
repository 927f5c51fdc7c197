package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.budget.MemoryBudget;
import java.util.List;

/**
 * A part of the state that has a row in the store. After each change {@link #changed} must be called; the next drain writes the row once.
 */
public abstract class StoredRow {
    private static final int UNLISTED = -1;

    private final DirtyRows changeLog;

    /** The position among the rows that have changed since the last drain. */
    private int listedAt = UNLISTED;

    private boolean deleted;

    /** The fingerprint of this row that is contained in the digest at present. */
    private long counted;

    protected StoredRow(DirtyRows changeLog) {
        this.changeLog = changeLog;
    }

    /** False if another part writes this one's state into its own row. */
    public boolean hasRow() {
        return true;
    }

    /** The object that this row is a part of, for an observer of changes; the row itself if it stands alone. */
    protected StoredRow aggregate() {
        return this;
    }

    public final void changed() {
        changeLog.onChanged(this);
        if (listedAt == UNLISTED && hasRow()) {
            listedAt = changeLog.list(this);
        }
    }

    public final void delete() {
        deleted = true;
        changed();
        if (listedAt != UNLISTED) {
            changeLog.onDeleted(listedAt);
        }
        closeCharges();
    }

    /** Releases this object's charges to the memory budget. */
    protected void closeCharges() {}

    public final MemoryBudget budget() {
        return changeLog.budget();
    }

    public final boolean isDeleted() {
        return deleted;
    }

    final void drainTo(List<ChangeSet.Trim> trims, List<ChangeSet.Row> rows) {
        listedAt = UNLISTED;
        drainTrims(trims);
        ChangeSet.Row row = new ChangeSet.Row(table(), key(), deleted ? null : value());
        count(row);
        rows.add(row);
    }

    /** Updates the digest with the present content of this row. */
    public final void count() {
        count(new ChangeSet.Row(table(), key(), deleted ? null : value()));
    }

    private void count(ChangeSet.Row row) {
        counted = changeLog.digest().replace(deleted ? row : comparable(row), counted);
    }

    public final ChangeSet.Row comparableRow() {
        return comparable(row());
    }

    /** The part of this row that is equal on all replicas. */
    protected ChangeSet.Row comparable(ChangeSet.Row row) {
        return row;
    }

    public final Fingerprint fingerprint() {
        return changeLog.fingerprint();
    }

    public final ChangeSet.Row row() {
        return new ChangeSet.Row(table(), key(), value());
    }

    /** Adds deleted ranges of messages; only channels have any. */
    protected void drainTrims(List<ChangeSet.Trim> trims) {}

    protected abstract ChangeSet.Table table();

    protected abstract ByteString key();

    protected abstract ByteString value();
}
