package io.stanchion.node.oldstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ImportMessagesProto;
import java.util.Arrays;

/** Collects messages of one channel for one command. */
public final class MessageBatch {
    private static final int BYTES_MAX = 256 << 10;
    private static final int MESSAGES_MAX = 2_000;

    /** Fields 3 and 4 of pb.MsgProto, length-delimited. */
    private static final byte REPLY_TAG = 3 << 3 | 2;

    private static final byte DATA_TAG = 4 << 3 | 2;

    private final ImportMessagesProto.Builder command = ImportMessagesProto.newBuilder();
    private byte[] records = new byte[1 << 10];
    private int length;
    private long lastNanos;

    /** @param followsNanos timestamp of the message before the first one; 0 if there is none */
    public MessageBatch(String channel, long followsNanos) {
        command.setChannel(channel).setPreviousTimestampNanos(followsNanos);
    }

    /** For a channel whose messages were all deleted: the next one that is published gets this sequence. */
    public static MessageBatch continuingAt(String channel, long sequence) {
        MessageBatch batch = new MessageBatch(channel, 0);
        batch.command.setFirstSequence(sequence);
        return batch;
    }

    public void add(StoredMessage message) {
        if (isEmpty()) {
            command.setFirstSequence(message.sequence());
        }
        command.addTimestamps(message.timestampNanos() - lastNanos);
        lastNanos = message.timestampNanos();
        int record = fieldLength(message.reply()) + fieldLength(message.data());
        int needed = length + Varints.BYTES_MAX + record;
        if (needed > records.length) {
            records = Arrays.copyOf(records, Math.max(needed, 2 * records.length));
        }
        length = Varints.write(record, records, length);
        writeField(REPLY_TAG, message.reply());
        writeField(DATA_TAG, message.data());
    }

    /** What a message counts for the limit {@code max_bytes} of this cluster. */
    public static int bytesOf(StoredMessage message) {
        int record = fieldLength(message.reply()) + fieldLength(message.data());
        return Varints.size(record) + record;
    }

    /** An empty field is not written at all. */
    private static int fieldLength(byte[] field) {
        return field.length == 0 ? 0 : 1 + Varints.size(field.length) + field.length;
    }

    private void writeField(byte tag, byte[] field) {
        if (field.length > 0) {
            records[length] = tag;
            length = Varints.write(field.length, records, length + 1);
            System.arraycopy(field, 0, records, length, field.length);
            length += field.length;
        }
    }

    public boolean isEmpty() {
        return command.getTimestampsCount() == 0;
    }

    /** Whether the batch stays small with this message. A single large one is always accepted. */
    public boolean hasCapacityFor(StoredMessage message) {
        return isEmpty()
                || (length + message.data().length <= BYTES_MAX && command.getTimestampsCount() < MESSAGES_MAX);
    }

    public long lastNanos() {
        return lastNanos;
    }

    public int messages() {
        return command.getTimestampsCount();
    }

    /** Nothing may be added afterwards. */
    public CommandProto toCommand() {
        ByteString content = UnsafeByteOperations.unsafeWrap(records, 0, length);
        return CommandProto.newBuilder()
                .setImportMessages(command.setRecords(content))
                .build();
    }
}
