package io.stanchion.node.peer;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.peer.LargeChunk;
import io.stanchion.proto.peer.LargeOffer;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * The large messages that wait for one stream to a peer. Each is offered first, and sent in chunks when the peer has memory for it. Other frames
 * pass it meanwhile, so a sender that needs order waits until the content is released. Owned by the event loop of the {@link OutboundMeshStream}.
 */
final class OutgoingLargeMessages {
    private final Map<Long, ByteBuf> offered = new HashMap<>();
    private final Deque<Accepted> accepted = new ArrayDeque<>();
    private long lastNumber;

    private record Accepted(long number, ByteBuf unsent) {}

    /**
     * Returns the frame that offers a message.
     *
     * @param content a slice, which is released when it is sent or dropped
     */
    MeshFrame offer(RoutedMessage header, ByteBuf content) {
        offered.put(++lastNumber, content);
        return MeshFrame.newBuilder()
                .setLargeOffer(LargeOffer.newBuilder()
                        .setNumber(lastNumber)
                        .setBytes(content.readableBytes())
                        .setMessage(header))
                .build();
    }

    void onAccepted(long number) {
        ByteBuf content = offered.remove(number);
        if (content != null) {
            accepted.add(new Accepted(number, content));
        }
    }

    void onDeclined(long number) {
        ByteBuf content = offered.remove(number);
        if (content != null) {
            content.release();
        }
    }

    boolean hasChunk() {
        return !accepted.isEmpty();
    }

    /** Requires {@link #hasChunk}. The caller sends the chunk before it takes anything else from the queue of the link. */
    MeshFrame nextChunk() {
        Accepted next = accepted.element();
        byte[] data = new byte[Math.min(ChunkedBuffer.CHUNK_BYTES, next.unsent.readableBytes())];
        next.unsent.readBytes(data);
        if (!next.unsent.isReadable()) {
            accepted.remove().unsent.release();
        }
        return MeshFrame.newBuilder()
                .setLargeChunk(
                        LargeChunk.newBuilder().setNumber(next.number).setData(UnsafeByteOperations.unsafeWrap(data)))
                .build();
    }

    /** Drops all messages, because the stream has ended. */
    void clear() {
        offered.values().forEach(ByteBuf::release);
        offered.clear();
        accepted.forEach(message -> message.unsent.release());
        accepted.clear();
    }
}
