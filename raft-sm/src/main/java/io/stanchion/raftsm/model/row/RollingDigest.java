package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * For each table, the sum of its rows' fingerprints. When a row changes, its old fingerprint is subtracted and the new
 * one added.
 */
public final class RollingDigest {
    private final Fingerprint fingerprint;
    private final long[] tables = new long[ChangeSet.Table.values().length];

    public RollingDigest(Fingerprint fingerprint) {
        this.fingerprint = fingerprint;
    }

    /**
     * Updates the digest for one row.
     *
     * @param row the current content
     * @param counted the previous result for this row; 0 if the row is new
     * @return the row's current fingerprint; 0 if the row is deleted
     */
    public long replace(ChangeSet.Row row, long counted) {
        ByteString value = row.value();
        long now = value == null ? 0 : fingerprint.of(row.table(), row.key(), value);
        tables[row.table().number()] += now - counted;
        return now;
    }

    public List<Long> tables() {
        List<Long> sums = new ArrayList<>(tables.length);
        for (long sum : tables) {
            sums.add(sum);
        }
        return sums;
    }
}
