package io.stanchion.raftsm;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that a test has applied, as an input for the fuzzer. The bytes are a {@link Batch} with one merged batch for each entry, whose
 * {@code number} is the term.
 */
public final class RecordedLog {
    /** Later entries are not recorded, because the fuzzer tries fewer inputs if they are long. */
    private static final int ENTRIES_MAX = 60;

    /** The year 2116. The leader's clock sets the time of an entry, so no request can bring a later one. */
    private static final long TIME_NANOS_MAX = 1L << 62;

    private final Batch.Builder entries = Batch.newBuilder();

    public record Entry(long term, long timeNanos, List<CommandProto> commands) {}

    public void add(long term, long timeNanos, CommandProto command) {
        if (entries.getMergedCount() < ENTRIES_MAX) {
            entries.addMergedBuilder().setNumber(term).setTimeNanos(timeNanos).addCommands(command);
        }
    }

    public byte[] toBytes() {
        return entries.build().toByteArray();
    }

    /** Reads any bytes, up to the first malformed entry. As in Raft, terms never decrease. */
    public static List<Entry> read(byte[] bytes) {
        List<Entry> read = new ArrayList<>();
        int term = 1;
        for (Batch entry : batchesIn(bytes)) {
            term = Math.max(term, (int) entry.getNumber());
            read.add(new Entry(term, Math.min(entry.getTimeNanos(), TIME_NANOS_MAX), entry.getCommandsList()));
        }
        return read;
    }

    private static List<Batch> batchesIn(byte[] bytes) {
        try {
            return Batch.parseFrom(bytes).getMergedList();
        } catch (InvalidProtocolBufferException e) {
            return e.getUnfinishedMessage() instanceof Batch begun ? begun.getMergedList() : List.of();
        }
    }
}
