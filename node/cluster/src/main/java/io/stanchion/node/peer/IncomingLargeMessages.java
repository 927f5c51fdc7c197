package io.stanchion.node.peer;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.limit.Limit;
import io.stanchion.proto.peer.LargeChunk;
import io.stanchion.proto.peer.LargeOffer;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assembles the large messages of one stream from a peer, see {@link OutgoingLargeMessages}. Thread-safe, because any thread may end the stream. */
final class IncomingLargeMessages {

    private final LargeMessageMemory memory;
    private final Consumer<MeshReply> answers;
    private final Map<Long, Incomplete> incomplete = new HashMap<>();
    private boolean isClosed;

    private record Incomplete(LargeOffer offer, ChunkedBuffer content) {}

    /** @param answers called on any thread */
    IncomingLargeMessages(LargeMessageMemory memory, Consumer<MeshReply> answers) {
        this.memory = memory;
        this.answers = answers;
    }

    synchronized void onOffer(LargeOffer offer) {
        if (isClosed) {
            return;
        }
        long number = offer.getNumber();
        String problem = memory.problem(offer.getBytes());
        if (!problem.isEmpty()) {
            memory.limitCounters()
                    .record(Limit.LARGE_MESSAGE_HEAP, "a message for a client of this node was dropped: {}", problem);
            answers.accept(MeshReply.newBuilder().setDeclined(number).build());
            return;
        }
        RoutedMessage header = offer.getMessage();
        Owner receiver = Owner.of(
                header.getAccount(),
                header.getRecipient().getUser(),
                header.getSubject().hashCode());
        LargeMessageMemory.Reservation reservation = memory.reserve(
                receiver,
                offer.getBytes(),
                granted -> answers.accept(
                        MeshReply.newBuilder().setAccepted(number).build()));
        incomplete.put(number, new Incomplete(offer, new ChunkedBuffer(reservation, reservation::release)));
    }

    /** @param receiver gets the message if this is its last chunk. The content is only lent */
    void onChunk(LargeChunk chunk, BiConsumer<RoutedMessage, ByteBuf> receiver) {
        Incomplete completed = append(chunk);
        if (completed != null) {
            try {
                receiver.accept(completed.offer.getMessage(), completed.content);
            } finally {
                completed.content.release();
            }
        }
    }

    /** Returns the message if it is complete now. */
    private synchronized @Nullable Incomplete append(LargeChunk chunk) {
        Incomplete message = incomplete.get(chunk.getNumber());
        if (message == null) {
            return null;
        }
        message.content.append(chunk.getData().toByteArray());
        return message.content.readableBytes() < message.offer.getBytes() ? null : incomplete.remove(chunk.getNumber());
    }

    /** Drops all incomplete messages, because the stream has ended. */
    synchronized void close() {
        isClosed = true;
        incomplete.values().forEach(message -> message.content.release());
        incomplete.clear();
    }
}
