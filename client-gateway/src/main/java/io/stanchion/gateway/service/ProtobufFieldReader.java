package io.stanchion.gateway.service;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import java.nio.charset.StandardCharsets;

/**
 * Reads the fields of a protobuf message. It follows the decoder of nats-streaming-server: unlike Java's, it accepts strings that
 * are not UTF-8, and rejects a message in which a known field has the wrong type.
 */
public final class ProtobufFieldReader {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int BYTES = 2;
    private static final int START_GROUP = 3;
    private static final int END_GROUP = 4;
    private static final int FIXED32 = 5;
    private static final int VARINT_BITS_MAX = 70;

    /** Enough for a publish whose data and reply subject are not large. */
    public static final int BYTES_MAX = 3 << 20;

    private final byte[] in;
    private int position;
    private int field;
    private int type;
    private long number;
    private int start;
    private int length;
    private boolean garbage;

    private ProtobufFieldReader(byte[] in) {
        this.in = in;
    }

    /** Copies the payload, so the reader stays valid after the message is released. More than {@link #BYTES_MAX} are garbage. */
    public static ProtobufFieldReader of(Message message) {
        ByteBuf content = message.content();
        int bytes = content.readableBytes() - message.headerBytes();
        byte[] payload = new byte[bytes > BYTES_MAX ? 0 : bytes];
        content.getBytes(content.readerIndex() + message.headerBytes(), payload);
        ProtobufFieldReader reader = new ProtobufFieldReader(payload);
        reader.garbage = bytes > BYTES_MAX;
        return reader;
    }

    /** Reads these bytes in place. */
    public static ProtobufFieldReader of(byte[] payload) {
        return new ProtobufFieldReader(payload);
    }

    /** The whole message, without headers. The creator of this reader owns it. */
    public byte[] payload() {
        return in;
    }

    /** Advances to the next field and past its value. Returns false at the end, and for malformed input. */
    public boolean next() {
        if (garbage || position >= in.length) {
            return false;
        }
        readTag();
        readValue();
        return !garbage;
    }

    /** Whether the input is malformed, or a field was read as the wrong type. Check this after the last field. */
    public boolean isGarbage() {
        return garbage;
    }

    /** The number of the current field, from 1. */
    public int field() {
        return field;
    }

    /**
     * The current field as UTF-8, with U+FFFD for invalid bytes. A field of another type gives an empty string and sets
     * {@link #isGarbage}.
     */
    public String text() {
        return isBytes() ? new String(in, start, length, StandardCharsets.UTF_8) : "";
    }

    /** A copy of the current field. A field of another type gives no bytes and sets {@link #isGarbage}. */
    public ByteString bytes() {
        return isBytes() ? ByteString.copyFrom(in, start, length) : ByteString.EMPTY;
    }

    /** The current field as a varint. A field of another type sets {@link #isGarbage}, and the result is undefined. */
    public long int64() {
        garbage |= type != VARINT;
        return number;
    }

    /** The low 32 bits of {@link #int64}. */
    public int int32() {
        return (int) int64();
    }

    /** Expects a string or bytes, which then lie at {@link #start()}. */
    public boolean isBytes() {
        garbage |= type != BYTES;
        return !garbage;
    }

    /** The offset of the current value in {@link #payload}. Valid only if {@link #isBytes}. */
    public int start() {
        return start;
    }

    /** The length of the current value, in bytes. Valid only if {@link #isBytes}. */
    public int length() {
        return length;
    }

    private void readTag() {
        long tag = readVarint();
        field = (int) (tag >>> 3);
        type = (int) tag & 7;
        garbage |= field <= 0;
    }

    private void readValue() {
        switch (type) {
            case VARINT -> number = readVarint();
            case FIXED64 -> skip(Long.BYTES);
            case FIXED32 -> skip(Integer.BYTES);
            case BYTES -> {
                long announced = readVarint();
                start = position;
                length = (int) announced;
                skip(announced);
            }
            case START_GROUP -> skipGroup();
            default -> garbage = true;
        }
    }

    /** Groups are deprecated; an unknown group is skipped like any other field. */
    private void skipGroup() {
        int group = field;
        for (int depth = 1; depth > 0 && !garbage; ) {
            readTag();
            if (type == START_GROUP) {
                depth++;
            } else if (type == END_GROUP) {
                depth--;
            } else {
                readValue();
            }
        }
        field = group;
        type = START_GROUP;
    }

    private void skip(long count) {
        if (count < 0 || count > in.length - position) {
            garbage = true;
        } else {
            position += (int) count;
        }
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; shift < VARINT_BITS_MAX && position < in.length; shift += 7) {
            byte b = in[position++];
            value |= (b & 0x7fL) << shift;
            if (b >= 0) {
                return value;
            }
        }
        garbage = true;
        return 0;
    }
}
