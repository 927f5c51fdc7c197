package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.ProtobufFieldReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code CtrlMsg} of the overlap check.
 *
 * @param data in a request, names and patterns, each after its length (2 bytes, little-endian). In a reply, one that overlaps, or nothing
 * @param isServed whether the sender of a request serves these channels already. nats-streaming-server ignores this field
 */
record OverlapCheckMessage(String serverId, ByteString data, boolean isServed) {
    private static final int TYPE_FIELD = 1;
    private static final int SERVER_ID_FIELD = 2;
    private static final int DATA_FIELD = 3;
    private static final int SERVED_FIELD = 100;
    private static final int PARTITIONING = 4;
    private static final int LENGTH_BYTES = 2;

    /** The tags, the lengths and the two numbers. */
    private static final int FRAMING_BYTES_MAX = 32;

    /** As many requests as the payload limit needs. */
    static List<OverlapCheckMessage> requests(
            String serverId, PartitionPatterns channels, boolean isServed, int payloadMaxBytes) {
        int dataBytesMax = payloadMaxBytes
                - FRAMING_BYTES_MAX
                - ByteString.copyFromUtf8(serverId).size();
        List<OverlapCheckMessage> requests = new ArrayList<>();
        ByteString data = ByteString.EMPTY;
        for (Subject pattern : channels.patterns()) {
            byte[] entry = new byte[LENGTH_BYTES + pattern.length()];
            entry[0] = (byte) pattern.length();
            entry[1] = (byte) (pattern.length() >>> Byte.SIZE);
            pattern.writeTo(entry, LENGTH_BYTES);
            if (!data.isEmpty() && data.size() + entry.length > dataBytesMax) {
                requests.add(new OverlapCheckMessage(serverId, data, isServed));
                data = ByteString.EMPTY;
            }
            data = data.concat(ByteString.copyFrom(entry));
        }
        requests.add(new OverlapCheckMessage(serverId, data, isServed));
        return requests;
    }

    /** Returns null if the message is malformed or of another type. */
    static @Nullable OverlapCheckMessage parse(Message message) {
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        int type = 0;
        String serverId = "";
        ByteString data = ByteString.EMPTY;
        boolean isServed = false;
        while (in.next()) {
            switch (in.field()) {
                case TYPE_FIELD -> type = in.int32();
                case SERVER_ID_FIELD -> serverId = in.text();
                case DATA_FIELD -> data = in.bytes();
                case SERVED_FIELD -> isServed = in.int32() != 0;
                default -> {}
            }
        }
        return in.isGarbage() || type != PARTITIONING ? null : new OverlapCheckMessage(serverId, data, isServed);
    }

    /** The valid patterns of a request, up to the first truncated one. */
    List<Subject> patterns() {
        List<Subject> patterns = new ArrayList<>();
        byte[] bytes = data.toByteArray();
        int start = LENGTH_BYTES;
        while (start <= bytes.length) {
            int length = Byte.toUnsignedInt(bytes[start - 2]) | Byte.toUnsignedInt(bytes[start - 1]) << Byte.SIZE;
            if (length > bytes.length - start) {
                break;
            }
            Subject pattern = Subject.copyOf(bytes, start, length);
            if (pattern.isPattern()) {
                patterns.add(pattern);
            }
            start += length + LENGTH_BYTES;
        }
        return patterns;
    }

    byte[] toByteArray() {
        return UnknownFieldSet.newBuilder()
                .addField(TYPE_FIELD, number(PARTITIONING))
                .addField(SERVER_ID_FIELD, bytes(ByteString.copyFromUtf8(serverId)))
                .addField(DATA_FIELD, bytes(data))
                .addField(SERVED_FIELD, number(isServed ? 1 : 0))
                .build()
                .toByteArray();
    }

    private static Field number(int value) {
        return Field.newBuilder().addVarint(value).build();
    }

    private static Field bytes(ByteString value) {
        return Field.newBuilder().addLengthDelimited(value).build();
    }
}
