package io.stanchion.node.delivery.large;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.LargeRecord;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.store.codec.MessageReader;

/**
 * One delivery of a large message, before its data is read.
 *
 * @param channel the name that the subscriber knows, without the account
 */
public record LargeMessage(
        String channel, long sequence, long timestampNanos, int redeliveryCount, LargeRecord record) {
    /** Reads the data, and writes the message as a pb.MsgProto. Blocks. Returns false if the message was deleted meanwhile. */
    boolean tryWrite(MessageReader reader, ChunkedBuffer target) {
        ByteString head = MsgProto.newBuilder()
                .setSequence(sequence)
                .setSubject(channel)
                .build()
                .toByteString();
        target.append(head.concat(record.prefix()).toByteArray());
        boolean isComplete = reader.readData(record, chunk -> target.append(chunk.toByteArray()));
        target.append(MsgProto.newBuilder()
                .setTimestamp(timestampNanos)
                .setRedelivered(redeliveryCount > 0)
                .setRedeliveryCount(redeliveryCount)
                .build()
                .toByteArray());
        return isComplete;
    }
}
