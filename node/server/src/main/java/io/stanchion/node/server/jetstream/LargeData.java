package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.raftsm.store.MessageReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The data of a large message, which the leader uploads before the command that stores the message.
 *
 * @param chunkAt gives the chunk at an offset; null if the message was deleted meanwhile
 */
record LargeData(int bytes, IntFunction<@Nullable ByteString> chunkAt) {
    static LargeData of(LargeMessageReference record, MessageReader messages) {
        return new LargeData(record.dataBytes(), offset -> chunkOf(record, messages, offset));
    }

    private static @Nullable ByteString chunkOf(LargeMessageReference record, MessageReader messages, int offset) {
        long number = offset / LargeMessageUpload.CHUNK_BYTES + 1L;
        List<ByteString> found = new ArrayList<>(1);
        messages.read(record.dataId(), number, number, (sequence, timestampNanos, chunk) -> found.add(chunk));
        return found.isEmpty() ? null : found.get(0);
    }
}
