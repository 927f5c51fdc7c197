package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import io.stanchion.node.raft.StoreAdmissionPolicy;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import java.util.function.BooleanSupplier;

/** Keeps out of the log what the database cannot store. One such message would stop all others, because they are committed in order. */
public record SqlConstraints(ColumnLimits capacity, BooleanSupplier isDown) implements StoreAdmissionPolicy {
    /** Sequence, timestamp, the framing of the fields, and what encryption adds. */
    private static final int MESSAGE_OVERHEAD_BYTES = 96;

    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    @Override
    public Refusal.Code publishRefusal() {
        return isDown.getAsBoolean() ? Refusal.Code.DATABASE_UNAVAILABLE : Refusal.Code.NONE;
    }

    @Override
    public Refusal.Code refusalOf(String channel, long recordBytes) {
        if (!capacity.canStore(channel)) {
            return Refusal.Code.INVALID_CHANNEL;
        }
        long bytes = recordBytes + (long) UTF8_BYTES_PER_CHAR_MAX * channel.length() + MESSAGE_OVERHEAD_BYTES;
        return bytes > capacity.messageBytesMax() ? Refusal.Code.TOO_LARGE : Refusal.Code.NONE;
    }

    @Override
    public Refusal.Code refusalOf(CommandProto command) {
        return switch (command.getCommandCase()) {
            case OPEN_SESSION ->
                capacity.canStore(command.getOpenSession().getHeartbeatInbox())
                        ? Refusal.Code.NONE
                        : Refusal.Code.NOT_PERMITTED;
            case SUBSCRIBE -> refusalOf(command.getSubscribe().getChannel(), 0);
            case CREATE_CHANNEL -> refusalOf(command.getCreateChannel().getChannel(), 0);
            case APPEND ->
                refusalOf(
                        command.getAppend().getChannel(),
                        largestOf(command.getAppend().getRecords())
                                + command.getUpload().getBytes());
            case IMPORT_MESSAGES ->
                refusalOf(
                        command.getImportMessages().getChannel(),
                        largestOf(command.getImportMessages().getRecords())
                                + command.getUpload().getBytes());
            case DEAD_LETTERS ->
                command.getDeadLetters().getLettersList().stream()
                        .map(letter -> refusalOf(letter.getChannel(), bytesOfLetter(letter.getRecord())))
                        .filter(code -> code != Refusal.Code.NONE)
                        .findFirst()
                        .orElse(Refusal.Code.NONE);
            default -> Refusal.Code.NONE;
        };
    }

    private static long largestOf(ByteString run) {
        long largest = 0;
        for (RunRecordCursor records = new RunRecordCursor(run); records.next(); ) {
            largest = Math.max(largest, records.end() - records.start());
        }
        return largest;
    }

    /** The letter of a large message only refers to the data, but its row has all of it. */
    private static long bytesOfLetter(ByteString run) {
        LargeMessageReference large = LargeMessageReference.tryParseRun(run);
        return run.size() + (large == null ? 0L : large.dataBytes());
    }
}
