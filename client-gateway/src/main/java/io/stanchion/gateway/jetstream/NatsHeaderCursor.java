package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.proto.HeaderBlock;
import java.nio.charset.StandardCharsets;

/**
 * Steps through the headers of a published message whose names begin with {@code Nats-}. It reads what {@link HeaderBlock} reads, but needs one
 * pass for all names; {@code NatsHeaderCursorTest} compares the two. Not thread-safe.
 */
final class NatsHeaderCursor {

    static final String REQUIRED_API_LEVEL = "Nats-Required-Api-Level";

    private static final String LINE_START = "\r\nNats-";

    /** One character for each byte. */
    private final String block;

    private int nameStart;
    private int colon;
    private int end;

    NatsHeaderCursor(Message message) {
        block = message.headers().toString();
    }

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

    /** Steps to the next header. Returns false if there is none. */
    boolean next() {
        while (true) {
            int start = block.indexOf(LINE_START, end);
            if (start < 0) {
                return false;
            }
            nameStart = start + LINE_START.length();
            end = block.indexOf("\r\n", nameStart);
            if (end < 0) {
                end = block.length();
            }
            colon = nameStart;
            while (colon < end && block.charAt(colon) != ':') {
                colon++;
            }
            if (colon < end) {
                return true;
            }
        }
    }

    /** The name without {@code Nats-}. */
    String name() {
        return block.substring(nameStart, colon);
    }

    boolean hasValue() {
        return valueStart() < end;
    }

    private int valueStart() {
        int start = colon + 1;
        while (start < end && block.charAt(start) == ' ') {
            start++;
        }
        return start;
    }

    ByteString value() {
        return UnsafeByteOperations.unsafeWrap(
                block.substring(valueStart(), end).getBytes(StandardCharsets.ISO_8859_1));
    }

    String text() {
        return value().toStringUtf8();
    }
}
