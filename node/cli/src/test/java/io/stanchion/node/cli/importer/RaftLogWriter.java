package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import io.stanchion.proto.filestore.RaftOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes a small Raft log as nats-streaming-server does: a bbolt file whose buckets lie within its root page. */
public final class RaftLogWriter {
    private static final int PAGE_BYTES = 4096;
    private static final int HEADER_BYTES = 16;
    private static final int ROOT_PAGE = 2;

    private final List<Pair> entries = new ArrayList<>();
    private final List<Pair> channels = new ArrayList<>();
    private int term = 1;

    private record Pair(ByteString key, ByteString value) {}

    /** The first entry lists the members. */
    public RaftLogWriter(String... voters) {
        members(voters);
    }

    public RaftLogWriter members(String... voters) {
        ByteString data = join(bytes(0x81), text("Servers"), bytes(0x90 + voters.length));
        for (String voter : voters) {
            data = join(data, bytes(0x82), text("ID"), text(voter), text("Suffrage"), bytes(0));
        }
        return entry(OldRaftEntry.CONFIGURATION, data);
    }

    public RaftLogWriter term(int next) {
        term = next;
        return this;
    }

    public RaftLogWriter add(RaftOperation... operations) {
        for (RaftOperation operation : operations) {
            entry(OldRaftEntry.COMMAND, operation.toByteString());
        }
        return this;
    }

    /** The directory of the node holds the channel with this ID. */
    public RaftLogWriter holds(String channel, long id) {
        channels.add(new Pair(ByteString.copyFromUtf8(channel), number(id)));
        return this;
    }

    private RaftLogWriter entry(long type, ByteString data) {
        int index = entries.size() + 1;
        ByteString value = join(
                bytes(0x84),
                text("Index"),
                bytes(index),
                text("Term"),
                bytes(term),
                text("Type"),
                bytes((int) type),
                text("Data"),
                raw(data));
        entries.add(new Pair(number(index), value));
        return this;
    }

    public void write(Path directory) throws IOException {
        ByteBuffer file = ByteBuffer.allocate((ROOT_PAGE + 1) * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.putInt(HEADER_BYTES, 0xED0CDAED)
                .putInt(HEADER_BYTES + 8, PAGE_BYTES)
                .putLong(HEADER_BYTES + 16, ROOT_PAGE);
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < 56; i++) {
            hash = (hash ^ (file.get(HEADER_BYTES + i) & 0xff)) * 0x100000001b3L;
        }
        file.putLong(HEADER_BYTES + 56, hash).position(ROOT_PAGE * PAGE_BYTES);
        leaf(List.of(bucket("channels", channels), bucket("logs", entries))).copyTo(file);
        Files.write(Files.createDirectories(directory).resolve("raft.log"), file.array());
    }

    private static Pair bucket(String name, List<Pair> pairs) {
        return new Pair(ByteString.copyFromUtf8(name), join(ByteString.copyFrom(new byte[HEADER_BYTES]), leaf(pairs)));
    }

    private static ByteString leaf(List<Pair> pairs) {
        ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES * (1 + pairs.size())).order(ByteOrder.LITTLE_ENDIAN);
        head.putLong(ROOT_PAGE)
                .putShort((short) 2)
                .putShort((short) pairs.size())
                .putInt(0);
        ByteString body = ByteString.EMPTY;
        for (Pair pair : pairs) {
            int distance = head.remaining() + body.size();
            head.putInt(0).putInt(distance).putInt(pair.key.size()).putInt(pair.value.size());
            body = join(body, pair.key, pair.value);
        }
        return join(ByteString.copyFrom(head.array()), body);
    }

    private static ByteString number(long value) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    private static ByteString text(String text) {
        return raw(ByteString.copyFromUtf8(text));
    }

    private static ByteString raw(ByteString data) {
        return join(bytes(0xda), bytes(data.size() >> 8), bytes(data.size()), data);
    }

    private static ByteString bytes(int value) {
        return ByteString.copyFrom(new byte[] {(byte) value});
    }

    private static ByteString join(ByteString... parts) {
        return ByteString.copyFrom(List.of(parts));
    }
}
