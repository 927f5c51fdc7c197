package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.wire.ApiLevel;

/** Reads the body of a JetStream request, the API level that it requires, and numbers in its subject or headers. */
final class RequestFields {

    static final String REQUIRED_API_LEVEL = "Nats-Required-Api-Level";

    private RequestFields() {}

    /** Whether the request asks for an API level that this server does not have. */
    static boolean requireLaterApi(Message request) {
        return requiredApiLevel(request) > ApiLevel.NUMBER;
    }

    /** Returns -1 without the header, and {@code Long.MAX_VALUE} if it is malformed. */
    static long requiredApiLevel(Message request) {
        String text = request.headers().text(REQUIRED_API_LEVEL);
        long required = parseNumber(text);
        return required < 0 && !text.isEmpty() ? Long.MAX_VALUE : required;
    }

    /** A copy of what follows the headers. */
    static byte[] bodyOf(Message message) {
        return bodyOf(message, Integer.MAX_VALUE);
    }

    /** As {@link #bodyOf}, but cut where it is too long for {@link JsonFieldTypeValidator}. */
    static byte[] smallBodyOf(Message message) {
        return bodyOf(message, JsonFieldTypeValidator.BYTES_MAX + 1);
    }

    static byte[] bodyOf(Message message, int bytesMax) {
        ByteBuf content = message.content();
        int bytes = Math.min(content.readableBytes() - message.headerBytes(), bytesMax);
        return ByteBufUtil.getBytes(content, content.readerIndex() + message.headerBytes(), bytes);
    }

    /** Returns -1 unless the text is a decimal number that is not negative. */
    static long parseNumber(String text) {
        try {
            return text.isEmpty() ? -1 : Math.max(-1, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
