package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.wire.ApiLevel;
import java.nio.charset.StandardCharsets;

/** Steps through the headers of a message whose names begin with {@code Nats-}. As in nats-server, names are case-sensitive. Not thread-safe. */
public final class NatsHeaderCursor {
    public static final int BYTES_MAX = 65_535;

    private static final String LINE_START = "\r\nNats-";

    /** One character for each byte. */
    private final String block;

    private int nameStart;
    private int colon;
    private int end;

    /** Reads at most {@link #BYTES_MAX} bytes. */
    public NatsHeaderCursor(Message message) {
        ByteBuf content = message.content();
        block = content.toString(
                content.readerIndex(), Math.min(message.headerBytes(), BYTES_MAX), StandardCharsets.ISO_8859_1);
    }

    public NatsHeaderCursor(ByteString stored) {
        block = stored.toString(StandardCharsets.ISO_8859_1);
    }

    /** Whether the request asks for an API level that this server does not have. */
    static boolean requireLaterApi(Message request) {
        return requiredApiLevel(request) > ApiLevel.NUMBER;
    }

    /** Returns -1 without the header, and {@code Long.MAX_VALUE} if it is malformed. */
    static long requiredApiLevel(Message request) {
        if (request.headerBytes() == 0) {
            return -1;
        }
        NatsHeaderCursor headers = new NatsHeaderCursor(request);
        while (headers.next()) {
            if (headers.isNamed("Required-Api-Level") && headers.hasValue()) {
                long required = parseNumber(headers.text());
                return required < 0 ? Long.MAX_VALUE : required;
            }
        }
        return -1;
    }

    /** The value of the first header with this {@link #name}; empty if there is none. */
    static String find(Message message, String name) {
        NatsHeaderCursor headers = new NatsHeaderCursor(message);
        while (headers.next()) {
            if (headers.isNamed(name)) {
                return headers.text();
            }
        }
        return "";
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
    public boolean next() {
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
    public String name() {
        return block.substring(nameStart, colon);
    }

    /** Compares the {@link #name} without allocating it. */
    boolean isNamed(String name) {
        return colon - nameStart == name.length() && block.startsWith(name, nameStart);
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

    public ByteString value() {
        return UnsafeByteOperations.unsafeWrap(
                block.substring(valueStart(), end).getBytes(StandardCharsets.ISO_8859_1));
    }

    public String text() {
        return value().toStringUtf8();
    }
}
