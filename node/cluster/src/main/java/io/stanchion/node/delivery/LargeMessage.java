package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.store.MessageReader;

/**
 * One delivery of a large message, before its data is read.
 *
 * @param channel the name that the subscriber knows, without the account
 * @param head what the subscriber gets before the data
 * @param tail what it gets after the data
 */
record LargeMessage(String channel, long sequence, ByteString head, LargeMessageReference record, ByteString tail) {
    /** The message as a pb.MsgProto. */
    static LargeMessage ofStreaming(
            String channel, long sequence, long timestampNanos, int redeliveryCount, LargeMessageReference record) {
        ByteString head = MsgProto.newBuilder()
                .setSequence(sequence)
                .setSubject(channel)
                .build()
                .toByteString();
        ByteString tail = MsgProto.newBuilder()
                .setTimestamp(timestampNanos)
                .setRedelivered(redeliveryCount > 0)
                .setRedeliveryCount(redeliveryCount)
                .build()
                .toByteString();
        return new LargeMessage(channel, sequence, head.concat(record.prefix()), record, tail);
    }

    /**
     * Reads the data, and writes the whole message. Blocks. Returns false if the message was deleted meanwhile.
     *
     * @param firstChunk 1, or the chunk at which an earlier call has stopped
     */
    boolean tryWrite(MessageReader reader, long firstChunk, ChunkedBuffer target) {
        if (!target.isReadable()) {
            append(head, target);
        }
        reader.read(record.dataId(), firstChunk, Long.MAX_VALUE, (number, nanos, chunk) -> append(chunk, target));
        boolean isComplete = target.readableBytes() == head.size() + record.dataBytes();
        append(tail, target);
        return isComplete;
    }

    private static void append(ByteString part, ChunkedBuffer target) {
        if (!part.isEmpty()) {
            target.append(part.toByteArray());
        }
    }
}
