package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;

/** An entry of the old server's Raft log: a MessagePack map from names to values. */
record OldRaftEntry(long index, long term, long type, ByteString data) {
    /** The type of entries that hold an operation. The other types concern the Raft group. */
    static final long COMMAND = 0;

    /** The type of entries that list the members of the cluster. */
    static final long CONFIGURATION = 5;

    private static final long VOTER = 0;

    static OldRaftEntry parse(ByteBuffer value) throws IOException {
        try {
            return parseMap(value.slice().order(ByteOrder.BIG_ENDIAN));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IOException("it ends within a value", e);
        }
    }

    private static OldRaftEntry parseMap(ByteBuffer in) throws IOException {
        int count = mapSize(in);
        long term = 0;
        long index = 0;
        long type = -1;
        byte[] data = {};
        for (int i = 0; i < count; i++) {
            String name = text(in);
            int first = in.get(in.position()) & 0xff;
            if (first <= 0x7f || (first >= 0xcc && first <= 0xd3)) {
                long number = number(in);
                index = name.equals("Index") ? number : index;
                term = name.equals("Term") ? number : term;
                type = name.equals("Type") ? number : type;
            } else {
                byte[] found = bytes(in);
                data = name.equals("Data") ? found : data;
            }
        }
        if (type < 0) {
            throw new IOException("no type");
        }
        return new OldRaftEntry(index, term, type, ByteString.copyFrom(data));
    }

    /** The node IDs of the voting members in a configuration, which is {@code {Servers: [{Address, ID, Suffrage}]}}. */
    Set<String> voters() throws IOException {
        ByteBuffer in = data.asReadOnlyByteBuffer();
        Set<String> voters = new TreeSet<>();
        try {
            if (mapSize(in) != 1 || !text(in).equals("Servers")) {
                throw new IOException("no list of servers");
            }
            for (int i = size(in, 0x90, 0xdc); i > 0; i--) {
                readServer(in, voters);
            }
        } catch (BufferUnderflowException e) {
            throw new IOException("it ends within a value", e);
        }
        return voters;
    }

    private static void readServer(ByteBuffer in, Set<String> voters) throws IOException {
        String id = "";
        boolean isVoter = false;
        for (int i = mapSize(in); i > 0; i--) {
            switch (text(in)) {
                case "Suffrage" -> isVoter = number(in) == VOTER;
                case "ID" -> id = text(in);
                default -> bytes(in);
            }
        }
        if (isVoter) {
            voters.add(id);
        }
    }

    private static int mapSize(ByteBuffer in) throws IOException {
        return size(in, 0x80, 0xde);
    }

    /** The size of a map or an array. It is in the lower half of a byte of the short type, or in two bytes after the long type. */
    private static int size(ByteBuffer in, int shortType, int longType) throws IOException {
        int first = in.get() & 0xff;
        if (first != longType && (first & 0xf0) != shortType) {
            throw new IOException("a value of type " + first);
        }
        return first == longType ? in.getShort() & 0xffff : first & 0x0f;
    }

    private static String text(ByteBuffer in) throws IOException {
        return new String(bytes(in), StandardCharsets.UTF_8);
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
