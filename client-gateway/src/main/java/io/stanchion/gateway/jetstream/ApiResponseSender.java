package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.LargeMessageMemory.Reservation;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.memory.MemoryPlan;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends responses and status messages. Thread-safe. */
final class ApiResponseSender {
    /** All client libraries report a pull with an unknown 409 status as an error. */
    static final String CHANNEL_NOT_PERMITTED = "409 Permissions Violation For This Channel";

    static final String API_LEVEL_REQUIRED = "412 Required Api Level";

    private final Router router;
    private final ReplySender replies;

    ApiResponseSender(Router router, Timers timers, MemoryPlan plan) {
        this.router = router;
        this.replies = new ReplySender(router, timers, System::nanoTime, plan);
    }

    /** Sends a small response. It is kept for a while if its client is in this account, and is reconnecting. */
    void send(ReplyAddress to, byte[] payload) {
        if (to.otherAccount() == null) {
            replies.send(to.subject(), to.recipient(), payload);
        } else {
            routerOf(to).publishOrQueue(to.message(0, Unpooled.wrappedBuffer(payload)));
        }
    }

    private Router routerOf(ReplyAddress to) {
        return Objects.requireNonNullElse(to.otherAccount(), router);
    }

    /** Sends a response of any size, and releases its charge when the connection of the client has taken over. */
    void send(ReplyAddress to, byte[] payload, MemoryCharge charge) {
        if (payload.length > ChunkedBuffer.SMALL_BYTES_MAX) {
            sendMessage(to, 0, UnsafeByteOperations.unsafeWrap(payload), charge);
        } else {
            charge.release();
            send(to, payload);
        }
    }

    /** Sends a header block and a payload. The charge of a large message is released when all subscribers have read it. */
    void sendMessage(ReplyAddress to, int headerBytes, ByteString content, MemoryCharge charge) {
        withBuffer(content, null, charge::release, buffer -> routerOf(to).publish(to.message(headerBytes, buffer)));
    }

    /** Passes on the content as the buffer of a message, which is valid during that call. The memory is released as in {@link #sendMessage}. */
    static void withBuffer(
            ByteString content, @Nullable Reservation reservation, Runnable release, Consumer<ByteBuf> publish) {
        if (content.size() <= ChunkedBuffer.SMALL_BYTES_MAX) {
            release.run();
            publish.accept(Unpooled.wrappedBuffer(content.toByteArray()));
            return;
        }
        ChunkedBuffer chunks = new ChunkedBuffer(reservation, release);
        for (int start = 0; start < content.size(); start += ChunkedBuffer.CHUNK_BYTES) {
            chunks.append(content.substring(start, Math.min(content.size(), start + ChunkedBuffer.CHUNK_BYTES))
                    .toByteArray());
        }
        try {
            publish.accept(chunks);
        } finally {
            chunks.release();
        }
    }

    /** @param status the code and its text, without a line end */
    void sendStatus(ReplyAddress to, String status) {
        sendHeaders(to, ("NATS/1.0 " + status + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    }

    /** @param request the subject for which the leader knows no stream or consumer */
    void sendNoResponders(ReplyAddress to, Subject request) {
        sendHeaders(to, NoResponders.headerBlock(request));
    }

    private void sendHeaders(ReplyAddress to, byte[] block) {
        routerOf(to).publish(to.message(block.length, Unpooled.wrappedBuffer(block)));
    }

    /** Whether no response is waiting for a reconnecting client. */
    boolean areSent() {
        return replies.areSent();
    }
}
