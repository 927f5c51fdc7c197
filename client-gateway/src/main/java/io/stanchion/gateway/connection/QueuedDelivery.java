package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;

/** A delivery that waits for the event loop of a connection or link. It has reserved space in the receiver's outbound buffer. */
public interface QueuedDelivery {

    /** What is reserved. */
    int budgetBytes();

    /** How many deliveries this counts as in the backlog of the event loop. */
    default int weight() {
        return 1;
    }

    /** Writes the delivery, on the event loop of the connection. */
    void write();

    /** What to reserve for a message. The content of a large message has reserved its memory already. */
    static int budgetBytes(Message message) {
        Subject reply = message.reply();
        ByteBuf content = message.content();
        return message.subject().length()
                + (reply == null ? 0 : reply.length())
                + (ChunkedBuffer.isChunked(content) ? 0 : content.readableBytes())
                + OutboundBuffer.OVERHEAD_BYTES;
    }

    /** Retains the content. */
    record OfMessage(ClientSubscription subscription, Message message, int budgetBytes) implements QueuedDelivery {

        @Override
        public void write() {
            subscription.write(message);
            message.content().release();
        }
    }

    record OfPage(ClientSubscription subscription, MessagePage page, int budgetBytes) implements QueuedDelivery {
        /** A leader waits for room before it sends a page. Only the backlog pauses the publishers of plain messages. */
        @Override
        public int weight() {
            return page.isPlain() ? page.count() : 1;
        }

        @Override
        public void write() {
            subscription.write(page);
        }
    }
}
