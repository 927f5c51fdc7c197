package io.stanchion.node.oldstore;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.stanchion.proto.Varints;
import io.stanchion.proto.stan.MsgProto;
import java.io.IOException;

/** A message of the old store. */
public final class StoredMessage {
    private static final byte[] NOTHING = {};

    private final long sequence;
    private final long timestampNanos;
    private final byte[] reply;
    private final byte[] data;

    /** The size of the message's record in the old store; 0 if the message is lost. */
    private final int recordBytes;

    private StoredMessage(long sequence, long timestampNanos, byte[] reply, byte[] data, int recordBytes) {
        this.recordBytes = recordBytes;
        this.sequence = sequence;
        this.timestampNanos = timestampNanos;
        this.reply = reply;
        this.data = data;
    }

    /** A placeholder for a message that is lost. nats-streaming-server fills gaps with empty messages, too. */
    public static StoredMessage lost(long sequence, long timestampNanos) {
        return new StoredMessage(sequence, timestampNanos, NOTHING, NOTHING, 0);
    }

    /**
     * A message of the Raft log.
     *
     * @param growth how much longer a payload is in the files of the messages
     */
    public static StoredMessage of(MsgProto message, int growth) {
        int length = message.getData().size();
        int stored = length == 0 ? 0 : length + growth;
        return new StoredMessage(
                message.getSequence(),
                message.getTimestamp(),
                message.getReplyBytes().toByteArray(),
                message.getData().toByteArray(),
                message.getSerializedSize() + stored - length + Varints.size(stored) - Varints.size(length));
    }

    /** Reads a pb.MsgProto. Not with the generated parser, because that one refuses subjects that are not UTF-8. */
    public static StoredMessage parse(byte[] content, int length) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(content, 0, length);
        long sequence = 0;
        long timestamp = 0;
        byte[] reply = NOTHING;
        byte[] data = NOTHING;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 1 -> sequence = in.readUInt64();
                case 3 -> reply = in.readByteArray();
                case 4 -> data = in.readByteArray();
                case 5 -> timestamp = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        return new StoredMessage(sequence, timestamp, reply, data, length);
    }

    public long sequence() {
        return sequence;
    }

    public long timestampNanos() {
        return timestampNanos;
    }

    /** Bytes of a subject; none as a rule. */
    public byte[] reply() {
        return reply;
    }

    public byte[] data() {
        return data;
    }

    public int recordBytes() {
        return recordBytes;
    }

    public StoredMessage with(byte[] otherData) {
        return new StoredMessage(sequence, timestampNanos, reply, otherData, recordBytes);
    }
}
