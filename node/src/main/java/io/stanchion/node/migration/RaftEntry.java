package io.stanchion.node.migration;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** An entry of the old server's Raft log: a MessagePack map from names to values. */
record RaftEntry(long index, long type, ByteString data) {
    /** Of entries that hold an operation. The others concern the group. */
    static final long COMMAND = 0;

    static RaftEntry parse(ByteBuffer value) throws IOException {
        try {
            return parseMap(value.slice().order(ByteOrder.BIG_ENDIAN));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IOException("it ends within a value", e);
        }
    }

    private static RaftEntry parseMap(ByteBuffer in) throws IOException {
        int fields = in.get() & 0xff;
        if (fields != 0xde && (fields & 0xf0) != 0x80) {
            throw new IOException("no map, but a value of type " + fields);
        }
        int count = fields == 0xde ? in.getShort() & 0xffff : fields & 0x0f;
        long index = 0;
        long type = -1;
        byte[] data = {};
        for (int i = 0; i < count; i++) {
            String name = new String(bytes(in), StandardCharsets.UTF_8);
            int first = in.get(in.position()) & 0xff;
            if (first <= 0x7f || (first >= 0xcc && first <= 0xd3)) {
                long number = number(in);
                index = name.equals("Index") ? number : index;
                type = name.equals("Type") ? number : type;
            } else {
                byte[] found = bytes(in);
                data = name.equals("Data") ? found : data;
            }
        }
        if (type < 0) {
            throw new IOException("no type");
        }
        return new RaftEntry(index, type, ByteString.copyFrom(data));
    }

    private static long number(ByteBuffer in) throws IOException {
        int first = in.get() & 0xff;
        return switch (first) {
            case 0xcc, 0xd0 -> in.get() & 0xff;
            case 0xcd, 0xd1 -> in.getShort() & 0xffff;
            case 0xce, 0xd2 -> in.getInt() & 0xffffffffL;
            case 0xcf, 0xd3 -> in.getLong();
            default -> first;
        };
    }

    /** Text, bytes, or nothing. */
    private static byte[] bytes(ByteBuffer in) throws IOException {
        int first = in.get() & 0xff;
        int length = switch (first) {
            case 0xc0 -> 0;
            case 0xc4, 0xd9 -> in.get() & 0xff;
            case 0xc5, 0xda -> in.getShort() & 0xffff;
            case 0xc6, 0xdb -> in.getInt();
            default -> {
                if (first < 0xa0 || first > 0xbf) {
                    throw new IOException("a value of type " + first);
                }
                yield first & 0x1f;
            }
        };
        if (length < 0 || length > in.remaining()) {
            throw new IOException("a value of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
