package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Makes and recognizes the copy of an MQTT message that goes through the router. Immutable.
 *
 * <p>A subscription with a consumer must ignore the copy of a stored message. But after an import, a link or a republish, the copy is all
 * that it gets. So a header has a checksum of the cluster, the account and the subject under which the message is stored.
 */
final class RoutedCopies {
    private static final String STORED = "\r\nNmqtt-Stored:";
    private static final int STORED_OFFSET = ApplicationMessage.HEADER_START.length() + 1;

    private final byte[] place;

    RoutedCopies(String cluster, String account) {
        place = (cluster + " " + account + " ").getBytes(UTF_8);
    }

    /**
     * Lends the copy to the router. It is in a network buffer, because that is the memory for which slow subscribers are disconnected.
     *
     * @param messageId lets a stream recognize a repeat; empty for none
     */
    void route(ApplicationMessage message, String messageId, PublishingClient sender, Consumer<Message> router) {
        byte[] headers = (ApplicationMessage.HEADER_START + message.qos()
                        + (message.qos() == 0 ? "\r\n" : markOf(message.subject()))
                        + (messageId.isEmpty() ? "" : "Nats-Msg-Id:" + messageId + "\r\n") + "\r\n")
                .getBytes(UTF_8);
        ByteBuf content = PooledByteBufAllocator.DEFAULT.directBuffer(
                headers.length + message.payload().size());
        try {
            content.writeBytes(headers).writeBytes(message.payload().asReadOnlyByteBuffer());
            router.accept(new Message(message.subject(), null, headers.length, content, null, sender));
        } finally {
            content.release();
        }
    }

    boolean isStored(Message message) {
        if (message.headerBytes() < STORED_OFFSET + STORED.length()) {
            return false;
        }
        String mark = markOf(message.subject());
        ByteBuf content = message.content();
        return message.headerBytes() >= STORED_OFFSET + mark.length()
                && content.toString(content.readerIndex() + STORED_OFFSET, mark.length(), UTF_8)
                        .equals(mark);
    }

    private String markOf(Subject subject) {
        CRC32C checksum = new CRC32C();
        checksum.update(place);
        checksum.update(subject.array());
        return STORED + Long.toHexString(checksum.getValue()) + "\r\n";
    }
}
