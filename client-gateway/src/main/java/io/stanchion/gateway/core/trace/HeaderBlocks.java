package io.stanchion.gateway.core.trace;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.HeaderBlock;

/** Gives a message other headers. */
public final class HeaderBlocks {
    private HeaderBlocks() {}

    /** The caller releases the content of the result. A large payload is not copied. */
    public static Message replace(Message message, HeaderBlock block) {
        byte[] headers = block.toByteArray();
        return new Message(
                message.subject(),
                message.reply(),
                headers.length,
                content(headers, message),
                message.term(),
                message.sender(),
                message.recipient());
    }

    private static ByteBuf content(byte[] headers, Message message) {
        ByteBuf old = message.content();
        int payloadStart = old.readerIndex() + message.headerBytes();
        int payloadBytes = old.readableBytes() - message.headerBytes();
        if (ChunkedBuffer.isChunked(old)) {
            return ChunkedBuffer.join(headers, old.slice(payloadStart, payloadBytes));
        }
        byte[] content = new byte[headers.length + payloadBytes];
        System.arraycopy(headers, 0, content, 0, headers.length);
        old.getBytes(payloadStart, content, headers.length, payloadBytes);
        return Unpooled.wrappedBuffer(content);
    }
}
