package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the store must write to catch up with the model: the difference between two calls of {@code MachineState.drainChanges()}.
 * Apply the lists in the order of the components. A run follows the previous one of its channel, unless an import has skipped sequences;
 * then {@code trims} deletes everything before the gap.
 */
public record ChangeSet(
        List<PutRun> runs,
        List<ObjectBlock> offloaded,
        List<Holes> holes,
        List<Trim> trims,
        List<Row> rows,
        StreamRowCache.Writes index) {

    /** Messages {@code first..first+count-1}, as they came: {@code records} is AppendProto.records, without what was refused. */
    public record PutRun(long channelId, long first, int count, long timestampNanos, ByteString records) {}

    /**
     * A stream has removed messages of one run, and the store should free their space. A run appears at most once.
     *
     * @param kept the offsets of the other messages; if there are none, the run is deleted
     */
    public record Holes(long channelId, long first, BitSet kept) {}

    /** All messages of this channel below {@code newFirst} were deleted; {@code Long.MAX_VALUE} means that the channel itself was. */
    public record Trim(long channelId, long newFirst) {}

    /** A row of a small table; a null value deletes it. */
    public record Row(Table table, ByteString key, @Nullable ByteString value) {}

    public enum Table {
        META(0),
        CHANNELS(1),
        SESSIONS(2),
        SUBSCRIPTIONS(3),
        GATEWAYS(4);

        /** The position of this table in a digest. */
        private final int number;

        Table(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }
}
