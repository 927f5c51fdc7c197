package io.stanchion.raftsm.model.row;

import io.stanchion.proto.command.DigestProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A fingerprint of a replica's state. Replicas that have applied the same entries have equal digests, also after a restart.
 *
 * @param version what is covered, and how: digests of different versions can't be compared
 * @param since log index of the entry with which the chains of the channels began; 0 if that was not agreed on, and nothing can be compared
 * @param tables for each table the sum of its rows' fingerprints
 */
public record Digest(int version, long since, List<Long> tables) {
    /** Must be raised when the content of a row or the computation of a fingerprint changes. */
    public static final int VERSION = 5;

    public Digest {
        tables = List.copyOf(tables);
    }

    public static Digest from(DigestProto proto) {
        return new Digest(proto.getVersion(), proto.getSince(), proto.getTablesList());
    }

    public DigestProto toProto() {
        return DigestProto.newBuilder()
                .setVersion(version)
                .setSince(since)
                .addAllTables(tables)
                .build();
    }

    /** Whether the two can be compared at all. */
    public boolean isComparableTo(Digest other) {
        return since > 0 && version == other.version && since == other.since;
    }

    /** Names of the tables in which they differ. */
    public List<String> differences(Digest other) {
        List<String> names = new ArrayList<>();
        for (ChangeSet.Table table : ChangeSet.Table.values()) {
            int at = table.number();
            if (at < tables.size()
                    && at < other.tables.size()
                    && !tables.get(at).equals(other.tables.get(at))) {
                names.add(
                        table == ChangeSet.Table.META
                                ? "the machine"
                                : table.name().toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }

    /** Short enough for a line of a log or a monitoring page. */
    @Override
    public String toString() {
        long sum = 0;
        for (long table : tables) {
            sum = sum * 31 + table;
        }
        return version + "." + since + "." + Long.toHexString(sum);
    }
}
